package dev.cairn.operator;

import static dev.cairn.base.error.InvalidInput.invalid;
import static dev.cairn.base.error.InvalidInput.requireValid;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.cluster.cert.AuthorityReplacement;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.control.Topology;
import dev.cairn.cluster.plan.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.security.cert.CertificateException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a cluster's CA and certificates in the Secret NAME-ca, which outlasts the resource as its
/// data does. Each change is one write to it, and the Secrets of servers and clients follow. An
/// instance serves one [Reconciliation].
final class CertificateSecrets {
  private static final Logger log = LoggerFactory.getLogger(CertificateSecrets.class);
  private static final String GENERATION = "ca.generation";

  private final ServerObjects objects;
  private final Manifests manifests;
  private final CairnCluster.Spec spec;
  private final CertificateDirectory directory;

  /// The files of the cluster's Secrets, by the Secret's name.
  private final Map<String, Map<String, String>> stored = new HashMap<>();

  private int generation;

  /// @param directory for a temporary copy
  CertificateSecrets(ServerObjects objects, CertificateDirectory directory) {
    this.objects = objects;
    this.manifests = objects.manifests();
    this.spec = manifests.cluster().getSpec();
    this.directory = directory;
  }

  /// Creates the CA only for a cluster without volumes.
  CertificateDirectory load() throws IOException {
    var client = objects.client();
    var cluster = Map.of(Manifests.CLUSTER, manifests.name());
    for (var each : client.secrets().withLabels(cluster).list().getItems()) {
      stored.put(each.getMetadata().getName(), Manifests.files(each));
    }
    var secret = client.secrets().withName(secretName()).get();
    if (secret != null) {
      unpack(Manifests.files(secret));
      stored.forEach(this::checkNotNewer);
    } else if (client.persistentVolumeClaims().withLabels(cluster).list().getItems().isEmpty()) {
      directory.createAuthority(CertificateDirectory.CA_VALIDITY);
      generation = wantedGeneration();
    } else {
      throw invalid("the cluster has volumes, but no Secret " + secretName() + "; restore it");
    }
    return directory;
  }

  /// Issues and renews certificates, and gives the administrator, each role and each server a
  /// Secret. A deleted Secret comes back with a new key.
  void renew(Topology topology) {
    var clients = clients(topology);
    var servers = spec.paused() ? List.<Server>of() : topology.servers();
    clients.forEach(name -> replaceKeyUnlessPublished(clientSecretName(name), "client-" + name));
    servers.forEach(
        server -> replaceKeyUnlessPublished(server.name(), Topology.certificateName(server)));
    topology.prepareCredentials();
    clients.forEach(name -> directory.ensure("client-" + name, name, List.of()));
    save();
    for (var name : clients) {
      publish(
          clientSecretName(name),
          Map.of(
              "ca.crt",
              directory.read("ca.pem"),
              "tls.crt",
              directory.read("client-" + name + ".pem"),
              "tls.key",
              directory.read("client-" + name + ".key")));
    }
    servers.forEach(server -> publish(server.name(), topology.credentials(server)));
  }

  AuthorityRollout rollout(ClientDelay clients) {
    return new AuthorityRollout(spec.ca(), directory, generation, clients);
  }

  /// Saves the next phase of replacing the CA. The next [#renew] publishes it.
  void enterNextPhase() {
    var replacement = new AuthorityReplacement(directory);
    var phase = replacement.phase().next();
    replacement.enter(phase);
    if (phase == AuthorityReplacement.Phase.TRUST) {
      generation = wantedGeneration();
    }
    save();
    log.atInfo()
        .addKeyValue("cluster", manifests.name())
        .addKeyValue("phase", phase)
        .log("replacing the CA");
  }

  private void unpack(Map<String, String> files) throws IOException {
    for (var file : files.entrySet()) {
      Files.writeString(directory.path().resolve(file.getKey()), file.getValue());
    }
    try {
      generation = Integer.parseInt(files.getOrDefault(GENERATION, "1").strip());
    } catch (NumberFormatException _) {
      throw invalid(GENERATION + " in the Secret " + secretName() + " is not a number");
    }
  }

  /// A backup from before a replacement would make the servers trust the old CA again.
  private void checkNotNewer(String secret, Map<String, String> files) {
    var pem = files.get("ca.pem");
    if (pem == null || !manifests.isWanted(secret) || pem.equals(directory.read("ca.pem"))) {
      return;
    }
    try {
      var authorities = CertificateDirectory.parse(pem.getBytes(UTF_8));
      if (new AuthorityReplacement(directory).isOlderThan(authorities)) {
        throw invalid(
            "the Secret %s has a later CA than the Secret %s; restore the latest %s"
                .formatted(secret, secretName(), secretName()));
      }
    } catch (CertificateException _) {
      throw invalid("the Secret " + secret + " has a damaged ca.pem; delete that Secret");
    }
  }

  private static Set<String> clients(Topology topology) {
    var clients = new TreeSet<>(topology.roles().keySet());
    clients.add(Topology.ADMIN);
    for (var name : clients) {
      requireValid(
          name.matches("[a-z0-9]([a-z0-9.-]{0,60}[a-z0-9])?"),
          "spec.roles: '" + name + "' cannot be part of a Secret's name");
    }
    return clients;
  }

  /// A key that its Secret no longer has may have leaked or been revoked: the Secret was deleted,
  /// or NAME-ca was restored from an older backup.
  private void replaceKeyUnlessPublished(String secret, String certificate) {
    if (directory.has(certificate)
        && !stored
            .getOrDefault(secret, Map.of())
            .containsValue(directory.read(certificate + ".key"))) {
      directory.renew(certificate, CertificateDirectory.VALIDITY);
    }
  }

  private void save() {
    var files = new HashMap<>(directory.files());
    files.put(GENERATION, "" + generation);
    if (!files.equals(stored.get(secretName()))) {
      objects.replaceSecret(manifests.unowned().withName(secretName()), files);
    }
  }

  /// Writes only a change. Otherwise a Secret that has been deleted since [#load] would come back
  /// with its old key.
  private void publish(String secret, Map<String, String> files) {
    if (!stored.getOrDefault(secret, Map.of()).entrySet().containsAll(files.entrySet())) {
      objects.apply(Manifests.secret(manifests.owned(secret), files));
    }
  }

  private int wantedGeneration() {
    var ca = spec.ca();
    return ca == null ? 1 : ca.generation();
  }

  private String clientSecretName(String role) {
    return manifests.name() + "-client-" + role;
  }

  private String secretName() {
    return manifests.name() + "-ca";
  }
}

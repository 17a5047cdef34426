package dev.cairn.operator;

import static java.util.stream.Collectors.toMap;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.control.Topology;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Keeps a cluster's CA and certificates in the Secret NAME-ca, which outlasts the resource as its
/// data does.
///
/// @param directory a temporary copy
record CertificateSecrets(ServerObjects objects, CertificateDirectory directory) {
  /// Creates the CA only for a cluster without volumes.
  CertificateDirectory load() throws IOException {
    var client = objects.client();
    var secret = client.secrets().withName(secretName()).get();
    if (secret != null) {
      for (var file : secret.getData().entrySet()) {
        Files.write(
            directory.path().resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()));
      }
    } else if (client
        .persistentVolumeClaims()
        .withLabel(Manifests.CLUSTER, objects.manifests().name())
        .list()
        .getItems()
        .isEmpty()) {
      directory.createAuthority(CertificateDirectory.CA_VALIDITY);
    } else {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "the cluster has volumes, but no Secret " + secretName() + "; restore it");
    }
    return directory;
  }

  /// Issues and renews certificates, and gives the administrator and each role a Secret.
  void renew(Topology topology) {
    var manifests = objects.manifests();
    topology.prepareCredentials();
    var clients = new TreeSet<>(topology.roles().keySet());
    clients.add(Topology.ADMIN);
    for (var name : clients) {
      if (!name.matches("[a-z0-9]([a-z0-9.-]{0,60}[a-z0-9])?")) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            "spec.roles: '" + name + "' cannot be part of a Secret's name");
      }
      directory.ensure("client-" + name, name, List.of());
    }
    var files =
        directory.names().stream()
            .flatMap(name -> Stream.of(name + ".pem", name + ".key"))
            .collect(toMap(file -> file, directory::read));
    objects.apply(Manifests.secret(manifests.unowned().withName(secretName()), files));
    for (var name : clients) {
      var file = "client-" + name;
      objects.apply(
          Manifests.secret(
              manifests.owned(manifests.name() + "-" + file),
              Map.of(
                  "ca.crt",
                  directory.read("ca.pem"),
                  "tls.crt",
                  directory.read(file + ".pem"),
                  "tls.key",
                  directory.read(file + ".key"))));
    }
  }

  private String secretName() {
    return objects.manifests().name() + "-ca";
  }
}

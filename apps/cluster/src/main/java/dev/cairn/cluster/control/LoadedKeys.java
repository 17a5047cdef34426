package dev.cairn.cluster.control;

import dev.cairn.base.error.CairnException;
import dev.cairn.cluster.cert.CertificateDirectory;
import dev.cairn.cluster.plan.ClusterState;
import dev.cairn.cluster.plan.Server;
import dev.cairn.cluster.plan.Step;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.net.pdapi.EncryptionResponse;
import dev.cairn.net.pdapi.PdJson;
import dev.cairn.net.pdapi.TlsResponse;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.tools.io.ErrorLine;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Asks each server which certificates and which master key it has loaded. A delivered file is not
/// yet in use, and the server may refuse it.
public final class LoadedKeys {
  private final Topology topology;
  private final PdHttpClient pd;
  private final JsonHttpClient http;

  private record Target(String name, HostPort address, boolean isPd) {
    static Target of(Server server) {
      return new Target(
          server.name(), server.isPd() ? server.address() : server.secondAddress(), server.isPd());
    }
  }

  LoadedKeys(Topology topology, PdHttpClient pd, JsonHttpClient http) {
    this.topology = topology;
    this.pd = pd;
    this.http = http;
  }

  /// Empty once every wanted server reports the topology's certificate, CAs, encryption method and
  /// master key; otherwise a [Step.Wait]. Ask before reporting [Step.Done].
  public Optional<Step> awaitTopology() {
    return first(
        topology.servers().stream()
            .map(server -> checkCertificates(server).or(() -> checkEncryption(server))));
  }

  /// Empty once the next phase of a CA replacement is safe for the servers: all have reported the
  /// directory's current files, also those that only PD lists.
  public Optional<Step> awaitAuthorities(ClusterState cluster) {
    if (!cluster.isKnown()) {
      return waitFor(cluster.outage());
    }
    return first(topology.servers().stream().map(server -> checkCertificates(server)))
        .or(() -> checkUnmanaged(cluster));
  }

  /// The [MasterKey#id] that protects the server's data, for [Encryption#canOpen]. It is "" for
  /// plaintext data, and absent if the server does not answer.
  public Optional<String> masterKeyId(Server server) {
    if (server.isHttp()) {
      return Optional.of("");
    }
    try {
      var loaded = encryption(Target.of(server));
      var byArn = "kms:" + loaded.kmsKeyArn();
      return Optional.of(topology.encryption().canOpen(byArn) ? byArn : loaded.masterKey());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Adds the keys in KMS that the servers really use to `done`. It is [Step.Blocked] if only some
  /// servers have followed an alias to another key.
  ///
  /// @param howToRestart tells a person how to restart all servers
  public Step withKmsKeys(Step.Done done, String howToRestart) {
    if (!(topology.encryption().masterKey() instanceof MasterKey.Kms kms)) {
      return done;
    }
    var users = new TreeMap<String, List<String>>();
    for (var server : topology.withoutHttpServers().servers()) {
      try {
        var arn = encryption(Target.of(server)).kmsKeyArn();
        users
            .computeIfAbsent(
                arn.isEmpty() ? "not reported by the release" : arn, _ -> new ArrayList<>())
            .add(server.name());
      } catch (IOException e) {
        return new Step.Wait(server.name() + " does not report its encryption: " + e.getMessage());
      }
    }
    var keys =
        users.size() == 1
            ? users.firstKey()
            : users.entrySet().stream()
                .map(key -> key.getKey() + " on " + String.join(", ", key.getValue()))
                .collect(Collectors.joining(" and "));
    // In another region or account, the same alias stands for another key.
    long scopes =
        users.keySet().stream().map(arn -> arn.replaceFirst(":key/.*", "")).distinct().count();
    return scopes == users.size()
        ? new Step.Done(done.text() + "; the key in KMS is " + keys)
        : new Step.Blocked(
            "%s has moved, and the key in use is %s; keep these keys enabled, and %s"
                .formatted(kms.keyId(), keys, howToRestart));
  }

  private Optional<Step> checkUnmanaged(ClusterState cluster) {
    var certificates = topology.certificates();
    if (certificates == null) {
      return Optional.empty();
    }
    var managed = topology.servers().stream().flatMap(own -> cluster.find(own).stream()).toList();
    try {
      return first(
          cluster.servers().stream()
              .filter(other -> !managed.contains(other) && other.kind() != Server.Kind.HTTP)
              .map(other -> {
                boolean isPd = other.kind() == Server.Kind.PD;
                var address = isPd ? other.address() : statusAddress(other.id());
                var target = new Target(other.key() + " (not managed here)", address, isPd);
                return checkCertificates(target, certificates, certificates.names());
              }));
    } catch (CairnException e) {
      return waitFor(ErrorLine.of(e));
    }
  }

  private HostPort statusAddress(String store) {
    return HostPort.parse(
        pd.store(Long.parseLong(store)).store().statusAddress(), "an address from PD");
  }

  private Optional<Step> checkCertificates(Server server) {
    var certificates = topology.certificates();
    return certificates == null
        ? Optional.empty()
        : checkCertificates(
            Target.of(server), certificates, List.of(Topology.certificateName(server)));
  }

  /// @param names the certificates of which it must have one
  private Optional<Step> checkCertificates(
      Target target, CertificateDirectory certificates, List<String> names) {
    try {
      var loaded = get(target, "/tls", TlsResponse.class);
      var authorities = Set.copyOf(loaded.authorities());
      if (!authorities.equals(Set.copyOf(certificates.authorityHashes()))) {
        return waitFor(target.name + " has not loaded the current ca.pem");
      }
      return names.stream()
              .map(name -> CertificateDirectory.keyHash(certificates.certificate(name)))
              .anyMatch(loaded.ownKey()::equals)
          ? Optional.empty()
          : waitFor(target.name + " has not loaded its current certificate");
    } catch (IOException e) {
      return waitFor(target.name + " does not report its certificates: " + e.getMessage());
    }
  }

  private Optional<Step> checkEncryption(Server server) {
    if (server.isHttp()) {
      return Optional.empty();
    }
    var wanted = topology.encryption();
    var target = Target.of(server);
    try {
      var loaded = encryption(target);
      if (!loaded.method().equals(wanted.method())) {
        return waitFor(target.name + " does not report the encryption method " + wanted.method());
      }
      return loaded.masterKey().equals(wanted.masterKeyId())
          ? Optional.empty()
          : waitFor(target.name + " still uses another master key");
    } catch (IOException e) {
      return waitFor(target.name + " does not report its encryption: " + e.getMessage());
    }
  }

  private EncryptionResponse encryption(Target target) throws IOException {
    return get(target, EncryptionResponse.SUMMARY_ROUTE, EncryptionResponse.class);
  }

  private <T> T get(Target target, String route, Class<T> type) throws IOException {
    var uri = http.uri(target.address, (target.isPd ? "/pd/api/v1" : "") + route);
    var response = http.send("GET", uri, null);
    if (response.statusCode() != 200) {
      throw new IOException("HTTP status " + response.statusCode());
    }
    return PdJson.MAPPER.readValue(response.body(), type);
  }

  private static Optional<Step> first(Stream<Optional<Step>> steps) {
    return steps.flatMap(Optional::stream).findFirst();
  }

  private static Optional<Step> waitFor(String reason) {
    return Optional.of(new Step.Wait(reason));
  }
}

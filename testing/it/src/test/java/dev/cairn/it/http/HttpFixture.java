package dev.cairn.it.http;

import com.google.common.collect.ObjectArrays;
import dev.cairn.http.HttpApiServer;
import dev.cairn.it.cluster.ClusterOptions;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import java.time.Duration;
import java.util.List;

/// A cluster of API V2 in this JVM, with mutual TLS and roles, for HTTP servers with the
/// certificate `http`.
record HttpFixture(RealCluster servers) {
  private static final String ROLES =
      """
      [roles]
      member = "member"
      admin = "admin"
      viewer = "viewer"
      http = "proxy"
      monitor = {}
      reader = "read-only"
      writer = "read-write"
      app = "read-write"
      inside = { read-write = [0] }
      mixed = { read-write = [1], read-only = [0] }
      """;

  static ClusterOptions options(int stores, String... moreCertificates) {
    return RealCluster.withStores(stores)
        .apiV2()
        .tls("admin", "http")
        .tls(moreCertificates)
        .roles(ROLES)
        .audited()
        .inProcess();
  }

  /// The lines of the metrics of PD and the stores that count at least one denial.
  List<String> denials() {
    return servers.members().stream()
        .flatMap(server -> server.get("/metrics").body().lines())
        .filter(line -> line.contains("permission_denied") && !line.endsWith(" 0.0"))
        .toList();
  }

  /// An HTTP server in this JVM with that certificate, not yet started.
  HttpApiServer httpServer(String name) {
    return servers.as(name).httpServer("DEFAULT", servers.as(name)::client);
  }

  Command run(String name, String... arguments) {
    return servers.as(name).cairn(Duration.ofSeconds(60), arguments);
  }

  String admin(String... arguments) {
    return run("admin", arguments).checkedOutput();
  }

  String createToken(String... arguments) {
    return admin(ObjectArrays.concat(new String[] {"token", "create"}, arguments, String.class))
        .lines()
        .filter(line -> line.startsWith("cairn_"))
        .findFirst()
        .orElseThrow();
  }
}

package dev.cairn.it.http;

import com.google.common.collect.ObjectArrays;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.http.HttpApiConfig;
import dev.cairn.http.HttpApiServer;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// PD and API V2 stores in this JVM, with mutual TLS and roles, for HTTP servers with the
/// certificate `http`.
final class ProxiedCluster implements AutoCloseable {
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

  final Openssl authority;
  final String pd = freeAddress();
  final Map<String, CairnProcess> stores = new LinkedHashMap<>();
  private final List<CairnProcess> servers = new ArrayList<>();
  private final Path home;

  ProxiedCluster(Path home) throws IOException {
    this.home = home;
    authority = new Openssl(home);
    List.of("member", "admin", "http").forEach(name -> authority.issue(name, name));
    Files.writeString(home.resolve("roles.toml"), ROLES);
  }

  static String freeAddress() {
    return "127.0.0.1:" + FreePorts.next();
  }

  void start(int storeCount) {
    startServer("cacert-path", "pd", "--client-urls=https://" + pd);
    for (int i = 0; i < storeCount; i++) {
      var address = freeAddress();
      stores.put(
          address,
          startServer(
              "ca-path",
              "store",
              "--pd=" + pd,
              "--addr=" + address,
              "--status-addr=" + freeAddress(),
              "--set=storage.api-version=2",
              "--set=storage.enable-ttl=true"));
    }
    RealCluster.awaiting("a voter on each store")
        .until(
            () -> get("regions"),
            regions ->
                regions.status() == 200
                    && regions.json().path("count").asInt() > 0
                    && regions
                        .json()
                        .path("regions")
                        .valueStream()
                        .allMatch(region ->
                            Collections.frequency(
                                    region.path("peers").findValuesAsText("role_name"), "Voter")
                                == storeCount));
  }

  private CairnProcess startServer(String caSetting, String... arguments) {
    var name = arguments[0] + servers.size();
    var line = new ArrayList<>(List.of(arguments));
    line.add("--data-dir=" + home.resolve(name));
    Map.of(
            caSetting,
            "ca.pem",
            "cert-path",
            "member.pem",
            "key-path",
            "member.key",
            "roles-path",
            "roles.toml")
        .forEach(
            (setting, file) -> line.add("--set=security." + setting + "=" + authority.file(file)));
    line.add("--set=security.audit-log-path=" + home.resolve(name + ".audit"));
    var server = new CairnProcess(name, home.resolve(name + ".log"), line);
    server.runInProcess();
    servers.add(server);
    server.start();
    return server;
  }

  /// The audit log of the first store.
  String storeAudit() throws IOException {
    return Files.readString(home.resolve("store1.audit"));
  }

  /// A route of PD's HTTP API.
  Http.Response get(String route) {
    return get(pd, "/pd/api/v1/" + route);
  }

  /// The lines of the metrics of PD and the stores that count at least one denial.
  List<String> denials() {
    var addresses = new ArrayList<>(get("stores").json().findValuesAsText("status_address"));
    addresses.add(pd);
    return addresses.stream()
        .flatMap(address -> get(address, "/metrics").body().lines())
        .filter(line -> line.contains("permission_denied") && !line.endsWith(" 0.0"))
        .toList();
  }

  private Http.Response get(String address, String path) {
    try (var http =
        new Http(authority.sslContext("admin"), RealCluster.DEADLINE, RealCluster.DEADLINE)) {
      return http.send("GET", "https://" + address + path, "");
    }
  }

  /// An HTTP server in this JVM with that certificate, not yet started.
  HttpApiServer httpServer(String name) {

    return new HttpApiServer(
        new HttpApiConfig(
            new HostPort("127.0.0.1", 0),
            List.of(pd),
            tls(name),
            _ -> client(name),
            "DEFAULT",
            RealCluster.DEADLINE,
            RealCluster.DEADLINE));
  }

  private Tls tls(String name) {
    return Tls.once(
        new TlsConfig(
            authority.file("ca.pem"),
            authority.file(name + ".pem"),
            authority.file(name + ".key"),
            List.of()));
  }

  ClusterConnection connect(String name) {
    return ClusterConnection.connect(List.of(pd), RealCluster.DEADLINE, 1, tls(name));
  }

  CairnClientBuilder client(String name) {
    return CairnClients.patient(pd)
        .tls(home.resolve("ca.pem"), home.resolve(name + ".pem"), home.resolve(name + ".key"));
  }

  /// A command line for the cluster with that certificate.
  List<String> line(String name, String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(
        List.of(
            "--pd=" + pd,
            "--timeout=60s",
            "--ca-path=" + authority.file("ca.pem"),
            "--cert-path=" + authority.file(name + ".pem"),
            "--key-path=" + authority.file(name + ".key")));
    return line;
  }

  String admin(String... arguments) {
    return Command.cairn(line("admin", arguments)).checkedOutput();
  }

  String createToken(String... arguments) {
    return admin(ObjectArrays.concat(new String[] {"token", "create"}, arguments, String.class))
        .lines()
        .filter(line -> line.startsWith("cairn_"))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    servers.reversed().forEach(CairnProcess::close);
  }
}

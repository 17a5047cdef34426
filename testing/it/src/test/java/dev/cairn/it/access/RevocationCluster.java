package dev.cairn.it.access;

import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Two PD members in this JVM and two store processes, with mutual TLS and no roles. They share the
/// certificate `server`. Each Raft group needs both of its members.
final class RevocationCluster implements AutoCloseable {
  final Openssl authority;
  final List<String> pdAddresses = List.of(freeAddress(), freeAddress());
  final List<String> peerAddresses = List.of(freeAddress(), freeAddress());
  final List<String> storeAddresses = List.of(freeAddress(), freeAddress());
  final List<String> statusAddresses = List.of(freeAddress(), freeAddress());
  final List<CairnProcess> pds = new ArrayList<>();
  final List<CairnProcess> stores = new ArrayList<>();
  private final Path home;

  /// Starts no server.
  RevocationCluster(Path home) {
    this.home = home;
    authority = new Openssl(home);
    List.of("server", "admin", "app", "leaked", "late")
        .forEach(name -> authority.issue(name, name));
    for (int i = 0; i < 2; i++) {
      pds.add(
          server(
              "pd" + i,
              "cacert-path",
              "pd",
              "--name=pd" + i,
              "--client-urls=https://" + pdAddresses.get(i),
              "--peer-urls=https://" + peerAddresses.get(i),
              "--initial-cluster=pd0=https://%s,pd1=https://%s"
                  .formatted(peerAddresses.get(0), peerAddresses.get(1)),
              "--set=replication.max-replicas=2"));
      stores.add(
          server(
              "store" + i,
              "ca-path",
              "store",
              "--pd=" + pd(),
              "--addr=" + storeAddresses.get(i),
              "--status-addr=" + statusAddresses.get(i)));
    }
    pds.forEach(CairnProcess::runInProcess);
  }

  static String freeAddress() {
    return "127.0.0.1:" + FreePorts.next();
  }

  private CairnProcess server(String name, String caSetting, String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.add("--data-dir=" + home.resolve(name));
    line.add("--set=security." + caSetting + "=" + authority.file("ca.pem"));
    line.add("--set=security.cert-path=" + authority.file("server.pem"));
    line.add("--set=security.key-path=" + authority.file("server.key"));
    return new CairnProcess(name, home.resolve(name + ".log"), line);
  }

  void start() {
    servers().forEach(CairnProcess::start);
    RealCluster.awaiting("a Region with a voter on each store")
        .until(
            () -> get("admin", pdAddresses.getFirst() + "/pd/api/v1/regions").body(),
            body -> body.split("\"Voter\"", -1).length > 3);
  }

  Stream<CairnProcess> servers() {
    return Stream.concat(pds.stream(), stores.stream());
  }

  String pd() {
    return String.join(",", pdAddresses);
  }

  CairnClient client(String name) {
    return CairnClients.patient(pd())
        .tls(home.resolve("ca.pem"), home.resolve(name + ".pem"), home.resolve(name + ".key"))
        .connect();
  }

  /// The status is 0 if there is no response.
  Http.Response get(String name, String addressAndPath) {
    try (var http =
        new Http(authority.sslContext(name), RealCluster.DEADLINE, RealCluster.DEADLINE)) {
      return http.send("GET", "https://" + addressAndPath, "");
    }
  }

  /// Waits until the certificates that each server has loaded satisfy `condition`.
  void awaitLoaded(Predicate<String> condition) {
    Stream.concat(
            pdAddresses.stream().map(address -> address + "/pd/api/v1"), statusAddresses.stream())
        .forEach(server ->
            RealCluster.awaiting(server + " reloads its files")
                .pollInterval(Duration.ofSeconds(1))
                .until(
                    () -> get("admin", server + "/tls"),
                    response -> response.status() == 200 && condition.test(response.body())));
  }

  /// Runs a command as `admin`.
  Command cairn(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(
        List.of(
            "--pd=" + pd(),
            "--timeout=60s",
            "--ca-path=" + authority.file("ca.pem"),
            "--cert-path=" + authority.file("admin.pem"),
            "--key-path=" + authority.file("admin.key")));
    // On a busy machine PD may be electing a leader.
    return RealCluster.awaiting("PD answers")
        .until(() -> Command.cairn(line), result -> !result.output().contains("PD is unreachable"));
  }

  @Override
  public void close() {
    servers().forEach(CairnProcess::close);
  }
}

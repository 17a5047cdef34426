package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.command;
import static dev.cairn.benchmarks.harness.Commands.jvm;

import dev.cairn.benchmarks.harness.Endpoint;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Starts etcd and RheaKV with three replicas on loopback, with default settings unless stated.
/// Each method returns the addresses for clients, separated by commas.
final class PeerClusters {
  private static final int REPLICAS = 3;

  private PeerClusters() {}

  /// Clients get only the leader's address, which is etcd's best case: a follower would forward.
  static String startEtcd(Workspace workspace, String etcd) throws IOException {
    return startEtcd(workspace, etcd, UnaryOperator.identity());
  }

  /// `front` gives the address by which the others reach a port.
  static String startEtcd(Workspace workspace, String etcd, UnaryOperator<Endpoint> front)
      throws IOException {
    var clients = Endpoint.free(REPLICAS);
    var peers = Endpoint.free(REPLICAS);
    var advertised = peers.stream().map(front).toList();
    var members = new ArrayList<String>();
    for (int i = 0; i < REPLICAS; i++) {
      members.add("m%d=http://%s".formatted(i, advertised.get(i)));
    }
    for (int i = 0; i < REPLICAS; i++) {
      var flags =
          String.format(
              "--name m%1$d --data-dir m%1$d --initial-cluster %2$s --quota-backend-bytes 8000000000"
                  + " --listen-client-urls http://%3$s --advertise-client-urls http://%3$s"
                  + " --listen-peer-urls http://%4$s --initial-advertise-peer-urls http://%5$s",
              i, String.join(",", members), clients.get(i), peers.get(i), advertised.get(i));
      workspace.startServer("m" + i, command(etcd, flags), Map.of());
    }
    for (int i = 0; i < REPLICAS; i++) {
      var client = clients.get(i);
      workspace.servers().get(i).awaitReady(() -> client.answers("/health"));
    }
    for (var client : clients) {
      if (Endpoint.metric(client.get("/metrics"), "etcd_server_is_leader") == 1) {
        return front.apply(client).toString();
      }
    }
    throw new IOException("etcd is healthy, but none of its members is the leader");
  }

  static String startRhea(Workspace workspace, String classPath) {
    var addresses = Endpoint.free(REPLICAS);
    var servers = Endpoint.join(addresses);
    for (int i = 0; i < REPLICAS; i++) {
      var arguments = "RheaServer rhea%d %d %s".formatted(i, addresses.get(i).port(), servers);
      workspace.startServer("rhea" + i, rhea(classPath, arguments), Map.of());
    }
    for (var server : workspace.servers()) {
      server.awaitReady(
          () -> Files.exists(workspace.directory().resolve(server.name() + ".ready")));
    }
    return servers;
  }

  /// The command that runs a class of the package `rheakv`, with a collector for throughput.
  static List<String> rhea(String classPath, String classAndArguments) {
    var options =
        new StringBuilder("-XX:+UseSerialGC -Xms1g -Xmx1g -Duser.home=. -Djava.io.tmpdir=.");
    for (var name : List.of("java.lang", "java.nio", "java.util", "java.math", "sun.nio.ch")) {
      options.append(" --add-opens=java.base/").append(name).append("=ALL-UNNAMED");
    }
    return jvm(classPath, options + " dev.cairn.benchmarks.rheakv." + classAndArguments);
  }
}

package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Processes.command;

import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Starts etcd and RheaKV with three replicas on loopback, with default settings unless stated.
/// Each method returns the addresses for clients, separated by commas.
record PeerClusters(String etcd, String rheaClassPath) {
  private static final int REPLICAS = 3;

  private static List<String> freeAddresses() {
    return Stream.generate(() -> "127.0.0.1:" + FreePorts.next()).limit(REPLICAS).toList();
  }

  String startEtcd(Processes processes) throws IOException, InterruptedException {
    var clients = freeAddresses();
    var peers = freeAddresses();
    var members = new ArrayList<String>();
    for (int i = 0; i < REPLICAS; i++) {
      members.add("m%d=http://%s".formatted(i, peers.get(i)));
    }
    for (int i = 0; i < REPLICAS; i++) {
      var flags =
          "--name m%1$d --data-dir m%1$d --initial-cluster %2$s --quota-backend-bytes 8000000000"
              + " --listen-client-urls http://%3$s --advertise-client-urls http://%3$s"
              + " --listen-peer-urls http://%4$s --initial-advertise-peer-urls http://%4$s";
      processes.start(
          "m" + i,
          command(
              etcd, flags.formatted(i, String.join(",", members), clients.get(i), peers.get(i))));
    }
    for (int i = 0; i < REPLICAS; i++) {
      processes.awaitOutput("m" + i, "ready to serve client requests");
    }
    return String.join(",", clients);
  }

  String startRhea(Processes processes) throws IOException, InterruptedException {
    var addresses = freeAddresses();
    var servers = String.join(",", addresses);
    for (int i = 0; i < REPLICAS; i++) {
      var port = addresses.get(i).split(":", 2)[1];
      processes.start("rhea" + i, rhea("RheaServer", "rhea" + i, port, servers));
    }
    for (int i = 0; i < REPLICAS; i++) {
      processes.awaitOutput("rhea" + i, "started");
    }
    return servers;
  }

  /// The command that runs a class of the package `rheakv`, with a collector for throughput.
  List<String> rhea(String mainClass, String... arguments) {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var words =
        command(
            java,
            "-XX:+UseSerialGC -Xms1g -Xmx1g -Duser.home=. -Djava.io.tmpdir=. --enable-native-access=ALL-UNNAMED");
    for (var name : List.of("java.lang", "java.nio", "java.util", "java.math", "sun.nio.ch")) {
      words.add("--add-opens=java.base/" + name + "=ALL-UNNAMED");
    }
    words.addAll(List.of("-cp", rheaClassPath, "dev.cairn.benchmarks.rheakv." + mainClass));
    words.addAll(List.of(arguments));
    return words;
  }
}

package dev.cairn.it.backup;

import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.RealCluster;
import java.util.ArrayList;
import java.util.List;

/// Runs backup commands, which must succeed. The output of those that handle a location or a key
/// stays in the cluster's directory.
final class BackupCommands {
  private final RealCluster cluster;
  private final Destination destination;

  BackupCommands(RealCluster cluster, Destination destination) {
    this.cluster = cluster;
    this.destination = destination;
  }

  /// The interval is so long that every flush is one that the test asks for.
  void startLog() {
    runWithKey("log", "start", "--storage", destination.logUrl(), "--flush-interval", "1h");
  }

  void backUpFully() {
    runWithKey("backup", "full", "--storage", destination.fullUrl());
  }

  void flushLog() {
    cluster.caller().cairn(RealCluster.DEADLINE, "log", "flush").assertSuccess();
  }

  String logStatus() {
    return run(List.of("log", "status"));
  }

  void restorePoint(long ts) {
    var full = destination.fullUrl();
    // Failovers leave gaps of raw data. The caller checks the contents.
    runWithKey(
        "restore",
        "point",
        "--allow-incomplete",
        "--full",
        full,
        "--log",
        destination.logUrl(),
        "--to",
        "" + ts);
  }

  private void runWithKey(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--key-file", destination.keyFile()));
    run(line);
  }

  private String run(List<String> arguments) {
    var line = new ArrayList<>(arguments);
    line.addAll(List.of("--pd", cluster.pdAddresses()));
    return Command.cairnProcess(cluster.home(), line).checkedOutput();
  }
}

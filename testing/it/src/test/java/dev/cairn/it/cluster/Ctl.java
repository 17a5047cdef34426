package dev.cairn.it.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// The result of running `cairn ctl` as a child process.
///
/// @param code the exit code
/// @param output standard output and standard error
public record Ctl(int code, String output) {
  private static final AtomicInteger RUNS = new AtomicInteger();

  /// Runs `cairn ctl` with these arguments on the cluster.
  public static Ctl run(RealCluster cluster, String... arguments) {
    var line = new ArrayList<>(List.of("ctl"));
    line.addAll(List.of(arguments));
    line.addAll(List.of("--pd", cluster.pdAddresses()));
    var name = "ctl-" + RUNS.incrementAndGet();
    Path log = cluster.home().resolve(name + ".log");
    try (var tool = new CairnProcess(name, log, line)) {
      tool.start();
      int code = tool.awaitExit(RealCluster.DEADLINE);
      return new Ctl(code, tool.output());
    }
  }
}

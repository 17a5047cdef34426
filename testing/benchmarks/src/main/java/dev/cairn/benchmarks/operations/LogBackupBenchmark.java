package dev.cairn.benchmarks.operations;

import static dev.cairn.benchmarks.harness.Commands.cairn;

import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Single puts with and without a log backup task, alternating. The cluster starts empty, so that
/// neither compactions nor the task's initial scan are measured.
@Command(name = "log-backup", description = "The cost of log backup.")
public final class LogBackupBenchmark extends WorkspaceBenchmark {
  @Option(
      names = "--rounds",
      converter = Positive.class,
      description = "Rounds with and without log backup.")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of a measurement of single puts.")
  private int seconds = 20;

  private static List<String> withStorage(CairnCluster cluster, String arguments, Path storage) {
    var command = cairn(arguments + " --pd " + cluster.pd() + " --storage");
    command.add(storage.toString());
    return command;
  }

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    var cluster = CairnCluster.start(workspace, "", "--set memory-usage-limit=1GiB");
    putsPerSecond(cluster); // warms up the stores
    double sumWithout = 0;
    double sumWith = 0;
    for (int round = 1; round <= rounds; round++) {
      double without = putsPerSecond(cluster);
      // The interval is short, so that the measurement includes flushes.
      var start = "log start --flush-interval %ds".formatted(Math.ceilDiv(seconds, 4));
      workspace.run(withStorage(cluster, start, workspace.directory().resolve("log" + round)));
      cluster.run("log flush");
      double with = putsPerSecond(cluster);
      cluster.run("log flush");
      cluster.run("log stop");
      System.out.printf(
          "round %d: %6.0f put/s without log backup, %6.0f with%n", round, without, with);
      sumWithout += without;
      sumWith += with;
      // The stores learn of the stop with their next report.
      sleepSeconds(3);
    }
    System.out.printf(
        "log backup costs %.1f %% of the put throughput%n", 100 * (1 - sumWith / sumWithout));
  }

  private double putsPerSecond(CairnCluster cluster) throws IOException {
    var output =
        cluster.run(
            "bench raw --json --quiet --duration %ds --warm-up %ds"
                .formatted(seconds, Math.ceilDiv(seconds, 4)));
    return Double.parseDouble(find("\"per_second\":(\\d+)", output).group(1));
  }
}

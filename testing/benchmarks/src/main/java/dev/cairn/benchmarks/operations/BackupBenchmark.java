package dev.cairn.benchmarks.operations;

import static dev.cairn.benchmarks.harness.Commands.cairn;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.benchmarks.harness.Benchmark;
import dev.cairn.benchmarks.harness.CairnCluster;
import dev.cairn.benchmarks.harness.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Batch puts of incompressible raw data, a full backup to a directory and its restore into a new
/// cluster. Then single puts with and without a log backup task, alternating.
@Command(name = "backup", description = "Full backup, restore and the cost of log backup.")
public final class BackupBenchmark extends Benchmark {
  @Option(
      names = "--mib",
      converter = Positive.class,
      description = "MiB of data. Needs six times as much disk.")
  private int mib = 2048;

  @Option(names = "--rounds", description = "Rounds with and without log backup; 0 for none.")
  private int rounds = 3;

  @Option(
      names = "--seconds",
      converter = Positive.class,
      description = "Length of a measurement of single puts.")
  private int seconds = 20;

  @Override
  protected void run() throws IOException, InterruptedException {
    if (rounds < 0) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "--rounds must not be negative");
    }
    measureFullBackup();
    if (rounds > 0) {
      // An empty cluster, so that neither compactions nor the task's initial scan are measured.
      try (var workspace = new Workspace()) {
        measureLogBackup(workspace, start(workspace));
      }
    }
  }

  private static CairnCluster start(Workspace workspace) throws IOException, InterruptedException {
    return CairnCluster.start(workspace, "", "--set memory-usage-limit=1GiB");
  }

  private static List<String> withStorage(CairnCluster cluster, String arguments, Path storage) {
    var command = cairn(arguments + " --pd " + cluster.pd() + " --storage");
    command.add(storage.toString());
    return command;
  }

  private void measureFullBackup() throws IOException, InterruptedException {
    try (var target = new Workspace()) {
      var storage = target.directory().resolve("full");
      double putSeconds;
      try (var source = new Workspace()) {
        var cluster = start(source);
        var fill =
            "bench raw --fill 256 --callers 8 --keys %d --key-size 16 --value-size 1008 --pd %s"
                .formatted(mib * 1024L, cluster.pd());
        putSeconds = time("batch puts", source, cluster, cairn(fill));
        time("backup full", source, cluster, withStorage(cluster, "backup full", storage));
      }
      var cluster = start(target);
      double restoreSeconds =
          time("restore full", target, cluster, withStorage(cluster, "restore full", storage));
      System.out.printf(
          "restore is %.2f times as fast as batch puts%n", putSeconds / restoreSeconds);
    }
  }

  /// Prints the rate of a command, including its startup, and returns its seconds.
  private double time(String title, Workspace workspace, CairnCluster cluster, List<String> command)
      throws IOException {
    for (var store : cluster.stores()) {
      store.process().resetPeakResident();
    }
    long start = System.nanoTime();
    workspace.run(command);
    double took = secondsSince(start);
    System.out.printf(
        "%-13s %d MiB in %6.1f s: %6.1f MiB/s; peak RSS of the stores: %s MiB%n",
        title, mib, took, mib / took, cluster.peakResidentMib());
    return took;
  }

  private void measureLogBackup(Workspace workspace, CairnCluster cluster)
      throws IOException, InterruptedException {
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

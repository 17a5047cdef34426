package dev.cairn.it.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// The result of running `cairn ctl region --check` as a child process.
///
/// @param code the exit code
/// @param output standard output and standard error
public record RegionCheckRun(int code, String output) {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final AtomicInteger RUNS = new AtomicInteger();

  /// PD's default `merge-schedule-limit`.
  private static final int MERGES_MAX = 8;

  /// Checks the cluster, with extra arguments.
  public static RegionCheckRun check(RealCluster cluster, String... extraArguments) {
    var arguments = new ArrayList<>(List.of("ctl", "region", "--check", "--timeout", "60"));
    arguments.addAll(List.of("--pd", cluster.pd().address()));
    arguments.addAll(List.of(extraArguments));
    var name = "region-check-" + RUNS.incrementAndGet();
    Path log = cluster.home().resolve(name + ".log");
    try (var tool = new CairnProcess(name, log, arguments)) {
      tool.start();
      int code = tool.awaitExit(TIMEOUT);
      return new RegionCheckRun(code, tool.output());
    }
  }

  /// Checks with merges disabled, because keys of Regions that merge during the check are not
  /// counted.
  public static RegionCheckRun checkWithoutMerges(RealCluster cluster) {
    limitMerges(cluster, 0);
    cluster.awaitSettled();
    var found = check(cluster);
    limitMerges(cluster, MERGES_MAX);
    return found;
  }

  private static void limitMerges(RealCluster cluster, int limit) {
    var set = Ctl.run(cluster, "config", "set", "merge-schedule-limit", "" + limit);
    if (set.code() != 0) {
      throw new AssertionError("merges are not limited: " + set.output());
    }
  }
}

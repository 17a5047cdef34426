package dev.cairn.it.cluster;

import com.google.common.collect.ObjectArrays;
import java.time.Duration;
import java.util.stream.Stream;

/// Runs `cairn ctl` on a cluster, in this JVM.
public final class Ctl {
  /// PD's default `merge-schedule-limit`.
  private static final int MERGES_MAX = 8;

  private Ctl() {}

  /// Runs `cairn ctl` with these arguments.
  public static Command run(RealCluster cluster, String... arguments) {
    return cluster.caller().cairn(Duration.ofSeconds(60), ObjectArrays.concat("ctl", arguments));
  }

  /// Runs `cairn ctl region --check`, with extra arguments.
  public static Command checkRegions(RealCluster cluster, String... extraArguments) {
    var arguments = Stream.concat(Stream.of("region", "--check"), Stream.of(extraArguments));
    return run(cluster, arguments.toArray(String[]::new));
  }

  /// Checks with merges disabled, because keys of Regions that merge during the check are not
  /// counted.
  public static Command checkRegionsWithoutMerges(RealCluster cluster) {
    run(cluster, "config", "set", "merge-schedule-limit", "0").assertSuccess();
    cluster.awaitSettled();
    var found = checkRegions(cluster);
    run(cluster, "config", "set", "merge-schedule-limit", "" + MERGES_MAX).assertSuccess();
    return found;
  }
}

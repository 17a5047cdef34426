package dev.cairn.benchmarks.throughput;

import static dev.cairn.benchmarks.harness.Commands.cairn;

import dev.cairn.benchmarks.harness.BenchKeys;
import dev.cairn.benchmarks.harness.Workspace;
import dev.cairn.benchmarks.harness.WorkspaceBenchmark;
import java.io.IOException;
import java.nio.file.Files;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Batched puts of 1 KiB by 256 callers: first on little data, then on the same cluster filled to
/// ten times a store's memory limit. The operating system's page cache is not limited.
@Command(name = "large", description = "Puts on ten times as much data as memory.")
public final class LargeBenchmark extends WorkspaceBenchmark {
  /// The smallest limit with which a store starts.
  private static final int MEMORY_LIMIT_MIB = 544;

  private static final int VALUE_BYTES = 1024;
  private static final int PAIR_BYTES = BenchKeys.KEY_BYTES + VALUE_BYTES;
  private static final int SMALL_KEYS = 100_000;

  /// Three replicas, and as much again for Raft logs and compactions.
  private static final int DISK_COPIES = 6;

  /// The stores' default `storage.reserve-space`.
  private static final long DISK_RESERVE_BYTES = 5L << 30;

  @Mixin
  private final Settings settings = new Settings(20, MEMORY_LIMIT_MIB, LargeBenchmark::keysFor);

  @Override
  protected void measure(Workspace workspace) throws IOException, InterruptedException {
    long bytes = (long) settings.keys() * PAIR_BYTES;
    long needed = bytes * DISK_COPIES + DISK_RESERVE_BYTES;
    long free = Files.getFileStore(workspace.directory()).getUsableSpace();
    if (free < needed) {
      throw new IOException(
          "this benchmark needs %,d MiB of disk, but %s has %,d MiB; set TMPDIR"
              .formatted(needed >> 20, workspace.directory(), free >> 20));
    }
    var cluster = settings.startCluster(workspace, "");
    var load = "--value-size %d --pd %s".formatted(VALUE_BYTES, cluster.pd());
    System.out.printf(
        "large: %,d MiB of data, %.1f times the memory limit of %d MiB%n",
        bytes >> 20, (double) (bytes >> 20) / settings.memoryLimitMib(), settings.memoryLimitMib());
    int smallKeys = Math.min(SMALL_KEYS, settings.keys());
    var small = puts(workspace, settings.firstWarmUpSeconds(), load + " --keys " + smallKeys);
    System.out.printf(
        "  puts over %,d keys: %,.0f/s; errors %s%n", smallKeys, small.perSecond(), small.errors());

    var all = load + " --keys " + settings.keys();
    var fill = "bench raw --fill 256 --callers 4 " + all;
    System.out.printf("  %s%n", workspace.run(cairn(fill)).strip());
    var large = puts(workspace, settings.warmUpSeconds(), all);
    System.out.printf(
        "  puts over %,d keys in %d Regions: %,.0f/s, %.2f of the rate on little data; errors %s%n",
        settings.keys(),
        BenchKeys.regionsWithKeys(cluster, settings.keys()),
        large.perSecond(),
        large.perSecond() / small.perSecond(),
        large.errors());
    System.out.printf(
        "  peak resident memory of the stores: %s MiB, limit %d MiB%n",
        cluster.peakResidentMib(), settings.memoryLimitMib());
  }

  private static int keysFor(int memoryLimitMib) {
    return Math.toIntExact(Math.ceilDiv((10L * memoryLimitMib) << 20, PAIR_BYTES));
  }

  private BenchRun puts(Workspace workspace, int warmUpSeconds, String flags) throws IOException {
    return BenchRun.of(
        workspace, warmUpSeconds, settings.seconds(), "--batch --callers 256 " + flags);
  }
}

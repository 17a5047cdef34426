package dev.cairn.benchmarks.compare;

import static dev.cairn.benchmarks.compare.Processes.command;
import static dev.cairn.benchmarks.compare.Results.print;

import java.io.IOException;
import java.nio.file.Files;

/// Batched puts of 1 KiB by 256 callers: first on little data, then on the same cluster filled to
/// ten times a store's memory limit. The operating system's page cache is not limited.
record LargeSuite(Settings settings) {
  /// The smallest limit with which a store starts.
  static final int MEMORY_LIMIT_MIB = 544;

  private static final int VALUE_BYTES = 1024;
  private static final int PAIR_BYTES = BenchRun.KEY_BYTES + VALUE_BYTES;
  private static final int SMALL_KEYS = 100_000;

  /// Three replicas, and as much again for Raft logs and compactions.
  private static final int DISK_COPIES = 6;

  /// The stores' default `storage.reserve-space`.
  private static final long DISK_RESERVE_BYTES = 5L << 30;

  static int keysFor(int memoryLimitMib) {
    return Math.toIntExact(Math.ceilDiv(10L * memoryLimitMib << 20, PAIR_BYTES));
  }

  void run(Processes processes) throws IOException, InterruptedException {
    long bytes = (long) settings.keys() * PAIR_BYTES;
    long needed = bytes * DISK_COPIES + DISK_RESERVE_BYTES;
    long free = Files.getFileStore(processes.directory()).getUsableSpace();
    if (free < needed) {
      throw new IOException(
          "the suite large needs %,d MiB of disk, but %s has %,d MiB; set TMPDIR"
              .formatted(needed >> 20, processes.directory(), free >> 20));
    }
    var cluster = CairnCluster.start(settings, processes, "");
    var load = "--value-size %d --pd %s".formatted(VALUE_BYTES, cluster.pd());
    print(
        "large: %,d MiB of data, %.1f times the memory limit of %d MiB",
        bytes >> 20, (double) (bytes >> 20) / settings.memoryLimitMib(), settings.memoryLimitMib());
    int smallKeys = Math.min(SMALL_KEYS, settings.keys());
    var small = puts(processes, settings.firstWarmUpSeconds(), load + " --keys " + smallKeys);
    print("  puts over %,d keys: %,.0f/s; errors %s", smallKeys, small.perSecond(), small.errors());

    var all = load + " --keys " + settings.keys();
    var fill = "bench raw --fill 256 --callers 4 " + all;
    print("  %s", processes.run(command(settings.cairn(), fill)).strip());
    var large = puts(processes, settings.warmUpSeconds(), all);
    print(
        "  puts over %,d keys in %d Regions: %,.0f/s, %.2f of the rate on little data; errors %s",
        settings.keys(),
        cluster.regionsWithKeys(settings.keys()),
        large.perSecond(),
        large.perSecond() / small.perSecond(),
        large.errors());
    print(
        "  peak resident memory of the stores: %s MiB, limit %d MiB",
        CairnCluster.ofStores(processes.memoryMib("VmHWM")), settings.memoryLimitMib());
  }

  private BenchRun puts(Processes processes, int warmUpSeconds, String flags)
      throws IOException, InterruptedException {
    return BenchRun.of(
        settings, processes, warmUpSeconds, settings.seconds(), "--batch --callers 256 " + flags);
  }
}

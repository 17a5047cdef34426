package dev.cairn.store.heartbeat;

import dev.cairn.base.env.Clock;
import dev.cairn.store.load.ReadLoad;
import dev.cairn.store.pd.RegionReport.Traffic;
import dev.cairn.store.write.WriteQueue;
import java.util.function.Supplier;

/// Measures a Region's read and write flow between two heartbeats.
///
/// Thread: the peer's poller.
final class RegionFlowTracker {
  private final WriteQueue writes;
  private final Supplier<ReadLoad> reads;
  private final Clock clock;
  private long reportedWrites;
  private long reportedBytes;
  private long reportedMillis;

  /// @param reads supplies the current read counter, which is replaced along with the data
  RegionFlowTracker(WriteQueue writes, Supplier<ReadLoad> reads, Clock clock) {
    this.writes = writes;
    this.reads = reads;
    this.clock = clock;
    this.reportedMillis = clock.wallMillis();
  }

  Traffic takeSinceLastReport() {
    var read = reads.get().takeUnreported();
    long now = clock.wallMillis();
    var traffic =
        new Traffic(
            writes.totalBytes() - reportedBytes,
            writes.totalWrites() - reportedWrites,
            read.bytes(),
            read.reads(),
            Math.min(reportedMillis, now),
            now);
    writes.markReported();
    reportedWrites = writes.totalWrites();
    reportedBytes = writes.totalBytes();
    reportedMillis = now;
    return traffic;
  }
}

package dev.cairn.store.heartbeat;

import dev.cairn.base.env.Clock;
import dev.cairn.store.load.ReadLoad;
import dev.cairn.store.report.RegionReport.Traffic;
import dev.cairn.store.write.WriteQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Measures a Region's read and write flow between two heartbeats.
///
/// Thread: the peer's poller.
final class Usage {
  private final WriteQueue writes;
  private final Supplier<ReadLoad> reads;
  private final Clock clock;
  private @Nullable ReadLoad load;
  private ReadLoad.Counted read = new ReadLoad.Counted(0, 0);
  private long writesTold;
  private long bytesTold;
  private long toldMillis;

  /// @param reads supplies the current read counter, which is replaced along with the data
  Usage(WriteQueue writes, Supplier<ReadLoad> reads, Clock clock) {
    this.writes = writes;
    this.reads = reads;
    this.clock = clock;
    this.toldMillis = clock.wallMillis();
  }

  Traffic sinceLastTime() {
    var present = reads.get();
    if (!present.equals(load)) {
      load = present;
      read = new ReadLoad.Counted(0, 0);
    }
    var total = present.total();
    long now = clock.wallMillis();
    var traffic =
        new Traffic(
            writes.allBytes() - bytesTold,
            writes.allWrites() - writesTold,
            total.bytes() - read.bytes(),
            total.reads() - read.reads(),
            toldMillis,
            now);
    read = total;
    writesTold = writes.allWrites();
    bytesTold = writes.allBytes();
    toldMillis = now;
    return traffic;
  }
}

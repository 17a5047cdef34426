package dev.cairn.rpc.placement;

import java.util.List;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;

/// The client requests that a store has answered since it started. They are totals, so a lost or
/// repeated heartbeat changes no rate.
///
/// @param uptimeMillis when the totals were read, by the store's monotonic clock
/// @param reads the number of read requests in each latency bucket
/// @param writes the number of write requests in each latency bucket
public record RequestTotals(
    long uptimeMillis, long readBytes, long writeBytes, List<Long> reads, List<Long> writes) {
  /// The upper bound of the first latency bucket. Each further bound is twice the previous one.
  public static final double FIRST_BUCKET_SECONDS = 0.00005;

  /// The number of latency buckets. The last has no upper bound.
  public static final int BUCKETS = 23;

  public RequestTotals {
    reads = List.copyOf(reads);
    writes = List.copyOf(writes);
    if (reads.size() != BUCKETS || writes.size() != BUCKETS) {
      throw new IllegalArgumentException(
          "request totals need %d buckets, got %d and %d"
              .formatted(BUCKETS, reads.size(), writes.size()));
    }
  }

  /// The totals in a heartbeat; null if it has none, or none that this version understands.
  public static @Nullable RequestTotals of(StoreStats stats) {
    boolean complete =
        stats.hasCairnUptimeMs()
            && stats.getCairnReadsCount() == BUCKETS
            && stats.getCairnWritesCount() == BUCKETS;
    return complete
        ? new RequestTotals(
            stats.getCairnUptimeMs(),
            stats.getCairnReadBytes(),
            stats.getCairnWriteBytes(),
            stats.getCairnReadsList(),
            stats.getCairnWritesList())
        : null;
  }

  /// Adds the totals to a heartbeat.
  public void addTo(StoreStats.Builder stats) {
    stats
        .setCairnUptimeMs(uptimeMillis)
        .setCairnReadBytes(readBytes)
        .setCairnWriteBytes(writeBytes)
        .addAllCairnReads(reads)
        .addAllCairnWrites(writes);
  }
}

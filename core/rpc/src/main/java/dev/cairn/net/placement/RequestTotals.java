package dev.cairn.net.placement;

import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;

/// The client requests that a store has answered since it started. They are totals, so a lost or
/// repeated heartbeat changes no rate.
///
/// They travel in `StoreStats` as varint fields that kvproto does not declare. `op_latencies`
/// cannot carry them: PD takes its largest value as the store's write latency.
///
/// ```
/// 50011 uptimeMillis   50012 readBytes   50013 writeBytes
/// 50014 reads          50015 writes      (repeated, one value per bucket)
/// ```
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

  private static final int UPTIME = 50_011;
  private static final int READ_BYTES = 50_012;
  private static final int WRITE_BYTES = 50_013;
  private static final int READS = 50_014;
  private static final int WRITES = 50_015;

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
    var fields = stats.getUnknownFields();
    var uptime = fields.getField(UPTIME).getVarintList();
    var readBytes = fields.getField(READ_BYTES).getVarintList();
    var writeBytes = fields.getField(WRITE_BYTES).getVarintList();
    var reads = fields.getField(READS).getVarintList();
    var writes = fields.getField(WRITES).getVarintList();
    boolean complete =
        uptime.size() == 1
            && readBytes.size() == 1
            && writeBytes.size() == 1
            && reads.size() == BUCKETS
            && writes.size() == BUCKETS;
    return complete
        ? new RequestTotals(uptime.get(0), readBytes.get(0), writeBytes.get(0), reads, writes)
        : null;
  }

  /// The fields to add to a heartbeat.
  public UnknownFieldSet toFields() {
    return UnknownFieldSet.newBuilder()
        .addField(UPTIME, field(List.of(uptimeMillis)))
        .addField(READ_BYTES, field(List.of(readBytes)))
        .addField(WRITE_BYTES, field(List.of(writeBytes)))
        .addField(READS, field(reads))
        .addField(WRITES, field(writes))
        .build();
  }

  private static UnknownFieldSet.Field field(List<Long> values) {
    var field = UnknownFieldSet.Field.newBuilder();
    values.forEach(field::addVarint);
    return field.build();
  }
}

package dev.cairn.coprocessor.analyze;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import java.util.ArrayList;
import java.util.List;
import kvproto.tipb.Bucket;
import kvproto.tipb.Histogram;

/// Builds an equi-depth histogram from ascending values whose number is not known in advance. When
/// all buckets are full, neighbours are merged and the depth doubles.
final class HistogramBuilder {
  private static final long BUCKET_BYTES = 256;

  private final long bucketsMax;
  private final boolean hasDistinctCounts;
  private final MemoryBudget memory;
  private List<Span> buckets = new ArrayList<>();
  private long depth = 1;

  /// @param repeats how often `upper` occurs
  private record Span(ByteString lower, ByteString upper, long rows, long repeats, long distinct) {
    Span followedBy(Span next) {
      return new Span(lower, next.upper, rows + next.rows, next.repeats, distinct + next.distinct);
    }

    /// Includes the copy in the response.
    long bytes() {
      return BUCKET_BYTES + 2L * lower.size() + 2L * upper.size();
    }
  }

  private long bytes;
  private long reservedBytes;

  /// @param hasDistinctCounts whether each bucket reports its number of distinct values
  HistogramBuilder(long bucketsMax, boolean hasDistinctCounts, MemoryBudget memory) {
    if (bucketsMax < 1) {
      throw RequestException.malformed("bucket_size must be positive");
    }
    this.bucketsMax = bucketsMax;
    this.hasDistinctCounts = hasDistinctCounts;
    this.memory = memory;
  }

  /// Adds all occurrences of a value that is greater than those before it.
  void add(ByteString value, long count) {
    if (buckets.size() >= bucketsMax && !lastHasRoom()) {
      mergeNeighbours();
    }
    var span = new Span(value, value, count, count, 1);
    if (lastHasRoom()) {
      var last = buckets.removeLast();
      bytes -= last.bytes();
      span = last.followedBy(span);
    }
    buckets.add(span);
    bytes += span.bytes();
    if (bytes > reservedBytes) {
      memory.reserve(bytes - reservedBytes);
      reservedBytes = bytes;
    }
  }

  private boolean lastHasRoom() {
    return !buckets.isEmpty() && buckets.getLast().rows < depth;
  }

  private void mergeNeighbours() {
    var merged = new ArrayList<Span>();
    for (int i = 0; i < buckets.size(); i += 2) {
      var span = buckets.get(i);
      merged.add(i + 1 < buckets.size() ? span.followedBy(buckets.get(i + 1)) : span);
    }
    buckets = merged;
    bytes = merged.stream().mapToLong(Span::bytes).sum();
    // A histogram of one bucket cannot free another.
    depth = bucketsMax == 1 ? Long.MAX_VALUE : depth * 2;
  }

  Histogram toProto() {
    var histogram = Histogram.newBuilder();
    long rows = 0;
    long distinct = 0;
    for (var span : buckets) {
      rows += span.rows;
      distinct += span.distinct;
      histogram.addBuckets(
          Bucket.newBuilder()
              .setCount(rows)
              .setLowerBound(span.lower)
              .setUpperBound(span.upper)
              .setRepeats(span.repeats)
              .setNdv(hasDistinctCounts ? span.distinct : 0));
    }
    return histogram.setNdv(distinct).build();
  }
}

package dev.cairn.coprocessor.analyze;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.cairn.base.env.RandomSource;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import java.io.IOException;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import kvproto.tipb.AnalyzeColumnsResp;
import kvproto.tipb.RowSample;
import kvproto.tipb.RowSampleCollector;

/// Chooses rows at random: either a fixed number, those with the greatest random weights, or each
/// row with a fixed probability. Rows are kept encoded, which takes a fraction of the memory.
///
/// The sample takes at most half of the request's memory. Beyond that the rows with the least
/// weights are dropped, which leaves a smaller sample that is still uniform.
final class RowSampler {
  /// The result of [#draw] for a row that is not chosen.
  static final long SKIP = -1;

  private static final long SAMPLE_BYTES = 96;
  private static final long BYTES_MAX = 1 << 30;

  private final long sizeMax;
  private final long bytesMax;
  private final RandomSource random;
  private final MemoryBudget memory;
  private final Queue<Sample> samples =
      new PriorityQueue<>(Comparator.comparingLong(Sample::weight));
  private long bytes;

  /// Only rows with a greater weight are chosen.
  private long weightFloor;

  /// @param encoded a `RowSampleCollector` with this row alone
  private record Sample(long weight, ByteString encoded) {
    /// Includes the copy in the response.
    long bytes() {
      return SAMPLE_BYTES + 2L * encoded.size();
    }
  }

  /// @param sizeMax the number of rows, or 0 to use `rate`
  RowSampler(long sizeMax, double rate, RandomSource random, MemoryBudget memory) {
    if (sizeMax <= 0 && !(rate >= 0)) {
      throw RequestException.malformed("sample_rate must not be negative");
    }
    this.sizeMax = sizeMax > 0 ? sizeMax : Long.MAX_VALUE;
    this.bytesMax = Math.min(BYTES_MAX, memory.limit() / 2);
    this.weightFloor = sizeMax > 0 || rate >= 1 ? SKIP : (long) ((1 - rate) * 0x1p63);
    this.random = random;
    this.memory = memory;
  }

  /// Returns the weight with which the next row must be added, or [#SKIP].
  long draw() {
    long weight = random.nextLong() >>> 1;
    return weight > weightFloor ? weight : SKIP;
  }

  void add(RowSample row) {
    var encoded = RowSampleCollector.newBuilder().addSamples(row).build().toByteString();
    var sample = new Sample(row.getWeight(), encoded);
    memory.reserve(sample.bytes());
    samples.add(sample);
    bytes += sample.bytes();
    while (samples.size() > sizeMax || bytes > bytesMax) {
      var dropped = samples.remove();
      weightFloor = dropped.weight;
      bytes -= dropped.bytes();
      memory.release(dropped.bytes());
    }
  }

  /// The encoded `AnalyzeColumnsResp` with `totals` and the samples. Protobuf merges messages that
  /// follow each other.
  ByteString response(RowSampleCollector totals) {
    long size = totals.getSerializedSize();
    for (var sample : samples) {
      size += sample.encoded.size();
    }
    int field = AnalyzeColumnsResp.ROW_COLLECTOR_FIELD_NUMBER;
    var response = new byte[CodedOutputStream.computeUInt32Size(field, (int) size) + (int) size];
    var out = CodedOutputStream.newInstance(response);
    try {
      out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag((int) size);
      totals.writeTo(out);
      for (var sample : samples) {
        out.writeRawBytes(sample.encoded);
      }
    } catch (IOException e) {
      throw new IllegalStateException("the response is larger than computed", e);
    }
    return UnsafeByteOperations.unsafeWrap(response);
  }
}

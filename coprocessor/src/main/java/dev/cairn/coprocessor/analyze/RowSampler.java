package dev.cairn.coprocessor.analyze;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.cairn.base.env.Dice;
import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import kvproto.tipb.AnalyzeColumnsResp;
import kvproto.tipb.RowSample;
import kvproto.tipb.RowSampleCollector;

/// Chooses rows at random: either a fixed number, those with the greatest random weights, or each
/// row with a fixed probability. Rows are kept encoded, which takes a fraction of the memory.
final class RowSampler {
  /// The result of [#draw] for a row that is not chosen.
  static final long SKIP = -1;

  private static final long SAMPLE_BYTES = 96;

  private final long sizeMax;
  private final double rate;
  private final Dice dice;
  private final MemoryBudget memory;
  private final Queue<Sample> samples;

  /// @param encoded a `RowSampleCollector` with this row alone
  private record Sample(long weight, ByteString encoded) {
    /// Includes the copy in the response.
    long bytes() {
      return SAMPLE_BYTES + 2L * encoded.size();
    }
  }

  /// @param sizeMax the number of rows, or 0 to use `rate`
  RowSampler(long sizeMax, double rate, Dice dice, MemoryBudget memory) {
    if (sizeMax <= 0 && !(rate >= 0)) {
      throw RequestException.malformed("sample_rate must not be negative");
    }
    this.sizeMax = sizeMax;
    this.rate = rate;
    this.dice = dice;
    this.memory = memory;
    this.samples =
        sizeMax > 0
            ? new PriorityQueue<>(Comparator.comparingLong(Sample::weight))
            : new ArrayDeque<>();
  }

  /// Returns the weight with which the next row must be added, or [#SKIP].
  long draw() {
    long weight = dice.nextLong() >>> 1;
    if (sizeMax <= 0) {
      return rate >= 1 || weight * 0x1p-63 < rate ? 0 : SKIP;
    }
    return samples.size() < sizeMax || samples.element().weight < weight ? weight : SKIP;
  }

  void add(RowSample row) {
    if (sizeMax > 0 && samples.size() == sizeMax) {
      memory.release(samples.remove().bytes());
    }
    var encoded = RowSampleCollector.newBuilder().addSamples(row).build().toByteString();
    var sample = new Sample(row.getWeight(), encoded);
    memory.reserve(sample.bytes());
    samples.add(sample);
  }

  /// The encoded `AnalyzeColumnsResp` with `totals` and the samples. Protobuf merges messages that
  /// follow each other.
  ByteString response(RowSampleCollector totals) {
    long size = totals.getSerializedSize();
    for (var sample : samples) {
      size += sample.encoded.size();
    }
    if (size > Integer.MAX_VALUE / 2) {
      throw RequestException.limitExceeded(
          "the sample of a Region is larger than 1 GiB; lower ANALYZE's SAMPLERATE");
    }
    int field = AnalyzeColumnsResp.ROW_COLLECTOR_FIELD_NUMBER;
    var bytes = new byte[CodedOutputStream.computeUInt32Size(field, (int) size) + (int) size];
    var out = CodedOutputStream.newInstance(bytes);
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
    return UnsafeByteOperations.unsafeWrap(bytes);
  }
}

package dev.cairn.coprocessor.analyze;

import com.google.protobuf.ByteString;
import dev.cairn.coprocessor.context.MemoryBudget;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import kvproto.tipb.CMSketchTopN;

/// Keeps the most frequent of ascending values; of equally frequent ones, the smallest.
final class FrequentValues {
  private static final long ENTRY_BYTES = 128;
  private static final Comparator<CMSketchTopN> BEST_FIRST =
      Comparator.comparingLong(CMSketchTopN::getCount)
          .reversed()
          .thenComparing(CMSketchTopN::getData, ByteString.unsignedLexicographicalComparator());

  private final int sizeMax;
  private final MemoryBudget memory;
  private final PriorityQueue<CMSketchTopN> kept = new PriorityQueue<>(BEST_FIRST.reversed());

  FrequentValues(int sizeMax, MemoryBudget memory) {
    this.sizeMax = sizeMax;
    this.memory = memory;
  }

  /// Adds all occurrences of a value that is greater than those before it.
  void add(ByteString value, long count) {
    if (kept.size() >= sizeMax) {
      if (kept.isEmpty() || kept.element().getCount() >= count) {
        return;
      }
      memory.release(bytes(kept.remove().getData()));
    }
    memory.reserve(bytes(value));
    kept.add(CMSketchTopN.newBuilder().setData(value).setCount(count).build());
  }

  List<CMSketchTopN> toProto() {
    return kept.stream().sorted(BEST_FIRST).toList();
  }

  /// Includes the copy in the response.
  private static long bytes(ByteString value) {
    return ENTRY_BYTES + 2L * value.size();
  }
}

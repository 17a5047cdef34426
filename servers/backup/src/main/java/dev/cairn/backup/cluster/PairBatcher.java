package dev.cairn.backup.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// Collects pairs into sorted batches of bounded size. Not thread-safe.
final class PairBatcher {
  /// The memory that a store charges for a pair besides its key and value.
  static final int PAIR_OVERHEAD_BYTES = 80;

  private final long batchBytes;
  private final Consumer<List<RestorePair>> sink;
  private List<RestorePair> batch = new ArrayList<>();
  private long bytes;

  /// @param sink may keep the batches
  PairBatcher(long batchBytes, Consumer<List<RestorePair>> sink) {
    this.batchBytes = batchBytes;
    this.sink = sink;
  }

  void add(RestorePair pair) {
    long size = pair.size() + PAIR_OVERHEAD_BYTES;
    if (bytes + size > batchBytes) {
      flush();
    }
    batch.add(pair);
    bytes += size;
  }

  void flush() {
    if (!batch.isEmpty()) {
      batch.sort(Comparator.comparing(RestorePair::key));
      sink.accept(batch);
      batch = new ArrayList<>();
      bytes = 0;
    }
  }
}

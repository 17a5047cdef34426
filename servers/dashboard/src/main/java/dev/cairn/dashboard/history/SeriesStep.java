package dev.cairn.dashboard.history;

import dev.cairn.rpc.placement.RequestTotals;

/// The requests that all stores answered in one step. The amounts are fractional, because a
/// heartbeat's requests are divided among the steps that it covers.
final class SeriesStep implements HistoryEntry {
  // The layout of the amounts: two byte counts, then the two latency histograms.
  static final int READ_BYTES = 0;
  static final int WRITE_BYTES = 1;
  static final int READS = 2;
  static final int WRITES = READS + RequestTotals.BUCKETS;
  static final int AMOUNTS = WRITES + RequestTotals.BUCKETS;

  private static final int OBJECT_BYTES = 48;

  private final long time;
  private final float[] amounts = new float[AMOUNTS];

  SeriesStep(long time, double[] amounts) {
    this.time = time;
    for (int i = 0; i < AMOUNTS; i++) {
      this.amounts[i] = (float) amounts[i];
    }
  }

  @Override
  public long time() {
    return time;
  }

  float amount(int index) {
    return amounts[index];
  }

  @Override
  public long heapBytes() {
    return OBJECT_BYTES + AMOUNTS * Float.BYTES;
  }
}

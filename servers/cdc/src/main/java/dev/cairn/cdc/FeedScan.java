package dev.cairn.cdc;

import dev.cairn.engine.replicated.RegionView;

/// Reads a new subscription's snapshot, in steps. One thread at a time.
interface FeedScan extends AutoCloseable {
  int STEP_RECORDS = 4_096;
  int STEP_BYTES = 64 << 10;

  /// Reads the next part, and returns whether it is the last. Thread: the scan thread.
  boolean read();

  /// Whether that part may be sent. If not, it is read again from a newer snapshot.
  default boolean isIntact() {
    return true;
  }

  /// Passes that part to the subscription. Thread: the worker's loop.
  void send(RegionView view, boolean isLast);

  /// Whether the rest should be read from a newer snapshot. Thread: the worker's loop, also during
  /// a [#read].
  default boolean isOutdated() {
    return false;
  }

  /// Prepares the subscription for that snapshot. Thread: the worker's loop, between steps.
  default void abandon(RegionView view) {}

  /// Also closes the snapshot.
  @Override
  void close();
}

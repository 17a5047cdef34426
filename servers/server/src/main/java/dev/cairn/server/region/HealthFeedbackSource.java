package dev.cairn.server.region;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import kvproto.kvrpcpb.HealthFeedback;

/// Builds the health feedback by which clients avoid a slow store. Thread-safe.
public final class HealthFeedbackSource {
  private final LongSupplier store;
  private final IntSupplier slowScore;
  private final AtomicLong sequence = new AtomicLong();

  /// @param store this store's id
  /// @param slowScore 1 to 100
  public HealthFeedbackSource(LongSupplier store, IntSupplier slowScore) {
    this.store = store;
    this.slowScore = slowScore;
  }

  /// The current feedback, with a new sequence number.
  public HealthFeedback next() {
    return HealthFeedback.newBuilder()
        .setStoreId(store.getAsLong())
        .setFeedbackSeqNo(sequence.incrementAndGet())
        .setSlowScore(slowScore.getAsInt())
        .build();
  }
}

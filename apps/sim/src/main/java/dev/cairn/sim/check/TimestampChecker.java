package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Checks that TSO timestamps are unique and increase in real-time order.
public final class TimestampChecker {
  private TimestampChecker() {}

  /// A batch of `count` consecutive timestamps. Times are nanoseconds of one shared clock.
  ///
  /// @param last the greatest timestamp, with the physical and logical parts combined
  public record Batch(int client, long invokedAt, long completedAt, long last, int count) {
    long first() {
      return last - count + 1;
    }
  }

  /// Returns an anomaly for the first two batches that conflict.
  public static Optional<Anomaly> findAnomaly(List<Batch> batches) {
    var byValue = new ArrayList<>(batches);
    byValue.sort(Comparator.comparingLong(Batch::first));
    long latestInvocation = Long.MIN_VALUE;
    @Nullable Batch latest = null;
    @Nullable Batch before = null;
    for (var batch : byValue) {
      if (before != null && batch.first() <= before.last()) {
        return findAnomaly("timestamps are unique", before, batch);
      }
      // All earlier batches are smaller, so none may have been requested after this one completed.
      if (latest != null && latestInvocation > batch.completedAt()) {
        return findAnomaly("timestamps increase", latest, batch);
      }
      if (batch.invokedAt() > latestInvocation) {
        latestInvocation = batch.invokedAt();
        latest = batch;
      }
      before = batch;
    }
    return Optional.empty();
  }

  private static Optional<Anomaly> findAnomaly(String invariant, Batch one, Batch other) {
    return Optional.of(
        new Anomaly(
            invariant,
            "%d and %d contradict each other".formatted(one.last(), other.last()),
            List.of(one.toString(), other.toString())));
  }
}

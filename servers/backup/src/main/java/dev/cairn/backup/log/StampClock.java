package dev.cairn.backup.log;

import dev.cairn.base.env.Loop;
import dev.cairn.base.error.Invariant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Dates applied changes. A change gets the current [Stamp], whose value is the first timestamp
/// that is requested from PD afterwards. So stamps never decrease, and none precedes its change.
///
/// Thread: the worker's loop; [#current] from any.
final class StampClock {
  private final SharedCall<Long> ticks;
  private volatile Stamp current = new Stamp();

  /// A timestamp that is known after the next successful tick.
  static final class Stamp {
    private volatile long value;
    private volatile @Nullable Stamp mergedInto;

    long value() {
      var merged = mergedInto;
      long known = merged == null ? value : merged.value;
      Invariant.check(known != 0, "stamp read before its tick");
      return known;
    }
  }

  StampClock(Loop loop, LogTaskGateway pd) {
    this.ticks =
        new SharedCall<>(
            loop,
            () -> {
              var closed = current;
              current = new Stamp();
              return pd.timestamp()
                  .whenCompleteAsync(
                      (timestamp, failure) -> {
                        if (failure == null) {
                          closed.value = timestamp;
                        } else {
                          // Reopening it keeps the number of undated stamps constant while PD is
                          // down.
                          current.mergedInto = closed;
                          current = closed;
                        }
                      },
                      loop::execute);
            });
  }

  Stamp current() {
    return current;
  }

  /// Gets a new timestamp, which gives a value to all stamps that were taken before this call.
  CompletableFuture<Long> tick() {
    return ticks.request();
  }
}

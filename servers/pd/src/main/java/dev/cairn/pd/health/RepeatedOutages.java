package dev.cairn.pd.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Delays the return of leaders to a store that keeps failing, since each of its outages stalls the
/// Regions that it leads. One outage causes no delay; each further one doubles it.
///
/// Times are from a monotonic clock. Not thread-safe.
final class RepeatedOutages {
  private static final Duration DELAY_MIN = Duration.ofMinutes(1);
  private static final Duration DELAY_MAX = Duration.ofMinutes(30);

  /// A store's outages are forgotten when it has had none for this long after its delay.
  private static final Duration STABLE_TIME = Duration.ofMinutes(10);

  private final Map<Long, Outages> stores = new HashMap<>();

  /// @param delayMillis counted from the last failed check
  private record Outages(int count, long delayMillis, long lastFailureMillis) {
    long remainingMillis(long nowMillis) {
      return lastFailureMillis + delayMillis - nowMillis;
    }
  }

  /// Records a failed check, which is the first of an outage if the store `wasHealthy`.
  void onCheckFailed(long store, boolean wasHealthy, long nowMillis) {
    var before = stores.get(store);
    if (before == null) {
      stores.put(store, new Outages(1, 0, nowMillis));
    } else if (wasHealthy) {
      long delay = Math.clamp(2 * before.delayMillis, DELAY_MIN.toMillis(), DELAY_MAX.toMillis());
      stores.put(store, new Outages(before.count + 1, delay, nowMillis));
    } else {
      stores.put(store, new Outages(before.count, before.delayMillis, nowMillis));
    }
  }

  void forget(long store) {
    stores.remove(store);
  }

  void forgetStableStores(long nowMillis) {
    stores
        .values()
        .removeIf(outages -> -outages.remainingMillis(nowMillis) > STABLE_TIME.toMillis());
  }

  boolean delaysLeaders(long store, long nowMillis) {
    var outages = stores.get(store);
    return outages != null && outages.remainingMillis(nowMillis) > 0;
  }

  /// Describes the delay of a store that has one.
  String describe(long store, long nowMillis) {
    var outages = Objects.requireNonNull(stores.get(store));
    return "it has stopped responding %d times recently, so it gets its leaders back only after another %d s without a failure, or after a planned restart"
        .formatted(outages.count, Math.ceilDiv(outages.remainingMillis(nowMillis), 1000));
  }
}

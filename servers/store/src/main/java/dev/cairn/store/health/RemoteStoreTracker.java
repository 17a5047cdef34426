package dev.cairn.store.health;

import dev.cairn.base.env.Clock;
import dev.cairn.multiraft.transport.StoreStatus;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The last status received from each other store. Thread-safe.
public final class RemoteStoreTracker {
  private record Report(StoreStatus status, long receivedNanos) {}

  private final Clock clock;
  private final Duration validity;
  private final long startedNanos;
  private final Map<Long, Report> reports = new ConcurrentHashMap<>();

  /// @param validity how long a reported latency stays valid
  public RemoteStoreTracker(Clock clock, Duration validity) {
    this.clock = clock;
    this.validity = validity;
    this.startedNanos = clock.monotonicNanos();
  }

  /// Records a status and returns the previous one.
  public StoreStatus update(long store, StoreStatus status) {
    var previous = reports.put(store, new Report(status, clock.monotonicNanos()));
    return previous == null ? StoreStatus.UNKNOWN : previous.status();
  }

  /// The store's last status, however old; null if it has sent none.
  public @Nullable StoreStatus last(long store) {
    var report = reports.get(store);
    return report == null ? null : report.status();
  }

  /// Whether the store has sent no status for `time`. If it never has, counts from this store's
  /// start.
  public boolean isSilentFor(long store, Duration time) {
    var report = reports.get(store);
    return clock.monotonicNanos() - (report == null ? startedNanos : report.receivedNanos())
        > time.toNanos();
  }

  /// Whether any store has recently reported compaction debt.
  public boolean anyHasDebt() {
    return reports.keySet().stream()
        .map(this::current)
        .anyMatch(status -> status != null && status.debtPercent() > 0);
  }

  /// The store's status if it is recent, else null.
  public @Nullable StoreStatus current(long store) {
    return isSilentFor(store, validity) ? null : last(store);
  }
}

package dev.cairn.dashboard;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.service.safepoint.GcBarrier;
import dev.cairn.pd.service.safepoint.GcOwner;
import dev.cairn.pd.service.safepoint.GcState;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The GC state of one scope. A safe point is null before its first advance.
///
/// @param lifeTimeMillis 0 if GC is disabled; null if a client runs GC, by its own retention
/// @param heldBy the barrier that keeps the safe point from advancing, if any
/// @param stalled whether the safe point is far older than it should be
/// @param barriers oldest first, including the global ones
record GcJson(
    String scope,
    String owner,
    @Nullable Long lifeTimeMillis,
    @Nullable Long safePointTime,
    @Nullable Long txnSafePointTime,
    @Nullable String heldBy,
    boolean stalled,
    List<Barrier> barriers) {
  /// The time that PD's rounds may take, beyond their schedule.
  private static final Duration ROUND_ALLOWANCE = Duration.ofHours(1);

  /// A client's retention is unknown, so only a barrier of this age shows that its GC is stalled.
  private static final Duration CLIENT_HOLD_MAX = Duration.ofHours(12);

  /// @param expiresAt null if it does not expire
  record Barrier(String name, long time, @Nullable Long expiresAt) {
    static Barrier of(GcBarrier barrier, long nowMillis) {
      long ttlMillis = TimeUnit.SECONDS.toMillis(barrier.ttlSeconds());
      return new Barrier(
          barrier.id(),
          Timestamps.physicalMillis(barrier.timestamp()),
          ttlMillis >= Long.MAX_VALUE - nowMillis ? null : nowMillis + ttlMillis);
    }
  }

  /// @param termAge how long this PD has been the leader
  static GcJson of(
      GcState state, List<GcBarrier> global, Duration lifeTime, long nowMillis, Duration termAge) {
    var barriers =
        Stream.concat(state.barriers().stream(), global.stream())
            .map(barrier -> Barrier.of(barrier, nowMillis))
            .sorted(Comparator.comparingLong(Barrier::time))
            .toList();
    boolean byPd = state.owner() == GcOwner.PD;
    boolean enabled = !byPd || lifeTime.isPositive();
    long wantedMillis =
        byPd ? nowMillis - lifeTime.toMillis() : Timestamps.physicalMillis(state.txnSafePoint());
    var holder =
        enabled && !barriers.isEmpty() && barriers.getFirst().time <= wantedMillis
            ? barriers.getFirst()
            : null;
    // The safe point follows two rounds behind, and a new leader starts with the first.
    long allowedMillis =
        (byPd ? lifeTime.multipliedBy(2).plus(ROUND_ALLOWANCE) : CLIENT_HOLD_MAX).toMillis();
    long lagMillis =
        Math.min(termAge.toMillis(), nowMillis - Timestamps.physicalMillis(state.gcSafePoint()));
    boolean stalled =
        (holder != null && nowMillis - holder.time > allowedMillis)
            || (byPd && enabled && lagMillis > allowedMillis);
    return new GcJson(
        state.scope().label(),
        state.owner().label(),
        byPd ? lifeTime.toMillis() : null,
        millisIfSet(state.gcSafePoint()),
        millisIfSet(state.txnSafePoint()),
        holder == null ? null : holder.name,
        stalled,
        barriers);
  }

  static @Nullable Long millisIfSet(long timestamp) {
    return timestamp == 0 ? null : Timestamps.physicalMillis(timestamp);
  }
}

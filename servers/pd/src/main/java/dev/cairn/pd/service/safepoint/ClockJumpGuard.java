package dev.cairn.pd.service.safepoint;

import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.pd.metadata.kv.MetaView;
import java.time.Duration;
import java.util.Collection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the retention of clients that run GC when the timestamps jump forward.
///
/// Such a client subtracts its retention from a timestamp, so after a jump it asks to delete recent
/// history. PD does not know the retention, but the age of the safe point is at least as long. For
/// that time, a barrier lets the safe point advance only as fast as time passes.
///
/// Not thread-safe: [GcStateManager] serializes access.
final class ClockJumpGuard {
  static final String BARRIER = "clock-jump";

  private static final Logger log = LoggerFactory.getLogger(ClockJumpGuard.class);
  private static final Duration JUMP_MIN = Duration.ofMinutes(1);

  /// A new leader cannot tell a jump from time without a leader, which is usually shorter.
  private static final Duration JUMP_MIN_BETWEEN_LEADERS = Duration.ofMinutes(10);

  /// The safe point of a client that has not run GC for long is older than any retention.
  private static final Duration HOLD_MAX = Duration.ofDays(30);

  private static final Duration MOVE_INTERVAL = Duration.ofMinutes(1);

  private final Clock clock;
  private Duration jumpMin = JUMP_MIN_BETWEEN_LEADERS;

  /// The timestamps' time minus monotonic time at the last check, in ms.
  private long offset;

  /// When the barriers last moved, in monotonic time.
  private long movedMillis;

  /// `clock` is the one that the timestamps follow.
  ClockJumpGuard(MetaView meta, Clock clock) {
    this.clock = clock;
    this.movedMillis = clock.monotonicMillis();
    this.offset = MetaNumberCodec.read(meta, MetaKeys.GC_TIME, clock.wallMillis()) - movedMillis;
  }

  /// Sets and moves the barriers. Call it before a safe point may advance.
  void check(Collection<SafePoints> scopes) {
    long now = clock.monotonicMillis();
    long current = clock.wallMillis() - now;
    if (now - movedMillis >= MOVE_INTERVAL.toMillis()) {
      scopes.forEach(points -> move(points.barriers(), now - movedMillis));
      movedMillis = now;
    }
    if (current - offset > jumpMin.toMillis()) {
      scopes.forEach(points -> hold(points, now + offset));
      movedMillis = now;
    }
    offset = current;
    jumpMin = JUMP_MIN;
  }

  private static void hold(SafePoints points, long millisBeforeJump) {
    var state = points.state();
    long ageMillis = millisBeforeJump - Timestamps.physicalMillis(state.txnSafePoint());
    if (state.owner() != GcOwner.CLIENT || state.txnSafePoint() == 0 || ageMillis <= 0) {
      return;
    }
    long seconds = Math.min(Math.ceilDiv(ageMillis, 1000), HOLD_MAX.toSeconds());
    points.barriers().put(BARRIER, state.txnSafePoint(), seconds);
    log.atWarn()
        .addKeyValue("scope", state.scope().label())
        .addKeyValue("seconds", seconds)
        .log(
            "timestamps jumped forward, or PD was down; the GC barrier clock-jump keeps the client's retention until it expires");
  }

  private static void move(GcBarrierStore barriers, long elapsedMillis) {
    for (var barrier : barriers.live()) {
      if (barrier.id().equals(BARRIER) && barrier.ttlSeconds() != GcBarrier.FOREVER) {
        // The remaining TTL is rounded down.
        barriers.put(
            BARRIER,
            barrier.timestamp() + Timestamps.ofMillis(elapsedMillis),
            barrier.ttlSeconds() + 1);
      }
    }
  }
}

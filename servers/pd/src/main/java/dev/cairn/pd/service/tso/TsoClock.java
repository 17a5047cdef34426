package dev.cairn.pd.service.tso;

import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The time that timestamps follow: the wall clock, except that it never goes back or stands still.
///
/// While the wall clock is behind, this clock advances with monotonic time, 5% slower, so that the
/// skew shrinks until the two agree again. Running slow is the safe direction: locks and leases
/// last slightly longer. Thread-safe.
public final class TsoClock implements Clock {
  /// A larger skew is logged and reported by the readiness check.
  public static final Duration SKEW_MAX = Duration.ofSeconds(5);

  private static final Logger log = LoggerFactory.getLogger(TsoClock.class);

  /// The skew shrinks by one part in this many of the elapsed time.
  private static final long SLOWDOWN_DIVISOR = 20;

  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Clock system;
  private long anchorMillis;
  private long anchorNanos;
  private boolean isSkewLogged;

  /// Starts at `startMillis`, or at the wall clock if that is later.
  TsoClock(Clock system, long startMillis) {
    this.system = system;
    long wall = system.wallMillis();
    this.anchorMillis =
        wall < Timestamps.PHYSICAL_LIMIT ? Math.max(wall, startMillis) : startMillis;
    this.anchorNanos = system.monotonicNanos();
  }

  @Override
  public long monotonicNanos() {
    return system.monotonicNanos();
  }

  @Override
  public synchronized long wallMillis() {
    return advance(system.wallMillis());
  }

  /// How far this clock is ahead of the wall clock; never negative.
  public synchronized Duration skew() {
    long wall = system.wallMillis();
    return Duration.ofMillis(advance(wall) - wall);
  }

  /// Continues from `millis` if that is later than the current time.
  synchronized void skipTo(long millis) {
    if (millis > wallMillis()) {
      anchorMillis = millis;
      anchorNanos = system.monotonicNanos();
    }
  }

  private long advance(long wall) {
    long nanos = system.monotonicNanos();
    long elapsed = nanos - anchorNanos;
    long continued = anchorMillis + (elapsed - elapsed / SLOWDOWN_DIVISOR) / NANOS_PER_MILLI;
    logSkew(continued - wall);
    if (wall <= continued) {
      return continued;
    }
    // A time that no timestamp can hold is not kept, so that correcting the clock ends the outage.
    if (wall < Timestamps.PHYSICAL_LIMIT) {
      logJump(wall - anchorMillis - elapsed / NANOS_PER_MILLI);
      anchorMillis = wall;
      anchorNanos = nanos;
    }
    return wall;
  }

  private void logSkew(long millis) {
    if (!isSkewLogged && millis > SKEW_MAX.toMillis()) {
      isSkewLogged = true;
      log.atWarn()
          .addKeyValue("skew_ms", millis)
          .log(
              "the wall clock is behind the timestamps; they advance with elapsed time until it"
                  + " has caught up. Check the clocks of all PD members");
    } else if (isSkewLogged && millis <= 0) {
      isSkewLogged = false;
      log.atInfo().log("the wall clock has caught up with the timestamps");
    }
  }

  private static void logJump(long millis) {
    if (millis > SKEW_MAX.toMillis()) {
      log.atWarn()
          .addKeyValue("jump_ms", millis)
          .log(
              "the wall clock jumped forward; timestamps follow it, so locks and leases may expire"
                  + " early. Check this machine's clock");
    }
  }
}

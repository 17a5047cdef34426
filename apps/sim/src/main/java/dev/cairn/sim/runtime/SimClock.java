package dev.cairn.sim.runtime;

import dev.cairn.base.env.Clock;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A machine's clocks. The monotonic clock may drift and jump forward, as after a VM suspension.
/// The wall clock may be set to any value.
final class SimClock {
  private final World world;
  private final Set<SimTimer> timers = new LinkedHashSet<>();
  private double rate = 1;
  private long anchorVirtual;
  private long anchorLocal;
  private long wallOffsetMillis;

  SimClock(World world, long startNanos, long wallMillis) {
    this.world = world;
    this.anchorLocal = startNanos;
    this.wallOffsetMillis = wallMillis;
  }

  long monotonicNanos() {
    return anchorLocal + (long) ((world.now() - anchorVirtual) * rate);
  }

  long wallMillis() {
    return wallOffsetMillis + (monotonicNanos() / 1_000_000);
  }

  /// Makes the clock run `rate` times as fast as virtual time.
  void drift(double rate) {
    anchor(0);
    this.rate = rate;
    rescheduleTimers();
  }

  /// Jumps both the monotonic and the wall clock forward.
  void jump(long nanos) {
    anchor(nanos);
    rescheduleTimers();
  }

  /// Shifts the wall clock forward, or back if negative.
  void shiftWall(long byMillis) {
    wallOffsetMillis += byMillis;
  }

  private void anchor(long leapNanos) {
    anchorLocal = monotonicNanos() + leapNanos;
    anchorVirtual = world.now();
  }

  private void rescheduleTimers() {
    List.copyOf(timers).forEach(SimTimer::clockChanged);
  }

  /// The virtual time until this clock reads `localNanos`.
  long virtualNanosUntil(long localNanos) {
    return Math.max(0, (long) Math.ceil((localNanos - monotonicNanos()) / rate));
  }

  void addTimer(SimTimer timer) {
    timers.add(timer);
  }

  void removeTimer(SimTimer timer) {
    timers.remove(timer);
  }

  /// Drops all timers, after their process has ended.
  void clearTimers() {
    timers.clear();
  }

  /// A process's view of the clocks; reading them throws once the process is dead.
  Clock viewFor(SimProcess process) {
    return new Clock() {
      @Override
      public long monotonicNanos() {
        process.checkAlive();
        return SimClock.this.monotonicNanos();
      }

      @Override
      public long wallMillis() {
        process.checkAlive();
        return SimClock.this.wallMillis();
      }
    };
  }
}

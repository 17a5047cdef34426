package dev.cairn.sim.fault;

import dev.cairn.sim.runtime.SimMachine;

/// Injects clock drift and clock jumps.
final class ClockFaults {
  private static final long HOUR_MILLIS = 3_600_000;

  private final FaultContext context;

  ClockFaults(FaultContext context) {
    this.context = context;
  }

  private SimMachine randomMachine() {
    return context.random().nextBoolean(0.25)
        ? context.randomPd().machine()
        : context.randomStore().machine();
  }

  /// Up to two percent, a hundred times the tolerance of a real clock.
  void drift() {
    var machine = randomMachine();
    double rate = 1 + context.random().between(-20, 20) / 1000.0;
    context.traceFault(machine.name(), FaultKind.DRIFT, " x" + rate);
    machine.drift(rate);
    context.scheduleHeal(machine.name(), FaultKind.DRIFT, () -> machine.drift(1));
  }

  void jumpMonotonicClock() {
    var machine = randomMachine();
    long nanos = context.random().logUniform(1_000_000, 10_000_000_000L);
    context.traceFault(machine.name(), FaultKind.LEAP, " " + nanos / 1_000_000 + " ms");
    machine.jumpClock(nanos);
  }

  void shiftWallClock() {
    var machine = randomMachine();
    long millis = context.random().between(-HOUR_MILLIS, HOUR_MILLIS);
    context.traceFault(machine.name(), FaultKind.WALL_CLOCK, " by " + millis + " ms");
    machine.shiftWallClock(millis);
  }
}

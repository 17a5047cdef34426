package dev.cairn.sim.fault;

import dev.cairn.sim.runtime.Machine;

/// Injects clock drift and clock jumps.
final class ClockFaults {
  private static final long HOUR_MILLIS = 3_600_000;

  private final Scene scene;

  ClockFaults(Scene scene) {
    this.scene = scene;
  }

  private Machine machine() {
    return scene.chance().is(0.25) ? scene.anyPd().machine() : scene.anyStore().machine();
  }

  /// Up to two percent, a hundred times the tolerance of a real clock.
  void drift() {
    var machine = machine();
    double rate = 1 + scene.chance().between(-20, 20) / 1000.0;
    scene.began(machine.name(), FaultKind.DRIFT, " x" + rate);
    machine.drift(rate);
    scene.later(machine.name(), FaultKind.DRIFT, () -> machine.drift(1));
  }

  void leap() {
    var machine = machine();
    long nanos = scene.chance().skewed(1_000_000, 10_000_000_000L);
    scene.began(machine.name(), FaultKind.LEAP, " " + nanos / 1_000_000 + " ms");
    machine.leap(nanos);
  }

  void setWall() {
    var machine = machine();
    long millis = scene.chance().between(-HOUR_MILLIS, HOUR_MILLIS);
    scene.began(machine.name(), FaultKind.WALL_CLOCK, " by " + millis + " ms");
    machine.setWall(millis);
  }
}

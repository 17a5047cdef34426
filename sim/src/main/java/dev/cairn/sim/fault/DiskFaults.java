package dev.cairn.sim.fault;

import dev.cairn.sim.runtime.DiskHealth;
import java.util.function.BooleanSupplier;

/// Injects disk faults: latency, hangs, failed or ignored syncs, full disks and bit flips.
final class DiskFaults {
  private final Scene scene;
  private final BooleanSupplier canLoseOne;
  private boolean flipped;

  /// @param canLoseOne whether the cluster can survive losing one store's data now
  DiskFaults(Scene scene, BooleanSupplier canLoseOne) {
    this.scene = scene;
    this.canLoseOne = canLoseOne;
  }

  void slow() {
    boolean pd = scene.chance().is(0.15);
    var machine = pd ? scene.anyPd().machine() : scene.anyStore().machine();
    var health = machine.disk().health();
    scene.began(machine.name(), FaultKind.SLOW_DISK, "");
    health.syncsTake(1_000_000, scene.chance().skewed(5_000_000, 2_000_000_000L));
    scene.later(machine.name(), FaultKind.SLOW_DISK, health::syncsTakeNormally);
  }

  void slowReads() {
    var machine = scene.anyStore().machine();
    var health = machine.disk().health();
    scene.began(machine.name(), FaultKind.SLOW_READ, "");
    health.readsTake(scene.chance().between(20_000_000, 400_000_000));
    scene.later(machine.name(), FaultKind.SLOW_READ, () -> health.readsTake(0));
  }

  void hang() {
    var machine = scene.anyStore().machine();
    var health = machine.disk().health();
    scene.began(machine.name(), FaultKind.HUNG_DISK, "");
    health.hang();
    scene.later(machine.name(), FaultKind.HUNG_DISK, health::unhang);
  }

  void fail() {
    var node = scene.anyStore();
    var health = node.machine().disk().health();
    scene.cluster().excuse(node);
    scene.began(node.machine().name(), FaultKind.FAILED_SYNC, "");
    health.syncsFail(scene.chance().is(0.5) ? 1 : 0.1);
    scene.later(node.machine().name(), FaultKind.FAILED_SYNC, () -> health.syncsFail(0));
  }

  void lie() {
    var machine = scene.anyStore().machine();
    var health = machine.disk().health();
    scene.began(machine.name(), FaultKind.LYING_DISK, "");
    health.syncsLie(0.5);
    scene.later(machine.name(), FaultKind.LYING_DISK, () -> health.syncsLie(0));
  }

  void fill() {
    var node = scene.anyStore();
    var disk = node.machine().disk();
    scene.cluster().excuse(node);
    scene.began(node.machine().name(), FaultKind.FULL_DISK, "");
    disk.health().capacity(disk.usedBytes() + scene.chance().between(0, 2 << 20));
    scene.later(
        node.machine().name(),
        FaultKind.FULL_DISK,
        () -> disk.health().capacity(DiskHealth.CAPACITY));
  }

  /// At most one bit is flipped per run.
  void flip() {
    if (flipped || !canLoseOne.getAsBoolean()) {
      return;
    }
    var node = scene.anyStore();
    var path = node.machine().disk().flipBit(file -> true);
    if (path != null) {
      flipped = true;
      scene.cluster().excuse(node);
      scene.began(node.machine().name(), FaultKind.BIT_FLIP, " in " + path);
    }
  }
}

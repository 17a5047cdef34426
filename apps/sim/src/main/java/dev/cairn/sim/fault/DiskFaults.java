package dev.cairn.sim.fault;

import dev.cairn.sim.runtime.SimDiskHealth;
import java.util.function.BooleanSupplier;

/// Injects disk faults: latency, hangs, failed or ignored syncs, full disks and bit flips.
final class DiskFaults {
  private final FaultContext context;
  private final BooleanSupplier canLoseOneStore;
  private boolean flipped;

  /// @param canLoseOneStore whether the cluster can survive losing one store's data now
  DiskFaults(FaultContext context, BooleanSupplier canLoseOneStore) {
    this.context = context;
    this.canLoseOneStore = canLoseOneStore;
  }

  void slowSyncs() {
    boolean pd = context.random().nextBoolean(0.15);
    var machine = pd ? context.randomPd().machine() : context.randomStore().machine();
    var health = machine.disk().health();
    context.traceFault(machine.name(), FaultKind.SLOW_DISK, "");
    health.setSyncLatency(1_000_000, context.random().logUniform(5_000_000, 2_000_000_000L));
    context.scheduleHeal(machine.name(), FaultKind.SLOW_DISK, health::resetSyncLatency);
  }

  void slowReads() {
    var machine = context.randomStore().machine();
    var health = machine.disk().health();
    context.traceFault(machine.name(), FaultKind.SLOW_READ, "");
    health.setReadLatency(context.random().between(20_000_000, 400_000_000));
    context.scheduleHeal(machine.name(), FaultKind.SLOW_READ, () -> health.setReadLatency(0));
  }

  void hangSyncs() {
    var machine = context.randomStore().machine();
    var health = machine.disk().health();
    context.traceFault(machine.name(), FaultKind.HUNG_DISK, "");
    health.hangSyncs();
    context.scheduleHeal(machine.name(), FaultKind.HUNG_DISK, health::unhang);
  }

  void failSyncs() {
    var node = context.randomStore();
    var health = node.machine().disk().health();
    context.cluster().expectDiskErrors(node);
    context.traceFault(node.machine().name(), FaultKind.FAILED_SYNC, "");
    health.setSyncFailureRate(context.random().nextBoolean(0.5) ? 1 : 0.1);
    context.scheduleHeal(
        node.machine().name(), FaultKind.FAILED_SYNC, () -> health.setSyncFailureRate(0));
  }

  void ignoreSyncs() {
    var machine = context.randomStore().machine();
    var health = machine.disk().health();
    context.traceFault(machine.name(), FaultKind.LYING_DISK, "");
    health.setSyncIgnoreRate(0.5);
    context.scheduleHeal(machine.name(), FaultKind.LYING_DISK, () -> health.setSyncIgnoreRate(0));
  }

  void fill() {
    var node = context.randomStore();
    var disk = node.machine().disk();
    context.cluster().expectDiskErrors(node);
    context.traceFault(node.machine().name(), FaultKind.FULL_DISK, "");
    disk.health().setCapacity(disk.usedBytes() + context.random().between(0, 2 << 20));
    context.scheduleHeal(
        node.machine().name(),
        FaultKind.FULL_DISK,
        () -> disk.health().setCapacity(SimDiskHealth.CAPACITY));
  }

  /// At most one bit is flipped per run.
  void flipBit() {
    if (flipped || !canLoseOneStore.getAsBoolean()) {
      return;
    }
    var node = context.randomStore();
    var path = node.machine().disk().flipBit(file -> true);
    if (path != null) {
      flipped = true;
      context.cluster().expectDiskErrors(node);
      context.traceFault(node.machine().name(), FaultKind.BIT_FLIP, " in " + path);
    }
  }
}

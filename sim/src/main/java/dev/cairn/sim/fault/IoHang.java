package dev.cairn.sim.fault;

/// Hangs one store's disk at a time, for longer than [HangLiveness] allows a failover to take.
final class IoHang {
  private static final long SECOND = 1_000_000_000L;

  /// Lets the previously hung store catch up and score as healthy again.
  private static final long PAUSE_NANOS = 6 * SECOND;

  private final Scene scene;
  private final ClusterFaults clusterFaults;
  private final boolean checksLiveness;
  private final long faultsEndNanos;
  private long nextNanos;

  IoHang(Scene scene, ClusterFaults clusterFaults, boolean checksLiveness, long faultsEndNanos) {
    this.scene = scene;
    this.clusterFaults = clusterFaults;
    this.checksLiveness = checksLiveness;
    this.faultsEndNanos = faultsEndNanos;
  }

  void begin() {
    long now = scene.cluster().world().now();
    var node = scene.anyStore();
    var store = node.store();
    if (now < nextNanos || store == null) {
      return;
    }
    long duration = scene.chance().between(12 * SECOND, 16 * SECOND);
    nextNanos = now + duration + PAUSE_NANOS;
    var disk = node.machine().disk().health();
    boolean reads = scene.chance().is(0.5);
    boolean syncs = !reads || scene.chance().is(0.5);
    if (reads) {
      disk.hangReads();
    }
    if (syncs) {
      disk.hang();
    }
    String name = node.machine().name();
    scene.began(name, FaultKind.IO_HANG, (syncs ? " syncs" : "") + (reads ? " reads" : ""));
    clusterFaults.changeMembersLedBy(store.id());
    if (checksLiveness) {
      new HangLiveness(scene.cluster(), store.id(), Math.min(faultsEndNanos, now + duration))
          .start();
    }
    scene.after(
        duration,
        () -> {
          disk.unhang();
          scene.ended(name, FaultKind.IO_HANG);
        });
  }
}

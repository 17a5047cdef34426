package dev.cairn.sim.fault;

/// Hangs one store's disk at a time, for longer than [HangLivenessChecker] allows a failover to
/// take.
final class IoHangFault {
  private static final long SECOND = 1_000_000_000L;

  /// Lets the previously hung store catch up and score as healthy again.
  private static final long PAUSE_NANOS = 6 * SECOND;

  private final FaultContext context;
  private final ClusterFaults clusterFaults;
  private final boolean checksLiveness;
  private final long faultsEndNanos;
  private long nextNanos;

  IoHangFault(
      FaultContext context,
      ClusterFaults clusterFaults,
      boolean checksLiveness,
      long faultsEndNanos) {
    this.context = context;
    this.clusterFaults = clusterFaults;
    this.checksLiveness = checksLiveness;
    this.faultsEndNanos = faultsEndNanos;
  }

  void inject() {
    long now = context.cluster().world().now();
    var node = context.randomStore();
    var store = node.store();
    if (now < nextNanos || store == null) {
      return;
    }
    long duration = context.random().between(12 * SECOND, 16 * SECOND);
    nextNanos = now + duration + PAUSE_NANOS;
    var disk = node.machine().disk().health();
    boolean reads = context.random().nextBoolean(0.5);
    boolean syncs = !reads || context.random().nextBoolean(0.5);
    if (reads) {
      disk.hangReads();
    }
    if (syncs) {
      disk.hangSyncs();
    }
    String name = node.machine().name();
    context.traceFault(name, FaultKind.IO_HANG, (syncs ? " syncs" : "") + (reads ? " reads" : ""));
    clusterFaults.changePeersLedBy(store.id());
    if (checksLiveness) {
      new HangLivenessChecker(
              context.cluster(), store.id(), Math.min(faultsEndNanos, now + duration))
          .start();
    }
    context.after(
        duration,
        () -> {
          disk.unhang();
          context.traceHeal(name, FaultKind.IO_HANG);
        });
  }
}

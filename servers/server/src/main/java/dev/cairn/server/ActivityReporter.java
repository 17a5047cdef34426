package dev.cairn.server;

import dev.cairn.base.env.SystemProcess;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.net.status.RequestFailures.Kind;
import dev.cairn.net.status.ShedLoadMonitor;
import dev.cairn.server.admission.Bottleneck;
import dev.cairn.server.grpc.GrpcMetrics;
import dev.cairn.server.trace.SlowRequests;
import java.util.HashMap;
import java.util.Map;
import kvproto.cairnpb.ContendedKey;
import kvproto.cairnpb.FailureTotal;
import kvproto.cairnpb.StoreActivity;

/// Builds the part of a store heartbeat that only the dashboard reads. Thread-safe.
final class ActivityReporter {
  private static final int FAILURES_PER_KIND_MAX = 12;

  private final ServerContext context;
  private final GrpcMetrics metrics;
  private final SlowRequests slow;
  private final ShedLoadMonitor shed;
  private final String disk;

  ActivityReporter(
      ServerContext context, GrpcMetrics metrics, SlowRequests slow, TxnScheduler transactions) {
    this.context = context;
    this.metrics = metrics;
    this.slow = slow;
    this.shed =
        new ShedLoadMonitor(
            context.metrics(), context.env().clock(), () -> shedTotals(context, transactions));
    var config = context.config();
    // A configured capacity is this store's alone.
    this.disk =
        config.raftstore().capacity().bytes() > 0
            ? ""
            : SystemProcess.fileSystemId(config.storage().dataDir());
  }

  StoreActivity report() {
    var version = ActivityReporter.class.getPackage().getImplementationVersion();
    var report =
        StoreActivity.newBuilder()
            .setVersion(version == null ? "(not packaged)" : version)
            .setDisk(disk)
            .setShed(shed.sample())
            .setCpuNanos(SystemProcess.cpuNanos())
            .setHeapBytes(SystemProcess.heapBytes());
    report
        .setErrors(addFailures(report, Kind.ERROR))
        .setRouting(addFailures(report, Kind.ROUTING))
        .setContention(addFailures(report, Kind.CONTENTION));
    slow.addTo(report);
    report.addAllContendedKeys(metrics.contendedKeys().top());
    if (context.settings().get().security().redactInfoLog()) {
      report.getContendedKeysBuilderList().forEach(ContendedKey.Builder::clearKey);
    }
    return report.build();
  }

  private static Map<String, Long> shedTotals(ServerContext context, TxnScheduler transactions) {
    var totals = new HashMap<String, Long>();
    for (var bottleneck : Bottleneck.values()) {
      totals.put(bottleneck.label(), context.shedLoad().total(bottleneck));
    }
    totals.merge(Bottleneck.LOCK.label(), transactions.shedLockWaits(), Long::sum);
    var store = context.gate().store();
    if (store != null) {
      totals.merge(Bottleneck.DISK.label(), store.writesRejectedForOwnDebt(), Long::sum);
      totals.merge(
          Bottleneck.REPLICATION.label(), store.writesRejectedForFollowerDebt(), Long::sum);
    }
    return totals;
  }

  /// Returns the total of the kind.
  private long addFailures(StoreActivity.Builder report, Kind kind) {
    var totals = metrics.failures().totals(kind);
    totals.stream().limit(FAILURES_PER_KIND_MAX).forEach(report::addFailures);
    return totals.stream().mapToLong(FailureTotal::getCount).sum();
  }
}

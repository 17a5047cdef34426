package dev.cairn.server;

import dev.cairn.base.env.SystemProcess;
import dev.cairn.net.status.RequestFailures.Kind;
import dev.cairn.server.grpc.GrpcMetrics;
import dev.cairn.server.trace.SlowRequests;
import kvproto.cairnpb.ContendedKey;
import kvproto.cairnpb.FailureTotal;
import kvproto.cairnpb.StoreActivity;

/// Builds the part of a store heartbeat that only the dashboard reads. Thread-safe.
final class ActivityReporter {
  private static final int FAILURES_PER_KIND_MAX = 12;

  private final ServerContext context;
  private final GrpcMetrics metrics;
  private final SlowRequests slow;
  private final String disk;

  ActivityReporter(ServerContext context, GrpcMetrics metrics, SlowRequests slow) {
    this.context = context;
    this.metrics = metrics;
    this.slow = slow;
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

  /// Returns the total of the kind.
  private long addFailures(StoreActivity.Builder report, Kind kind) {
    var totals = metrics.failures().totals(kind);
    totals.stream().limit(FAILURES_PER_KIND_MAX).forEach(report::addFailures);
    return totals.stream().mapToLong(FailureTotal::getCount).sum();
  }
}

package dev.cairn.server;

import dev.cairn.backup.log.FlushResult;
import dev.cairn.backup.log.LogBackupWorker;
import dev.cairn.backup.log.RangeDeletionGuard;
import dev.cairn.backup.storage.Storages;
import dev.cairn.net.channel.Deadline;
import dev.cairn.net.placement.PdClient;
import dev.cairn.server.grpc.LogBackupService;
import dev.cairn.server.pd.PdLogTaskGateway;
import dev.cairn.store.Store;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a store's log backup worker, and connects it to its gRPC service and to the metrics.
final class LogBackupComponent implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LogBackupComponent.class);

  private final LogBackupWorker worker;
  private final LogBackupService service;

  LogBackupComponent(
      ServerContext context,
      Store store,
      TransactionComponent txn,
      PdClient pd,
      LogBackupService service,
      RangeDeletionGuard deletionGuard) {
    this.service = service;
    this.worker =
        new LogBackupWorker(
            new LogBackupWorker.Dependencies(
                store,
                txn.locks(),
                context.config().storage().rawFormat(),
                new PdLogTaskGateway(pd, service.token()),
                storage -> Storages.open(storage, context.env()),
                context.env(),
                () -> context.settings().get().logBackup().limits(context.memory()),
                context.onFatal()));
    service.attach(worker);
    deletionGuard.attach(worker);
    register(context.metrics());
    worker.start();
  }

  private void register(PrometheusRegistry registry) {
    var stats = worker.stats();
    counter(registry, "flushes", "Successful log backup flushes", stats::flushes);
    counter(registry, "failures", "Failed log backup flushes and initial scans", stats::failures);
    counter(
        registry, "flushed_bytes", "Bytes of log backup data files written", stats::flushedBytes);
    counter(registry, "initial_scans", "Finished initial scans of Regions", stats::scans);
    counter(registry, "force_flushes", "Force flush requests received", stats::forceFlushes);
    gauge(
        registry,
        "buffered_bytes",
        "Memory used by changes that are not flushed yet",
        stats::bufferedBytes);
    gauge(registry, "force_flush_waiters", "Force flush requests that are waiting", stats::waiters);
  }

  private static void counter(
      PrometheusRegistry registry, String name, String help, LongSupplier value) {
    CounterWithCallback.builder()
        .name("cairn_log_backup_" + name + "_total")
        .help(help)
        .callback(counter -> counter.call((double) value.getAsLong()))
        .register(registry);
  }

  private static void gauge(
      PrometheusRegistry registry, String name, String help, LongSupplier value) {
    GaugeWithCallback.builder()
        .name("cairn_log_backup_" + name)
        .help(help)
        .callback(gauge -> gauge.call((double) value.getAsLong()))
        .register(registry);
  }

  /// Flushes if a task is running, until `deadline` at most. Returns false on failure.
  boolean flushBeforeShutdown(Deadline deadline) {
    if (!worker.isRunning()) {
      return true;
    }
    var results =
        worker
            .forceFlushWaiting()
            .completeOnTimeout(
                List.of(new FlushResult("", false, "log-backup.force-flush-timeout has passed")),
                deadline.remaining().toMillis(),
                TimeUnit.MILLISECONDS)
            .join();
    for (var result : results) {
      if (!result.success()) {
        log.atWarn()
            .addKeyValue("reason", result.error())
            .log(
                "log backup flush before shutdown failed; the next leaders scan the regions again");
      }
    }
    return results.stream().allMatch(FlushResult::success);
  }

  void endSubscriptions() {
    service.endSubscriptions();
  }

  @Override
  public void close() {
    worker.close();
  }
}

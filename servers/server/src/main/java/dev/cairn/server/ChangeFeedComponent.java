package dev.cairn.server;

import dev.cairn.cdc.FeedStats;
import dev.cairn.cdc.FeedWorker;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.placement.BreakClient;
import dev.cairn.net.placement.FeedTotals;
import dev.cairn.net.placement.PdClient;
import dev.cairn.server.grpc.ChangeDataService;
import dev.cairn.store.Store;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Runs a store's change feed worker, and connects it to its gRPC service, the metrics and PD.
final class ChangeFeedComponent implements AutoCloseable {
  private final ServerContext context;
  private final ChangeDataService service;
  private volatile @Nullable FeedWorker worker;

  ChangeFeedComponent(ServerContext context, @Nullable AccessControl access) {
    this.context = context;
    this.service = new ChangeDataService(access, context.config().storage().rawFormat());
    gauge("streams", "Open change feed streams", FeedStats::streams);
    gauge("subscriptions", "Subscriptions of change feeds to Regions", FeedStats::subscriptions);
    gauge("scans", "Incremental scans that are running or waiting", FeedStats::scans);
    gauge(
        "buffered_bytes",
        "Memory used by the locks, writes and messages of change feeds",
        FeedStats::bufferedBytes);
    gauge(
        "lag_seconds",
        "Age of the oldest resolved ts of a subscription",
        stats -> stats.lagMillis() / 1e3);
    counter("rows", "Rows passed to change feed streams", FeedStats::rows);
    counter(
        "congestions",
        "Subscriptions ended for lack of memory or because the client did not read",
        FeedStats::congestions);
  }

  ChangeDataService service() {
    return service;
  }

  void start(
      Store store, long clusterId, TransactionComponent txn, GrpcComponent grpc, PdClient pd) {
    var config = context.config();
    var started =
        new FeedWorker(
            new FeedWorker.Dependencies(
                store,
                clusterId,
                txn.locks(),
                txn.maxTsLimit(),
                new BreakClient(pd),
                config.storage().rawFormat(),
                config.extension().changeFeed().limits(context.memory()),
                context.unwatchedEnv(),
                context.onFatal()));
    worker = started;
    service.attach(started, grpc.server());
  }

  FeedTotals totals() {
    var stats = stats();
    return new FeedTotals(stats.streams(), stats.subscriptions(), stats.scans(), stats.lagMillis());
  }

  private FeedStats stats() {
    var started = worker;
    return started == null ? FeedStats.NONE : started.stats();
  }

  private void gauge(String name, String help, ToDoubleFunction<FeedStats> value) {
    GaugeWithCallback.builder()
        .name("cairn_cdc_" + name)
        .help(help)
        .callback(gauge -> gauge.call(value.applyAsDouble(stats())))
        .register(context.metrics());
  }

  private void counter(String name, String help, ToDoubleFunction<FeedStats> value) {
    CounterWithCallback.builder()
        .name("cairn_cdc_" + name + "_total")
        .help(help)
        .callback(counter -> counter.call(value.applyAsDouble(stats())))
        .register(context.metrics());
  }

  @Override
  public void close() {
    var started = worker;
    if (started != null) {
      started.close();
    }
  }
}

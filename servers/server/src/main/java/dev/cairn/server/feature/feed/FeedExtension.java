package dev.cairn.server.feature.feed;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.cdc.FeedEnd;
import dev.cairn.cdc.FeedStats;
import dev.cairn.cdc.FeedWorker;
import dev.cairn.net.access.Permission;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.rpc.placement.FeedTotals;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.RunningStore;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.handler.WrittenKeys;
import io.grpc.BindableService;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.util.List;
import java.util.function.ToDoubleFunction;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;

/// Runs a store's change feed worker, and connects it to its gRPC service, the metrics and PD.
public final class FeedExtension implements StoreExtension {
  private final StoreContext context;
  private final WriteGuard guard;
  private final ChangeDataService service;
  private volatile @Nullable FeedWorker worker;

  public FeedExtension(StoreContext context, RequestPaths paths) {
    this.context = context;
    this.guard = paths.guard();
    this.service = new ChangeDataService(context.access(), context.format());
    gauge("streams", "Open change feed streams", FeedStats::streams);
    gauge("subscriptions", "Subscriptions of change feeds to Regions", FeedStats::subscriptions);
    gauge("scans", "Incremental scans that are running or waiting", FeedStats::scans);
    gauge(
        "buffered_bytes",
        "Memory used by the writes and messages of change feeds",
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

  @Override
  public List<BindableService> services() {
    return List.of(service);
  }

  /// [FeedAuthorizer] checks each subscription.
  @Override
  public PermissionTable addPermissions(PermissionTable table) {
    return table.with(Permission.READ, "cdcpb.ChangeData/", "EventFeed", "EventFeedV2");
  }

  @Override
  public void start(RunningStore running) {
    var started =
        new FeedWorker(
            new FeedWorker.Dependencies(
                running.store(),
                context.clusterId(),
                context.txn().memoryLocks(),
                context.txn().maxTsLimit(),
                new BreakClient(running.pd()),
                this::findEnd,
                context.format(),
                context.rawRules().clock(),
                context.settings().get(FeedSettings.class).limits(context.memory()),
                context.unwatchedEnv(),
                context.onFatal()));
    context.teardown().push("change feeds", started::close);
    worker = started;
    service.attach(started, running.port());
  }

  @Override
  public void addToHeartbeat(StoreStats.Builder heartbeat) {
    var stats = stats();
    new FeedTotals(stats.streams(), stats.subscriptions(), stats.scans(), stats.lagMillis())
        .addTo(heartbeat);
  }

  private @Nullable FeedEnd findEnd(KeyRange range) {
    var cutOver =
        guard.findCutOver(keyspace ->
            WrittenKeys.between(
                    ByteString.copyFrom(range.start().bytes()),
                    ByteString.copyFrom(range.end().bytes()))
                .touches(keyspace));
    return cutOver == null ? null : new FeedEnd(cutOver.lastTs(), cutOver.reason());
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
}

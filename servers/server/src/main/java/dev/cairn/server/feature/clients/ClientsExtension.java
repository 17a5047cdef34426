package dev.cairn.server.feature.clients;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Periodic;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.access.BlockFile;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.extension.RequestPaths;
import dev.cairn.server.extension.RunningStore;
import dev.cairn.server.extension.StoreContext;
import dev.cairn.server.extension.StoreExtension;
import dev.cairn.server.grpc.CallerNames;
import dev.cairn.server.handler.ClientObserver;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.security.SecuritySettings;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kvproto.cairnpb.ClientReport;
import kvproto.cairnpb.DeadlockRecord;
import kvproto.cairnpb.HeldLock;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;

/// Reports the store's busiest clients and oldest locks to PD, and refuses blocked clients and
/// keyspaces that are not enabled.
public final class ClientsExtension implements StoreExtension, ClientObserver {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final double MILLIS_PER_SECOND = 1e3;

  private final StoreContext context;
  private final Settings settings;
  private final ClientLoads loads;
  private final HeldLocks locks;
  private final AbortedTransactions aborted = new AbortedTransactions();
  private final BlockFollower blocks;
  private final BlockInterceptor interceptor;
  private final StoreClientsService service;
  private volatile ClientReport report = ClientReport.getDefaultInstance();

  public ClientsExtension(StoreContext context) {
    this.context = context;
    this.settings = context.settings();
    this.loads = new ClientLoads(context.env().clock());
    this.locks = new HeldLocks(context.env().clock());
    this.interceptor =
        new BlockInterceptor(this::blocks, context.format() == RawFormat.V2, this::regionStart);
    var file = BlockFile.in(context.env().disk(), context.dataDir());
    this.blocks = new BlockFollower(file, interceptor::checkStreams);
    this.service = new StoreClientsService(context, aborted, blocks, this::isActive);
    GaugeWithCallback.builder()
        .name("cairn_lock_blocking_seconds")
        .help("The longest time for which a transaction's lock has been blocking others")
        .callback(gauge -> gauge.call(longestBlockingMillis() / MILLIS_PER_SECOND))
        .register(context.metrics());
  }

  private Blocks blocks() {
    return blocks.current();
  }

  private ByteString regionStart(long region) {
    return Optional.ofNullable(context.gate().store())
        .flatMap(store -> store.leaderRegion(region))
        .map(view -> ByteString.copyFrom(view.region().range().start().bytes()))
        .orElse(ByteString.EMPTY);
  }

  private long longestBlockingMillis() {
    return report.getLocksList().stream().mapToLong(HeldLock::getBlockingMs).max().orElse(0);
  }

  private boolean isActive(String client) {
    var latest = report;
    return latest.getLoadList().stream().anyMatch(load -> load.getClient().equals(client))
        || latest.getLocksList().stream().anyMatch(lock -> lock.getClient().equals(client));
  }

  @Override
  public RequestPaths intercept(RequestPaths paths) {
    return paths.withObserver(this);
  }

  @Override
  public List<BindableService> services() {
    return List.of(service);
  }

  @Override
  public List<ServerInterceptor> interceptors() {
    return List.of(interceptor);
  }

  /// Blocks until the first call to PD has ended.
  @Override
  public void start(RunningStore running) {
    // The loop reads locks from the disk, and saves the blocks.
    var loop =
        context
            .unwatchedEnv()
            .loops()
            .open("store-" + running.store().id() + "-clients", context.onFatal());
    context.teardown().push("client reports", loop::close);
    var parts =
        new StoreClientsService.Started(
            new LeaderLocks(running.store(), context.txn().transactions().pessimisticLocks()),
            running.pd(),
            loop);
    service.attach(parts);
    Periodic.runLater(loop, INTERVAL, () -> updateReport(parts));
    var _ = PdClient.await(Periodic.poll(loop, INTERVAL, () -> blocks.refresh(running.pd(), loop)));
  }

  private void updateReport(StoreClientsService.Started parts) {
    report =
        ClientReport.newBuilder()
            .addAllLoad(loads.endPeriod())
            .addAllLocks(locks.check(parts.locks()::isLocked))
            .addAllDeadlocks(locks.deadlocks())
            .build();
  }

  @Override
  public void addToHeartbeat(StoreStats.Builder stats) {
    var sent = report.toBuilder();
    if (settings.get(SecuritySettings.class).redactInfoLog()) {
      sent.getLocksBuilderList().forEach(HeldLock.Builder::clearKey);
      sent.getDeadlocksBuilderList().forEach(DeadlockRecord.Builder::clearKey);
    }
    stats.getCairnActivityBuilder().setClients(sent);
  }

  @Override
  public @Nullable String refusal(String client, Rpc<?, ?, ?> rpc, Message request) {
    var current = blocks();
    if (current.isEmpty() || Blocks.passes(rpc, request)) {
      return null;
    }
    var reason = current.ofClient(client);
    if (reason == null
        && context.format() == RawFormat.V2
        && !current.keyspaces().isEmpty()
        && !CallerNames.ignoresKeyspaceStates()) {
      reason = current.ofKeys(rpc, request);
    }
    return reason == null ? null : "the request had no effect, because " + reason;
  }

  @Override
  @SuppressWarnings("unchecked") // the result has the type of `response`
  public <R extends Message> R explain(Message request, R response) {
    return (R) aborted.explain(request, response);
  }

  @Override
  public void onResponse(String client, Message request, Message response, boolean isRejected) {
    loads.record(client, request, response, isRejected);
    locks.onResponse(client, request, response);
  }
}

package dev.cairn.client.internal;

import com.google.common.util.concurrent.ListenableFuture;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.internal.transport.HedgingSender;
import dev.cairn.client.internal.transport.StoreDirectory;
import dev.cairn.client.internal.transport.StoreTransport;
import dev.cairn.client.internal.transport.TransportContext;
import dev.cairn.client.routing.CallLimiter;
import dev.cairn.client.routing.Router;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdClientConfig;
import dev.cairn.rpc.tls.Tls;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The connections to one cluster's PD and stores, and the routing layer over them. Thread-safe;
/// connects on first use.

public final class ClusterConnection implements AutoCloseable {
  private static final Duration TLS_RELOAD_INTERVAL = Duration.ofSeconds(5);

  private final ConnectionConfig config;
  private final EventLoops eventLoops;
  private final boolean ownsLoops;
  private final ChannelPool channels;
  private final StoreRpcClient calls;
  private final PdClient pd;
  private final ClientTimers timers;
  private final PdCalls pdCalls;
  private final StoreDirectory stores;
  private final Router router;
  private final RegionLoader loader;
  private final LeaderRoutes regions;
  private final StoreTransport transport;
  private final HedgingSender sender;
  private final Runnable removeDrainListener;
  private final @Nullable Future<?> tlsReloads;

  private ClusterConnection(
      ConnectionConfig config, Duration pdTimeout, EventLoops eventLoops, boolean ownsLoops) {
    Env env = SystemEnv.create();
    this.config = config;
    this.eventLoops = eventLoops;
    this.ownsLoops = ownsLoops;
    this.channels =
        new ChannelPool(
            eventLoops,
            env.loops(),
            ChannelPool.Config.DEFAULT.with(config.tls()),
            null,
            config.interceptors());
    this.pd =
        PdClient.openOn(
            eventLoops,
            env,
            channels,
            PdClientConfig.of(config.endpoints()).withCallTimeout(pdTimeout));
    this.timers = new ClientTimers(eventLoops);
    this.calls = new StoreRpcClient(channels, timers);
    this.pdCalls = new PdCalls(pd, timers);
    this.stores = new StoreDirectory(pd, env.clock(), config.breaker(), config.metrics());
    var limiter =
        new CallLimiter(CallLimiter.POLICY, env.clock(), timers::schedule, config.metrics());
    this.router =
        new Router(env.clock(), env.random(), config.requests(), stores, config.metrics(), limiter);
    this.loader = new RegionLoader(pd, pdCalls, router);
    this.regions = new LeaderRoutes(router, loader, stores, config.timeout());
    this.transport = openTransport();
    this.sender = new HedgingSender(transport, router, timers::after);
    this.removeDrainListener =
        config.tls().connections().addDrainListener(transport::leaveDrainedConnections);
    this.tlsReloads = config.tls().isOn() ? scheduleReloads(config.tls(), eventLoops, env) : null;
  }

  /// Reads the files on another thread, since an event loop must not wait for a disk.
  private static Future<?> scheduleReloads(Tls tls, EventLoops eventLoops, Env env) {
    var isReading = new AtomicBoolean();
    Runnable reload =
        () -> {
          try {
            tls.refresh();
          } finally {
            isReading.set(false);
          }
        };
    Runnable start =
        () -> {
          if (isReading.compareAndSet(false, true)) {
            env.loops().spawnOnPlatformThread("cairn-tls-reload", reload);
          }
        };
    long millis = TLS_RELOAD_INTERVAL.toMillis();
    return eventLoops.group().scheduleWithFixedDelay(start, millis, millis, TimeUnit.MILLISECONDS);
  }

  /// Connects to the PD members at `endpoints`. Calls to PD are retried for at most `timeout`.
  public static ClusterConnection connect(
      List<String> endpoints, Duration timeout, int eventLoopThreads) {
    return connect(endpoints, timeout, eventLoopThreads, Tls.NONE);
  }

  /// Connects with TLS.
  public static ClusterConnection connect(
      List<String> endpoints, Duration timeout, int eventLoopThreads, Tls tls) {
    return connect(
        ConnectionConfig.forTools(endpoints, timeout, tls),
        timeout,
        EventLoops.open("tool", eventLoopThreads));
  }

  /// Connects for a tool that copies a cluster, including the keyspaces that are not enabled.
  public static ClusterConnection connectForCopy(
      List<String> endpoints, Duration timeout, Tls tls) {
    return connect(
        ConnectionConfig.forTools(endpoints, timeout, tls).inAnyKeyspaceState(),
        timeout,
        EventLoops.open("tool", 1));
  }

  /// Connects on the caller's event loops, which [#close] leaves open.
  public static ClusterConnection connect(
      List<String> endpoints, Duration timeout, EventLoops eventLoops, Tls tls) {
    return new ClusterConnection(
        ConnectionConfig.forTools(endpoints, timeout, tls), timeout, eventLoops, false);
  }

  /// Connects on `eventLoops` and takes them over, also if it fails.
  ///
  /// @param pdTimeout the longest time for which a caller waits for PD
  public static ClusterConnection connect(
      ConnectionConfig config, Duration pdTimeout, EventLoops eventLoops) {
    ClusterConnection connection = null;
    try {
      connection = new ClusterConnection(config, pdTimeout, eventLoops, true);
      return connection;
    } finally {
      if (connection == null) {
        eventLoops.close();
      }
    }
  }

  /// The PD client.
  public PdClient pd() {
    return pd;
  }

  /// Blocks for a call to PD. Throws `UnavailableException` after `timeout`.
  public <T> T awaitPd(CompletableFuture<T> call, Duration timeout) {
    return pdCalls.await(call, timeout);
  }

  /// The default timeout of a call.
  public Duration timeout() {
    return config.timeout();
  }

  /// The Region cache and the retry rules.
  public Router router() {
    return router;
  }

  /// Fills the Region cache from PD.
  public RegionLoader loader() {
    return loader;
  }

  /// The addresses and circuit breakers of the stores.
  public StoreDirectory stores() {
    return stores;
  }

  /// Sends requests to stores by id.
  public StoreTransport transport() {
    return transport;
  }

  /// Like [#transport], and also hedges replica reads.
  public HedgingSender sender() {
    return sender;
  }

  /// Opens a further transport, with its own connections. The caller closes it.
  public StoreTransport openTransport() {
    return new StoreTransport(
        stores,
        new TransportContext(
            eventLoops, channels, router.clock(), config.failureTimeoutMin(), config.metrics()),
        router.leaderSearch());
  }

  /// Timers that end when the connection closes.
  public ClientTimers timers() {
    return timers;
  }

  /// The leaders of Regions with their addresses.
  public LeaderRoutes regions() {
    return regions;
  }

  /// The gRPC channels for [#call] and other direct RPCs.
  public ChannelPool channels() {
    return channels;
  }

  /// Sends a unary request to `address`. The call fails with `CANCELLED` after `timeout`.
  public <Q, R> ListenableFuture<R> call(
      String address, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    return calls.call(address, method, request, timeout);
  }

  /// The event loops that run the connections.
  public EventLoops eventLoops() {
    return eventLoops;
  }

  @Override
  public void close() {
    if (tlsReloads != null) {
      tlsReloads.cancel(false);
    }
    removeDrainListener.run();
    timers.close();
    transport.close();
    stores.close();
    pd.close();
    channels.close();
    if (ownsLoops) {
      eventLoops.close();
    }
  }
}

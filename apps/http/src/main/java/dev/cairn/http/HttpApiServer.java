package dev.cairn.http;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.ApiException;
import dev.cairn.http.wire.HttpConnection;
import dev.cairn.net.access.PlaintextCheck;
import dev.cairn.net.http.HttpPort;
import dev.cairn.net.ready.StoreReachability;
import dev.cairn.net.revocation.RevocationExchange;
import dev.cairn.net.revocation.Revocations;
import dev.cairn.net.status.RuntimeMetrics;
import dev.cairn.net.status.StatusAddress;
import dev.cairn.net.status.StatusReply;
import dev.cairn.net.status.StatusRoute;
import dev.cairn.net.status.StatusRoutes;
import dev.cairn.net.status.StatusServer;
import dev.cairn.net.status.TlsRoute;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.AccessTokens;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdClientConfig;
import dev.cairn.rpc.tls.Tls;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server of the HTTP API. Netty decodes HTTP, and each connection has a virtual thread that
/// runs its requests on the blocking client.
public final class HttpApiServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HttpApiServer.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
  private static final int CONNECTIONS_MAX = 4_096;
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

  private final Env env = SystemEnv.create();
  private final HttpApiConfig config;
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();

  /// What [#close] runs, the latest first.
  private final Deque<Runnable> teardown = new ConcurrentLinkedDeque<>();

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private boolean hasStatusPort;

  /// Throws [ApiException] with the reason why the server is not ready.
  private volatile Runnable readyCheck = notReady("the HTTP server is starting");

  public HttpApiServer(HttpApiConfig config) {
    this.config = config;
  }

  /// Opens a port for probes and metrics. [#start] then waits for the cluster instead of failing,
  /// and `/ready` says why.
  public void serveStatus(HostPort address) {
    RuntimeMetrics.register(registry);
    GaugeWithCallback.builder()
        .name("cairn_ready")
        .help("1 if /ready returns 200 for this level, otherwise 0")
        .labelNames("level")
        .callback(gauge -> gauge.call(readiness().status() == 200 ? 1 : 0, "full"))
        .register(registry);
    var routes =
        List.of(
            new StatusRoute("/ready", _ -> readiness()),
            StatusRoutes.live(List::of),
            StatusRoutes.metrics(registry),
            TlsRoute.of("", config.tls()));
    var status =
        StatusServer.start(
            new StatusAddress(address.host(), address.port(), "--status-addr"),
            config.authenticates() ? config.tls() : Tls.NONE,
            routes,
            env.loops());
    teardown.push(status::close);
    hasStatusPort = true;
  }

  private StatusReply readiness() {
    try {
      readyCheck.run();
      return StatusReply.text(200, "ok\n");
    } catch (ApiException e) {
      return StatusReply.text(e.error().status(), e.getMessage() + "\n");
    }
  }

  private static Runnable notReady(String reason) {
    return () -> {
      throw ApiError.UNAVAILABLE.because(reason);
    };
  }

  private InetSocketAddress listenAddress() {
    var address = new InetSocketAddress(config.listen().host(), config.listen().port());
    if (address.isUnresolved()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "cannot resolve the host of " + config.listen());
    }
    if (!config.authenticates()) {
      requireLoopback(config.listen());
    }
    return address;
  }

  /// Checks the address of a server that does not authenticate. Throws [CairnException].
  public static void requireLoopback(HostPort listen) {
    if (!PlaintextCheck.isLoopback(listen.host())) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "without authentication the HTTP API listens only on loopback, not on "
              + listen
              + "; authentication needs a cluster with roles, and --ca-path, --cert-path and --key-path");
    }
  }

  /// Returns the URL once it serves. Throws [CairnException]; close the server then too.
  public String start() {
    var address = listenAddress();
    var eventLoops =
        EventLoops.open(
            "http-io", Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8));
    teardown.push(eventLoops::close);
    var channels =
        new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(config.tls()));
    teardown.push(channels::close);
    var pd =
        PdClient.openOn(
            eventLoops,
            env,
            channels,
            PdClientConfig.of(config.pd()).withCallTimeout(config.clusterTimeout()));
    teardown.push(pd::close);
    var clients = new CallerClients(config, pd);
    teardown.push(clients::close);

    var timer = env.loops().open("http-refresh", fatal::complete);
    teardown.push(timer::close);
    Periodic.runLater(timer, REFRESH_INTERVAL, config.tls()::refresh);
    Periodic.runLater(timer, REFRESH_INTERVAL, clients::refreshKeyspaces);
    awaitCluster(() -> PdClient.await(pd.members()));
    if (config.authenticates()) {
      awaitCluster(clients::checkThatStoresApplyCallersRights);
      var revocations =
          new RevocationExchange(
              Revocations.inMemory(config.tls()),
              config.tls(),
              pd::memberAddresses,
              env.loops(),
              fatal::complete);
      teardown.push(revocations::close);
      awaitCluster(revocations::catchUpOrThrow);
    }
    var authenticator =
        new Authenticator(config.authenticates(), new AccessTokens(pd), env.clock());
    int port =
        listen(
            address,
            eventLoops,
            new RequestDispatcher(
                authenticator,
                clients,
                config.keyspace(),
                () -> readyCheck.run(),
                new HttpMetrics(registry)));
    var stores = new StoreReachability(pd, channels, config.clusterTimeout());
    readyCheck = () -> checkReady(pd, stores);
    return (config.authenticates() ? "https://" : "http://")
        + new HostPort(config.listen().host(), port);
  }

  private void awaitCluster(Runnable step) {
    var logged = "";
    while (true) {
      try {
        step.run();
        return;
      } catch (CairnException e) {
        // The teardown is empty once the server has been closed.
        if (!hasStatusPort || teardown.isEmpty()) {
          throw e;
        }
        var reason = String.valueOf(e.getMessage());
        readyCheck = notReady(reason);
        if (!reason.equals(logged)) {
          log.atWarn()
              .addKeyValue("reason", reason)
              .log("the HTTP server is waiting for the cluster");
        }
        logged = reason;
        Uninterruptibles.sleepUninterruptibly(RETRY_INTERVAL);
      }
    }
  }

  private static void checkReady(PdClient pd, StoreReachability stores) {
    try {
      var _ = PdClient.await(pd.timestamp());
      if (!stores.reachesAny()) {
        throw ApiError.UNAVAILABLE.because("the HTTP server cannot connect to any store");
      }
    } catch (CairnException e) {
      throw new ApiException(
          ApiError.UNAVAILABLE,
          "the HTTP server gets no timestamp or no list of stores from PD",
          e);
    }
  }

  private int listen(
      InetSocketAddress address, EventLoops eventLoops, RequestDispatcher dispatcher) {
    var port =
        new HttpPort(
            "the HTTP API",
            address,
            eventLoops,
            CONNECTIONS_MAX,
            (channel, onRequest) -> {
              if (config.authenticates()) {
                config.tls().secureHttpPort(channel);
              }
              var connection = new HttpConnection(channel, env.clock(), config.requestTimeout());
              env.loops().spawn("http", () -> dispatcher.serve(connection, onRequest));
            },
            "the HTTP API cannot listen on " + config.listen());
    teardown.push(port::close);
    teardown.push(() -> dispatcher.stop(config.clusterTimeout()));
    teardown.push(port::stopListening);
    return port.number();
  }

  /// Completes with a failure after which the server must stop.
  public CompletableFuture<Throwable> fatal() {
    return fatal;
  }

  /// Waits for running requests for at most the cluster timeout, and ends the watches.
  @Override
  public void close() {
    readyCheck = notReady("the HTTP server is stopping");
    for (var step = teardown.poll(); step != null; step = teardown.poll()) {
      step.run();
    }
  }
}

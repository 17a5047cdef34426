package dev.cairn.http;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.http.wire.ApiError;
import dev.cairn.http.wire.ApiException;
import dev.cairn.http.wire.HttpConnection;
import dev.cairn.net.channel.ChannelPool;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.limit.ConnectionLimit;
import dev.cairn.net.limit.LimitedPort;
import dev.cairn.net.placement.AccessTokens;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.placement.PdClientConfig;
import dev.cairn.net.revocation.RevocationExchange;
import dev.cairn.net.revocation.Revocations;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;

/// The server of the HTTP API. Netty decodes HTTP, and each connection has a virtual thread that
/// runs its requests on the blocking client.
public final class HttpApiServer implements AutoCloseable {
  private static final int CONNECTIONS_MAX = 4_096;
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

  private final Env env = SystemEnv.create();
  private final HttpApiConfig config;
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();

  /// What [#close] runs, the latest first.
  private final Deque<Runnable> teardown = new ConcurrentLinkedDeque<>();

  public HttpApiServer(HttpApiConfig config) {
    this.config = config;
  }

  /// Returns the URL once it serves. Throws [CairnException]; close the server then too.
  public String start() {
    var address = new InetSocketAddress(config.listen().host(), config.listen().port());
    if (address.isUnresolved()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "cannot resolve the host of " + config.listen());
    }
    if (!config.authenticates() && !address.getAddress().isLoopbackAddress()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "without authentication the HTTP API listens only on loopback, not on "
              + config.listen()
              + "; authentication needs a cluster with roles, and --ca-path, --cert-path and --key-path");
    }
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
    var clients = new CallerClients(config);
    teardown.push(clients::close);
    var _ = PdClient.await(pd.members());
    var timer = env.loops().open("http-refresh", fatal::complete);
    teardown.push(timer::close);
    repeat(timer, config.tls()::refresh);
    repeat(timer, () -> clients.refreshKeyspaces(pd));
    if (config.authenticates()) {
      clients.checkThatStoresApplyCallersRights();
      var revocations =
          new RevocationExchange(
              Revocations.inMemory(config.tls()),
              config.tls(),
              pd::memberAddresses,
              env.loops(),
              fatal::complete);
      teardown.push(revocations::close);
      revocations.catchUpOrThrow();
    }
    var authenticator =
        new Authenticator(config.authenticates(), new AccessTokens(pd), env.clock());
    int port =
        listen(
            address,
            eventLoops,
            new RequestDispatcher(authenticator, clients, config.keyspace(), () -> checkReady(pd)));
    return (config.authenticates() ? "https://" : "http://")
        + new HostPort(config.listen().host(), port);
  }

  private static void repeat(Loop timer, Runnable task) {
    timer.schedule(
        REFRESH_INTERVAL,
        () -> {
          task.run();
          repeat(timer, task);
        });
  }

  private static void checkReady(PdClient pd) {
    try {
      var _ = PdClient.await(pd.timestamp());
    } catch (CairnException e) {
      throw new ApiException(ApiError.UNAVAILABLE, "the HTTP server gets no timestamp from PD", e);
    }
  }

  private int listen(
      InetSocketAddress address, EventLoops eventLoops, RequestDispatcher dispatcher) {
    var port = new LimitedPort(ConnectionLimit.ofProcess(), "the HTTP API", CONNECTIONS_MAX);
    teardown.push(port::close);
    teardown.push(port::abortAll);
    var initializer =
        new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel channel) {
            if (config.authenticates()) {
              config.tls().secureHttpPort(channel);
            }
            var connection = new HttpConnection(channel, env.clock(), config.requestTimeout());
            env.loops()
                .spawn("http", () -> dispatcher.serve(connection, () -> port.touch(channel)));
          }
        };
    var bound =
        new ServerBootstrap()
            .group(eventLoops.group())
            .channel(eventLoops.serverChannelType())
            .handler(port.acceptHandler())
            .childHandler(initializer)
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      var reason = String.valueOf(bound.cause().getMessage());
      throw new CairnException(
          reason.contains("in use") ? ErrorCode.ADDRESS_IN_USE : ErrorCode.CONFIG_INVALID,
          "the HTTP API cannot listen on " + config.listen() + ": " + reason,
          bound.cause());
    }
    teardown.push(() -> {
      var _ = bound.channel().close().awaitUninterruptibly();
    });
    return ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }

  /// Completes with a failure after which the server must stop.
  public CompletableFuture<Throwable> fatal() {
    return fatal;
  }

  /// Aborts the requests in progress.
  @Override
  public void close() {
    for (var step = teardown.poll(); step != null; step = teardown.poll()) {
      step.run();
    }
  }
}

package dev.cairn.pd.api.grpc;

import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServerPort;
import com.linecorp.armeria.server.ServiceConfig;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.limit.ConnectionLimit;
import dev.cairn.net.limit.LimitedPort;
import dev.cairn.pd.api.tls.PdTls;
import dev.cairn.rpc.channel.FlowWindows;
import dev.cairn.rpc.channel.HostPort;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A gRPC and HTTP/1.1 server whose services can be replaced while it is running.
///
/// It allows keepalive pings at any rate and without calls, and has no idle timeout. It limits
/// requests with [RequestLimits], and connections with the process's [ConnectionLimit].
final class ReconfigurableServer implements AutoCloseable {
  /// How many calls a client may cancel per window before its connection is closed. A normal client
  /// can reach Armeria's default, 400 a minute, within seconds.
  private static final int RESETS_MAX = 100_000;

  private static final int RESETS_WINDOW_SECONDS = 10;

  private static final int READ_BYTES = 4 << 10;

  /// The grace period for calls in flight at shutdown.
  private static final long DRAIN_MICROS = 100_000;

  private final Server server;
  private final EventLoopGroup eventLoops;
  private final Config config;
  private final LimitedPort connections;

  private ReconfigurableServer(
      Server server, EventLoopGroup eventLoops, Config config, LimitedPort connections) {
    this.connections = connections;
    this.server = server;
    this.eventLoops = eventLoops;
    this.config = config;
  }

  /// The address and threads of a server.
  ///
  /// @param flag the flag to name in error messages
  /// @param listen port 0 picks a free port
  /// @param threadPrefix the thread name prefix
  /// @param tls owned by the caller
  /// @param permissions what each route requires with mutual TLS
  record Config(
      String flag,
      HostPort listen,
      String threadPrefix,
      int threadCount,
      PdTls tls,
      PermissionTable permissions,
      RequestLimits limits) {}

  /// Starts listening. Throws [CairnException]: ADDRESS_IN_USE, or CONFIG_INVALID if the address is
  /// not local.
  static ReconfigurableServer open(Config config, Consumer<ServerBuilder> services) {
    var address = new InetSocketAddress(config.listen().host(), config.listen().port());
    if (address.isUnresolved()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          config.flag() + ": cannot resolve host '" + config.listen().host() + "'");
    }
    var eventLoops =
        new FastShutdownEventLoopGroup(config.threadPrefix() + "-io", config.threadCount());
    var acceptor = new FastShutdownEventLoopGroup(config.threadPrefix() + "-accept", 1);
    var builder =
        Server.builder()
            .port(new ServerPort(address, config.tls().protocol()))
            .workerGroup(eventLoops, false)
            .bossGroupFactory(_ -> acceptor);
    var connections = new LimitedPort(ConnectionLimit.ofProcess(), config.flag());
    configure(builder, config, connections, services);
    var server = builder.build();
    try {
      server.start().join();
    } catch (CompletionException e) {
      shutDown(acceptor);
      shutDown(eventLoops);
      throw cannotListen(config, e);
    }
    return new ReconfigurableServer(server, eventLoops, config, connections);
  }

  private static void configure(
      ServerBuilder builder,
      Config config,
      LimitedPort connections,
      Consumer<ServerBuilder> services) {
    var tls = config.tls();
    // Probes have no certificate, so on their port AccessDecorator demands it for each request.
    tls.secure(
        builder, config.permissions().hasPublicRoutes() ? ClientAuth.OPTIONAL : ClientAuth.REQUIRE);
    builder
        // An empty registry: nothing scrapes it, and servers in one process do not share it.
        .meterRegistry(new CompositeMeterRegistry())
        .requestTimeoutMillis(0)
        .idleTimeoutMillis(0)
        .http2InitialConnectionWindowSize(FlowWindows.INITIAL_BYTES)
        .http2InitialStreamWindowSize(FlowWindows.INITIAL_BYTES)
        .connectionDrainDurationMicros(DRAIN_MICROS)
        // RequestLimits applies instead.
        .maxRequestLength(0)
        // Frees the place of a client whose host has vanished.
        .childChannelOption(ChannelOption.SO_KEEPALIVE, true)
        // Read a little from each connection in turn, so that a busy one cannot starve others.
        .childChannelOption(
            ChannelOption.RECVBUF_ALLOCATOR,
            new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(1))
        .childChannelPipelineCustomizer(pipeline -> {
          TargetRewriter.install(pipeline, tls.protocol().isTls());
          tls.tls().connections().watch(pipeline.channel());
          FlowWindows.ofProcess().tune(pipeline.channel());
          connections.adopt(pipeline.channel());
        })
        // Clients legitimately cancel many short calls while stores are down.
        .http2MaxResetFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS)
        // The last decorator runs first.
        .decorator(config.limits()::limitHttpBody)
        .decorator(new ConnectionLimitDecorator(connections, config.permissions(), tls.access()))
        // Armeria would log each of these with its stack trace.
        .unloggedExceptionsReportIntervalMillis(0);
    if (tls.tls().isMutual()) {
      builder.decorator(new AccessDecorator(config.permissions(), tls.access()));
    }
    services.accept(builder);
  }

  /// Replaces the services. Calls in flight continue on the old ones.
  void replaceServices(Consumer<ServerBuilder> services) {
    server.reconfigure(builder -> configure(builder, config, connections, services));
  }

  /// The registered routes, each as an HTTP method and a path pattern.
  List<String> routes() {
    return server.serviceConfigs().stream()
        .map(ServiceConfig::route)
        .flatMap(
            route -> route.methods().stream().map(method -> method + " " + route.patternString()))
        .distinct()
        .toList();
  }

  int portNumber() {
    // activeLocalPort() finds only a port on a loopback or wildcard address.
    return Objects.requireNonNull(server.activePort()).localAddress().getPort();
  }

  @Override
  public void close() {
    server.stop().join();
    shutDown(eventLoops);
    connections.close();
  }

  private static void shutDown(EventLoopGroup group) {
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private static CairnException cannotListen(Config config, CompletionException e) {
    @Nullable Throwable cause = e.getCause();
    var message = String.valueOf(cause == null ? e.getMessage() : cause.getMessage());
    boolean inUse = message.toLowerCase(Locale.ROOT).contains("already in use");
    return new CairnException(
        inUse ? ErrorCode.ADDRESS_IN_USE : ErrorCode.CONFIG_INVALID,
        "PD cannot listen on %s (%s): %s".formatted(config.listen(), config.flag(), message),
        e);
  }
}

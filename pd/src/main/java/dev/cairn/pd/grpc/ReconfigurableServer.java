package dev.cairn.pd.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.grpc.GrpcSerializationFormats;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServerPort;
import com.linecorp.armeria.server.ServiceConfig;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.grpc.GrpcService;
import com.linecorp.armeria.server.grpc.GrpcServiceBuilder;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.access.PermissionTable;
import dev.cairn.net.access.PlaintextWarning;
import dev.cairn.pd.tls.PdTls;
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
/// It allows keepalive pings at any rate and without calls, has no idle timeout, and accepts
/// messages of up to [#MESSAGE_BYTES_MAX] bytes.
final class ReconfigurableServer implements AutoCloseable {
  static final int MESSAGE_BYTES_MAX = 256 << 20;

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

  private ReconfigurableServer(Server server, EventLoopGroup eventLoops, Config config) {
    this.server = server;
    this.eventLoops = eventLoops;
    this.config = config;
  }

  /// The address and threads of a server.
  ///
  /// @param flag the flag to name in error messages
  /// @param host a host name or IP address, IPv6 without brackets
  /// @param port 0 for any free port
  /// @param threadPrefix the thread name prefix
  /// @param tls owned by the caller
  /// @param permissions what each route requires with mutual TLS
  record Config(
      String flag,
      String host,
      int port,
      String threadPrefix,
      int threadCount,
      PdTls tls,
      PermissionTable permissions) {}

  /// Starts listening. Throws [CairnException]: ADDRESS_IN_USE, or CONFIG_INVALID if the address is
  /// not local.
  static ReconfigurableServer open(Config config, Consumer<ServerBuilder> services) {
    var address = new InetSocketAddress(config.host(), config.port());
    if (address.isUnresolved()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          config.flag() + ": cannot resolve host '" + config.host() + "'");
    }
    PlaintextWarning.logIfExposed(config.flag(), address, config.tls().tls());
    var eventLoops =
        new FastShutdownEventLoopGroup(config.threadPrefix() + "-io", config.threadCount());
    var acceptor = new FastShutdownEventLoopGroup(config.threadPrefix() + "-accept", 1);
    var builder =
        Server.builder()
            .port(new ServerPort(address, config.tls().protocol()))
            .workerGroup(eventLoops, false)
            .bossGroupFactory(_ -> acceptor);
    configure(builder, config, services);
    var server = builder.build();
    try {
      server.start().join();
    } catch (CompletionException e) {
      shutDown(acceptor);
      shutDown(eventLoops);
      throw cannotListen(config, e);
    }
    return new ReconfigurableServer(server, eventLoops, config);
  }

  private static void configure(
      ServerBuilder builder, Config config, Consumer<ServerBuilder> services) {
    var tls = config.tls();
    // Probes have no certificate, so on their port AccessDecorator demands it for each request.
    tls.secure(
        builder, config.permissions().hasPublicRoutes() ? ClientAuth.OPTIONAL : ClientAuth.REQUIRE);
    builder
        // An empty registry: nothing scrapes it, and servers in one process do not share it.
        .meterRegistry(new CompositeMeterRegistry())
        .requestTimeoutMillis(0)
        .idleTimeoutMillis(0)
        .connectionDrainDurationMicros(DRAIN_MICROS)
        .maxRequestLength(MESSAGE_BYTES_MAX)
        // Read a little from each connection in turn, so that a busy one cannot starve others.
        .childChannelOption(
            ChannelOption.RECVBUF_ALLOCATOR,
            new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(1))
        .childChannelPipelineCustomizer(
            pipeline -> TargetRewriter.install(pipeline, tls.protocol().isTls()))
        // Clients legitimately cancel many short calls while stores are down.
        .http2MaxResetFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS)
        // A stream may stay open for months, so limit its messages and not its total length.
        .decorator(ReconfigurableServer::allowUnboundedGrpcStream)
        // Armeria would log each of these with its stack trace.
        .unloggedExceptionsReportIntervalMillis(0);
    if (tls.tls().isMutual()) {
      builder.decorator(new AccessDecorator(config.permissions(), tls.access()));
    }
    services.accept(builder);
  }

  private static HttpResponse allowUnboundedGrpcStream(
      HttpService service, ServiceRequestContext context, HttpRequest request) throws Exception {
    var type = request.contentType();
    if (type != null && type.subtype().startsWith("grpc")) {
      context.setMaxRequestLength(0);
    }
    return service.serve(context, request);
  }

  /// A gRPC service builder with PD's limits.
  static GrpcServiceBuilder grpcServiceBuilder() {
    return GrpcService.builder()
        .maxRequestMessageLength(MESSAGE_BYTES_MAX)
        // Setting up JSON as well would add more than a second to every start.
        .supportedSerializationFormats(GrpcSerializationFormats.PROTO);
  }

  /// Replaces the services. Calls in flight continue on the old ones.
  void replaceServices(Consumer<ServerBuilder> services) {
    server.reconfigure(builder -> configure(builder, config, services));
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

  /// The event loops, which outgoing calls may share.
  EventLoopGroup eventLoops() {
    return eventLoops;
  }

  @Override
  public void close() {
    server.stop().join();
    shutDown(eventLoops);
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
        "PD cannot listen on %s:%d (%s): %s"
            .formatted(config.host(), config.port(), config.flag(), message),
        e);
  }
}

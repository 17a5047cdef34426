package dev.cairn.server.grpc;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.net.limit.ConnectionLimit;
import dev.cairn.net.limit.LimitedPort;
import dev.cairn.net.limit.MessageLimit;
import dev.cairn.net.status.RequestFailures;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.FlowWindows;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.grpc.access.RequestAuthorizer;
import dev.cairn.server.grpc.access.RouteAuthorizer;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A gRPC server with grpc.health.v1 and the given services. Handlers run on the event loops.
///
/// Clients may ping twice a second, even without calls; gRPC's default would disconnect
/// client-java, which pings every ten seconds. Messages may be gzip-compressed. They may exceed the
/// Raft entry limit, so that an oversized write gets that error instead of a broken connection.
/// Thread-safe.
public final class GrpcServer implements AutoCloseable {
  private static final Duration PING_INTERVAL_MIN = Duration.ofMillis(500);

  /// A client that vanishes is detected after this interval plus the timeout.
  private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

  private static final Duration PING_TIMEOUT = Duration.ofSeconds(3);

  /// A connection without calls is closed after this time. Clients reconnect on demand.
  private static final Duration IDLE_MAX = Duration.ofHours(1);

  private static final int READ_BYTES_MAX = 16 << 10;
  private static final int BACKLOG = 1024;

  private final Server server;
  private final HealthStatusManager health;
  private final HostPort address;
  private final LimitedPort port;
  private final ConnectionTracker connections;
  private final AtomicBoolean closed = new AtomicBoolean();

  private GrpcServer(
      Server server,
      HealthStatusManager health,
      HostPort address,
      LimitedPort port,
      ConnectionTracker connections) {
    this.connections = connections;
    this.port = port;
    this.server = server;
    this.health = health;
    this.address = address;
  }

  /// The listen address and its security.
  ///
  /// @param address port 0 picks a free port
  /// @param flag the setting that chose the address, for error messages
  /// @param tls owned by the caller
  /// @param authorizer null without roles
  public record ListenConfig(
      HostPort address, String flag, Tls tls, @Nullable RequestAuthorizer authorizer) {}

  /// Limits on incoming traffic.
  ///
  /// @param streamsMax concurrent calls per connection
  /// @param inboundQuota the quota of partly received requests
  public record Limits(int messageBytesMax, int streamsMax, MemoryQuota inboundQuota) {
    /// A decoded request may take a few times its size, but only part of the heap.
    private MessageLimit ofOneMessage() {
      long heapShare = Runtime.getRuntime().maxMemory() / 3;
      return new MessageLimit(messageBytesMax, Math.min(heapShare, 4L * messageBytesMax));
    }
  }

  /// Starts listening. The health service reports NOT_SERVING until [#setServing] is called.
  ///
  /// @param eventLoops owned by the caller
  /// @throws CairnException with ADDRESS_IN_USE if another process listens on the address, or with
  ///   CONFIG_INVALID if binding fails otherwise
  public static GrpcServer start(
      EventLoops eventLoops,
      ListenConfig config,
      Limits limits,
      RequestFailures failures,
      List<BindableService> services) {
    var listen = config.address;
    var flag = config.flag;
    var health = new HealthStatusManager();
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.NOT_SERVING);
    var socket = new InetSocketAddress(listen.host(), listen.port());
    if (socket.isUnresolved()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, "cannot resolve host " + listen.host() + ", set by " + flag);
    }
    var port = new LimitedPort(ConnectionLimit.ofProcess(), flag);
    var connections = new ConnectionTracker(eventLoops.serverChannelType(), port, config.tls);
    var decoding = new RequestDecoding(limits.ofOneMessage(), connections);
    var checked =
        Stream.concat(Stream.of(health.getHealthService()), services.stream())
            .map(service -> decoding.checked(service.bindService()))
            .toList();
    var streams = new StreamMemoryInterceptor(2L * limits.messageBytesMax, connections, checked);
    var interceptor = new InboundMemoryInterceptor(limits.inboundQuota, connections);
    var builder =
        transport(socket, eventLoops, limits)
            .channelFactory(connections)
            .addStreamTracerFactory(interceptor)
            .addStreamTracerFactory(streams)
            .addStreamTracerFactory(new ExhaustionCounter(failures))
            .addServices(checked);
    var access = config.authorizer == null ? null : config.authorizer.access();
    var admission = new ConnectionLimitInterceptor(port, connections, access);
    builder.intercept(new CallerNames(access));
    interceptors(interceptor, admission, config.authorizer).forEach(builder::intercept);
    builder.intercept(streams).intercept(decoding);
    if (config.tls.isOn()) {
      builder.sslContext(config.tls.forServer());
    }
    Server server = builder.build();
    try {
      server.start();
    } catch (IOException failure) {
      throw new CairnException(
          isInUse(failure) ? ErrorCode.ADDRESS_IN_USE : ErrorCode.CONFIG_INVALID,
          "cannot listen on " + listen + ", set by " + flag + ": " + reason(failure),
          failure);
    }
    return new GrpcServer(
        server, health, new HostPort(listen.host(), server.getPort()), port, connections);
  }

  private static NettyServerBuilder transport(
      InetSocketAddress socket, EventLoops eventLoops, Limits limits) {
    return NettyServerBuilder.forAddress(socket)
        .bossEventLoopGroup(eventLoops.group())
        .workerEventLoopGroup(eventLoops.group())
        .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
        .withChildOption(
            ChannelOption.RECVBUF_ALLOCATOR,
            new AdaptiveRecvByteBufAllocator(512, 2048, READ_BYTES_MAX))
        .directExecutor()
        .permitKeepAliveTime(PING_INTERVAL_MIN.toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true)
        .keepAliveTime(PING_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(PING_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .maxConnectionIdle(IDLE_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .maxConcurrentCallsPerConnection(limits.streamsMax)
        .flowControlWindow(FlowWindows.INITIAL_BYTES)
        .maxInboundMessageSize(limits.messageBytesMax);
  }

  /// The last one runs first. A denied route must reserve nothing, and a request that was refused
  /// for lack of memory must not be answered again.
  private static List<ServerInterceptor> interceptors(
      InboundMemoryInterceptor memory,
      ConnectionLimitInterceptor admission,
      @Nullable RequestAuthorizer authorizer) {
    return authorizer == null
        ? List.of(memory, admission)
        : List.of(
            authorizer,
            memory,
            admission,
            new RouteAuthorizer(authorizer.access(), authorizer.policy()));
  }

  /// Runs `task` after a delay on the calling thread, which must be serving a call.
  public static void scheduleOnEventLoop(Duration delay, Runnable task) {
    var eventLoop = Invariant.present(ThreadExecutorMap.currentExecutor(), "event loop of a call");
    // The context holds the caller's name.
    var _ = eventLoop.schedule(Context.current().wrap(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /// An executor on the calling thread, which must be serving a call. It drops tasks once that
  /// thread has stopped.
  public static Executor currentEventLoop() {
    var eventLoop = Invariant.present(ThreadExecutorMap.currentExecutor(), "event loop of a call");
    var context = Context.current();
    return task -> {
      try {
        eventLoop.execute(context.wrap(task));
      } catch (RejectedExecutionException _) {
        // The connection is closed.
      }
    };
  }

  /// Closes the connection of a call. Ending only the call would wait for its client to read.
  public void disconnect(Attributes call) {
    var connection = connections.channel(call);
    var first = connection == null ? null : connection.pipeline().firstContext();
    if (first != null) {
      // From the first handler, which bypasses HTTP/2's graceful shutdown.
      var _ = first.close();
    }
  }

  /// The full names of the registered methods.
  public List<String> methods() {
    return server.getServices().stream()
        .flatMap(service -> service.getMethods().stream())
        .map(method -> method.getMethodDescriptor().getFullMethodName())
        .toList();
  }

  private static String reason(IOException failure) {
    Throwable cause = failure.getCause();
    return String.valueOf(cause == null ? failure.getMessage() : cause.getMessage());
  }

  private static boolean isInUse(IOException failure) {
    return reason(failure).toLowerCase(Locale.ROOT).contains("in use");
  }

  /// The bound address, with the actual port.
  public HostPort address() {
    return address;
  }

  /// Sets the status that the health service reports.
  public void setServing(boolean serving) {
    health.setStatus(
        HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
        serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
  }

  /// Stops listening, and tells the clients to start no more calls. Open calls continue.
  public void refuseNewCalls() {
    server.shutdown();
  }

  /// Reports NOT_SERVING, rejects new calls and gives those in flight `grace` to finish.
  /// Idempotent.
  public void close(Duration grace) {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    health.enterTerminalState();
    server.shutdown();
    try {
      if (!server.awaitTermination(grace.toNanos(), TimeUnit.NANOSECONDS)) {
        server.shutdownNow();
        server.awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException _) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
    port.close();
  }

  @Override
  public void close() {
    close(Duration.ZERO);
  }
}

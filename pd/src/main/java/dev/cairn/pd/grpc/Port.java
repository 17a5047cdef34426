package dev.cairn.pd.grpc;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.grpc.GrpcSerializationFormats;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServerPort;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.grpc.GrpcService;
import com.linecorp.armeria.server.grpc.GrpcServiceBuilder;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.tls.PdTls;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A gRPC and HTTP/1.1 server whose services can be replaced while it is running.
///
/// It allows keepalive pings at any rate and without calls, has no idle timeout, and accepts
/// messages of up to [#MESSAGE_BYTES_MAX] bytes.
final class Port implements AutoCloseable {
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
  private final PdTls tls;

  private Port(Server server, EventLoopGroup eventLoops, PdTls tls) {
    this.server = server;
    this.eventLoops = eventLoops;
    this.tls = tls;
  }

  /// The address and threads of a server.
  ///
  /// @param flag the flag to name in error messages
  /// @param host a host name or IP address, IPv6 without brackets
  /// @param number 0 for any free port
  /// @param threads the thread name prefix
  /// @param tls owned by the caller
  record Place(String flag, String host, int number, String threads, int threadCount, PdTls tls) {}

  /// Starts listening. Throws [CairnException]: ADDRESS_IN_USE, or CONFIG_INVALID if the address is
  /// not local.
  static Port open(Place place, Consumer<ServerBuilder> services) {
    var address = new InetSocketAddress(place.host(), place.number());
    if (address.isUnresolved()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, place.flag() + ": cannot resolve host '" + place.host() + "'");
    }
    var eventLoops = new PortLoops(place.threads() + "-io", place.threadCount());
    var acceptor = new PortLoops(place.threads() + "-accept", 1);
    var builder =
        Server.builder()
            .port(new ServerPort(address, place.tls().protocol()))
            .workerGroup(eventLoops, false)
            .bossGroupFactory(_ -> acceptor);
    configure(builder, place.tls(), services);
    var server = builder.build();
    try {
      server.start().join();
    } catch (CompletionException e) {
      end(acceptor);
      end(eventLoops);
      throw cannotListen(place, e);
    }
    return new Port(server, eventLoops, place.tls());
  }

  private static void configure(
      ServerBuilder builder, PdTls tls, Consumer<ServerBuilder> services) {
    tls.secure(builder);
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
        // Clients legitimately cancel many short calls while stores are down.
        .http2MaxResetFramesPerWindow(RESETS_MAX, RESETS_WINDOW_SECONDS)
        // A stream may stay open for months, so limit its messages and not its total length.
        .decorator(Port::withoutEnd)
        // Armeria would log each of these with its stack trace.
        .unloggedExceptionsReportIntervalMillis(0);
    services.accept(builder);
  }

  private static HttpResponse withoutEnd(
      HttpService service, ServiceRequestContext context, HttpRequest request) throws Exception {
    var type = request.contentType();
    if (type != null && type.subtype().startsWith("grpc")) {
      context.setMaxRequestLength(0);
    }
    return service.serve(context, request);
  }

  /// A gRPC service builder with PD's limits.
  static GrpcServiceBuilder grpc() {
    return GrpcService.builder()
        .maxRequestMessageLength(MESSAGE_BYTES_MAX)
        // Setting up JSON as well would add more than a second to every start.
        .supportedSerializationFormats(GrpcSerializationFormats.PROTO);
  }

  /// Replaces the services. Calls in flight continue on the old ones.
  void serve(Consumer<ServerBuilder> services) {
    server.reconfigure(builder -> configure(builder, tls, services));
  }

  int number() {
    return server.activeLocalPort();
  }

  /// The event loops, which outgoing calls may share.
  EventLoopGroup eventLoops() {
    return eventLoops;
  }

  @Override
  public void close() {
    server.stop().join();
    end(eventLoops);
  }

  private static void end(EventLoopGroup group) {
    group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private static CairnException cannotListen(Place place, CompletionException e) {
    @Nullable Throwable cause = e.getCause();
    var why = String.valueOf(cause == null ? e.getMessage() : cause.getMessage());
    boolean taken = why.toLowerCase(Locale.ROOT).contains("already in use");
    return new CairnException(
        taken ? ErrorCode.ADDRESS_IN_USE : ErrorCode.CONFIG_INVALID,
        "PD cannot listen on %s:%d (%s): %s"
            .formatted(place.host(), place.number(), place.flag(), why),
        e);
  }
}

package dev.cairn.net.status;

import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.access.PlaintextWarning;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.limit.ConnectionLimit;
import dev.cairn.net.limit.LimitedPort;
import dev.cairn.net.tls.Tls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The HTTP/1.1 status server. It has its own address and thread, so it responds even when the
/// process's other ports are stuck. [StatusRouter] does routing and access control.
///
/// With TLS it requests a client certificate but allows reads without one, as probes have none.
///
/// Thread-safe.
public final class StatusServer implements AutoCloseable {
  /// Beyond this, a new connection displaces an old one, so a probe always gets through.
  private static final int CONNECTIONS_MAX = 1_000;

  /// Request bodies are small JSON documents.
  private static final int BODY_BYTES_MAX = 64 << 10;

  private final StatusAddress address;
  private final Channel serverChannel;
  private final EventLoops eventLoops;
  private final LimitedPort connections;

  private StatusServer(
      StatusAddress address,
      Channel serverChannel,
      EventLoops eventLoops,
      LimitedPort connections) {
    this.connections = connections;
    this.address = address;
    this.serverChannel = serverChannel;
    this.eventLoops = eventLoops;
  }

  /// Starts serving `routes`, whose paths must be unique.
  ///
  /// @param tls the TLS settings; the caller closes them
  /// @param loops runs the handlers that may block
  /// @throws CairnException ADDRESS_IN_USE if the port is taken, or CONFIG_INVALID if the address
  ///   cannot be bound for another reason
  public static StatusServer start(
      StatusAddress address, Tls tls, List<StatusRoute> routes, Loops loops) {
    return start(address, tls, routes, loops, null);
  }

  /// Starts a server that also enforces roles, unless `guard` is null.
  public static StatusServer start(
      StatusAddress address,
      Tls tls,
      List<StatusRoute> routes,
      Loops loops,
      @Nullable StatusGuard guard) {
    var router = new StatusRouter(routes, tls, guard);
    var socket = new InetSocketAddress(address.host(), address.port());
    if (socket.isUnresolved()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "status port: cannot resolve host " + address.host() + ", set by " + address.flag());
    }
    PlaintextWarning.logIfExposed(address.flag(), socket, tls);
    var eventLoops = EventLoops.open("status", 1);
    var connections = new LimitedPort(ConnectionLimit.ofProcess(), address.flag(), CONNECTIONS_MAX);
    var bound =
        new ServerBootstrap()
            .group(eventLoops.group())
            .channel(eventLoops.serverChannelType())
            .handler(connections.acceptHandler())
            .childHandler(new ConnectionInitializer(router, loops, tls, connections))
            .bind(socket)
            .awaitUninterruptibly();
    var bindFailure = bound.cause();
    if (bindFailure != null) {
      eventLoops.close();
      throw bindError(address, bindFailure);
    }
    var serverChannel = bound.channel();
    int port = ((InetSocketAddress) serverChannel.localAddress()).getPort();
    return new StatusServer(address.withPort(port), serverChannel, eventLoops, connections);
  }

  /// Only the exception's text distinguishes a port in use from a non-local address or a privileged
  /// port.
  private static CairnException bindError(StatusAddress address, Throwable bindFailure) {
    var reason = String.valueOf(bindFailure.getMessage());
    boolean inUse = reason.toLowerCase(Locale.ROOT).contains("in use");
    return new CairnException(
        inUse ? ErrorCode.ADDRESS_IN_USE : ErrorCode.CONFIG_INVALID,
        "status port: cannot listen on %s, set by %s: %s"
            .formatted(address, address.flag(), reason),
        bindFailure);
  }

  /// The listen address, with the port that was actually bound.
  public StatusAddress address() {
    return address;
  }

  /// Stops listening and aborts requests in progress.
  @Override
  public void close() {
    var _ = serverChannel.close().awaitUninterruptibly();
    // An event loop that is stopped while it runs tasks leaves its channels open.
    connections.abortAll();
    eventLoops.close();
    connections.close();
  }

  private static final class ConnectionInitializer extends ChannelInitializer<Channel> {
    private final StatusRouter router;
    private final Loops loops;
    private final Tls tls;
    private final LimitedPort connections;

    ConnectionInitializer(StatusRouter router, Loops loops, Tls tls, LimitedPort connections) {
      this.connections = connections;
      this.router = router;
      this.loops = loops;
      this.tls = tls;
    }

    @Override
    protected void initChannel(Channel connection) {
      var pipeline = connection.pipeline();
      if (tls.isOn()) {
        tls.secureHttpPort(connection);
      }
      pipeline.addLast(
          new HttpServerCodec(),
          new HttpServerKeepAliveHandler(),
          new HttpObjectAggregator(BODY_BYTES_MAX),
          new StatusConnection(router, loops, () -> connections.touch(connection)));
    }
  }
}

package dev.cairn.net.status;

import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.http.HttpPort;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.tls.Tls;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import java.net.InetSocketAddress;
import java.util.List;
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
  private final HttpPort port;
  private final EventLoops eventLoops;

  private StatusServer(StatusAddress address, HttpPort port, EventLoops eventLoops) {
    this.address = address.withPort(port.number());
    this.port = port;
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
    var eventLoops = EventLoops.open("status", 1);
    try {
      var port =
          new HttpPort(
              address.flag(),
              socket,
              eventLoops,
              CONNECTIONS_MAX,
              (connection, onRequest) ->
                  setUp(connection, tls, new StatusConnection(router, loops, onRequest)),
              "status port: cannot listen on %s, set by %s".formatted(address, address.flag()));
      return new StatusServer(address, port, eventLoops);
    } catch (CairnException e) {
      eventLoops.close();
      throw e;
    }
  }

  private static void setUp(Channel connection, Tls tls, StatusConnection handler) {
    if (tls.isOn()) {
      tls.secureHttpPort(connection);
    }
    connection
        .pipeline()
        .addLast(
            new HttpServerCodec(),
            new HttpServerKeepAliveHandler(),
            new HttpObjectAggregator(BODY_BYTES_MAX),
            handler);
  }

  /// The listen address, with the port that was actually bound.
  public StatusAddress address() {
    return address;
  }

  /// Stops listening and aborts requests in progress.
  @Override
  public void close() {
    port.close();
    eventLoops.close();
  }
}

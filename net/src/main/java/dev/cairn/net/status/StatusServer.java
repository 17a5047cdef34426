package dev.cairn.net.status;

import dev.cairn.base.env.Loops;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.tls.Tls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// The HTTP/1.1 status server. It has its own address and thread, so it responds even when the
/// process's other ports are stuck. [StatusPages] does routing and access control.
///
/// With TLS it requests a client certificate but allows reads without one, as probes have none.
///
/// Thread-safe.
public final class StatusServer implements AutoCloseable {
  private static final int CONNECTIONS_MAX = 1_000;

  /// Request bodies are small JSON documents.
  private static final int SENT_BYTES_MAX = 64 << 10;

  private final StatusAddress address;
  private final Channel listening;
  private final EventLoops eventLoops;

  private StatusServer(StatusAddress address, Channel listening, EventLoops eventLoops) {
    this.address = address;
    this.listening = listening;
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
    var pages = new StatusPages(routes, tls);
    var socket = new InetSocketAddress(address.host(), address.port());
    if (socket.isUnresolved()) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "status port: cannot resolve host " + address.host() + ", set by " + address.flag());
    }
    var eventLoops = EventLoops.open("status", 1);
    var bound =
        new ServerBootstrap()
            .group(eventLoops.group())
            .channel(eventLoops.serverChannelType())
            .childHandler(new Connections(pages, loops, tls.isOn() ? tls.forHttp() : null))
            .bind(socket)
            .awaitUninterruptibly();
    var refused = bound.cause();
    if (refused != null) {
      eventLoops.close();
      throw refusal(address, refused);
    }
    var listening = bound.channel();
    int port = ((InetSocketAddress) listening.localAddress()).getPort();
    return new StatusServer(address.at(port), listening, eventLoops);
  }

  /// Only the exception's text distinguishes a port in use from a non-local address or a privileged
  /// port.
  private static CairnException refusal(StatusAddress address, Throwable refused) {
    var why = String.valueOf(refused.getMessage());
    boolean isTaken = why.toLowerCase(Locale.ROOT).contains("in use");
    return new CairnException(
        isTaken ? ErrorCode.ADDRESS_IN_USE : ErrorCode.CONFIG_INVALID,
        "status port: cannot listen on %s, set by %s: %s".formatted(address, address.flag(), why),
        refused);
  }

  /// The listen address, with the port that was actually bound.
  public StatusAddress address() {
    return address;
  }

  /// Stops listening and aborts requests in progress.
  @Override
  public void close() {
    var _ = listening.close().awaitUninterruptibly();
    eventLoops.close();
  }

  private static final class Connections extends ChannelInitializer<Channel> {
    private final StatusPages pages;
    private final Loops loops;
    private final @Nullable SSLContext secured;
    private final ChannelGroup open = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);

    Connections(StatusPages pages, Loops loops, @Nullable SSLContext secured) {
      this.pages = pages;
      this.loops = loops;
      this.secured = secured;
    }

    @Override
    protected void initChannel(Channel connection) {
      if (open.size() >= CONNECTIONS_MAX) {
        var _ = connection.close();
        return;
      }
      open.add(connection);
      var steps = connection.pipeline();
      if (secured != null) {
        var engine = secured.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setWantClientAuth(true);
        steps.addLast(new SslHandler(engine));
      }
      steps.addLast(
          new HttpServerCodec(),
          new HttpServerKeepAliveHandler(),
          new HttpObjectAggregator(SENT_BYTES_MAX),
          new StatusConnection(pages, loops));
    }
  }
}

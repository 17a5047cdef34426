package dev.cairn.it.cluster;

import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/// A proxy in front of one local server, whose connections can be cut or stalled.
///
/// Thread-safe.
public final class TcpProxy implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final byte[] NO_GREETING = {};

  private final ServerSocket listener;
  private final InetSocketAddress target;
  private final TcpForwarder forwarder;
  private final AtomicInteger accepted = new AtomicInteger();

  /// Picks free ports for the proxy and the server.
  public TcpProxy() {
    this(FreePorts.next());
  }

  /// A proxy for the server on this loopback port.
  public TcpProxy(int serverPort) {
    target = new InetSocketAddress(LOOPBACK, serverPort);
    forwarder = new TcpForwarder(target);
    try {
      listener = new ServerSocket();
      listener.bind(new InetSocketAddress(LOOPBACK, FreePorts.next()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofPlatform().daemon().name("proxy-" + listener.getLocalPort()).start(this::accept);
  }

  /// The proxy's `host:port`.
  public String address() {
    return LOOPBACK.getHostAddress() + ":" + listener.getLocalPort();
  }

  /// The `host:port` on which the server must listen.
  public String target() {
    return LOOPBACK.getHostAddress() + ":" + target.getPort();
  }

  /// The number of connections accepted so far.
  public int acceptedConnections() {
    return accepted.get();
  }

  /// Applies to existing and future connections.
  public void setState(LinkState next) {
    forwarder.setState(next);
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    setState(LinkState.CUT);
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        var client = listener.accept();
        accepted.incrementAndGet();
        forwarder.forward(client, NO_GREETING);
      } catch (IOException _) {
        // The listener was closed, which ends the loop, or the client disconnected.
      }
    }
  }
}

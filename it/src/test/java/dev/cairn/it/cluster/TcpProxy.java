package dev.cairn.it.cluster;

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
  private static final InetAddress HERE = InetAddress.ofLiteral("127.0.0.1");
  private static final byte[] NOTHING = {};

  private final ServerSocket listener;
  private final InetSocketAddress target = new InetSocketAddress(HERE, Ports.free());
  private final Cable cable = new Cable(target);
  private final AtomicInteger callers = new AtomicInteger();

  /// Picks free ports for the proxy and the server.
  public TcpProxy() {
    try {
      listener = new ServerSocket();
      listener.bind(new InetSocketAddress(HERE, Ports.free()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofPlatform().daemon().name("proxy-" + listener.getLocalPort()).start(this::accept);
  }

  /// The proxy's `host:port`.
  public String address() {
    return HERE.getHostAddress() + ":" + listener.getLocalPort();
  }

  /// The `host:port` on which the server must listen.
  public String target() {
    return HERE.getHostAddress() + ":" + target.getPort();
  }

  /// The number of connections accepted so far.
  public int callers() {
    return callers.get();
  }

  /// Applies to existing and future connections.
  public void set(Passage next) {
    cable.set(next);
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    set(Passage.CUT);
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        var caller = listener.accept();
        callers.incrementAndGet();
        cable.join(caller, NOTHING);
      } catch (IOException _) {
        // The listener was closed, which ends the loop, or the client disconnected.
      }
    }
  }
}

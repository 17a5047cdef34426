package dev.cairn.it.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Forwards TCP connections to one server, subject to a [LinkState].
///
/// Thread-safe.
final class TcpForwarder {
  private static final int BUFFER_BYTES = 64 << 10;

  private final InetSocketAddress server;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private LinkState state = LinkState.OPEN;

  TcpForwarder(InetSocketAddress server) {
    this.server = server;
  }

  /// Applies to existing and future connections.
  void setState(LinkState next) {
    lock.lock();
    try {
      state = next;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    if (next == LinkState.CUT) {
      open.forEach(TcpForwarder::reset);
    }
  }

  /// Connects a client to the server. The client first receives `greeting`.
  void forward(Socket client, byte[] greeting) {
    var upstream = new Socket();
    open.add(client);
    open.add(upstream);
    Thread.ofVirtual()
        .start(() -> {
          try {
            awaitOpen();
            upstream.connect(server);
            client.getOutputStream().write(greeting);
            Thread.ofVirtual().start(() -> pump(upstream, client));
            pump(client, upstream);
          } catch (IOException _) {
            resetBoth(client, upstream);
          }
        });
  }

  private void pump(Socket from, Socket to) {
    var buffer = new byte[BUFFER_BYTES];
    try {
      var in = from.getInputStream();
      var out = to.getOutputStream();
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        awaitOpen();
        out.write(buffer, 0, length);
      }
    } catch (IOException _) {
      // One side closed; the other is reset below.
    }
    resetBoth(from, to);
  }

  /// Blocks while the link is stalled, and throws if it is cut.
  private void awaitOpen() throws IOException {
    lock.lock();
    try {
      while (state == LinkState.STALLED) {
        changed.awaitUninterruptibly();
      }
      if (state == LinkState.CUT) {
        throw new IOException("cut");
      }
    } finally {
      lock.unlock();
    }
  }

  private void resetBoth(Socket one, Socket other) {
    reset(one);
    reset(other);
    open.remove(one);
    open.remove(other);
  }

  private static void reset(Socket socket) {
    try {
      if (!socket.isClosed()) {
        socket.setSoLinger(true, 0);
      }
      socket.close();
    } catch (IOException _) {
      // Closed concurrently.
    }
  }
}

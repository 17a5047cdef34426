package dev.cairn.it.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Forwards TCP connections to one server, subject to a [Passage].
///
/// Thread-safe.
final class Cable {
  private static final int BUFFER_BYTES = 64 << 10;

  private final InetSocketAddress server;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private Passage passage = Passage.OPEN;

  Cable(InetSocketAddress server) {
    this.server = server;
  }

  /// Applies to existing and future connections.
  void set(Passage next) {
    lock.lock();
    try {
      passage = next;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    if (next == Passage.CUT) {
      open.forEach(Cable::reset);
    }
  }

  /// Connects a client to the server. The client first receives `greeting`.
  void join(Socket caller, byte[] greeting) {
    var callee = new Socket();
    open.add(caller);
    open.add(callee);
    Thread.ofVirtual()
        .start(() -> {
          try {
            awaitPassage();
            callee.connect(server);
            caller.getOutputStream().write(greeting);
            Thread.ofVirtual().start(() -> pump(callee, caller));
            pump(caller, callee);
          } catch (IOException _) {
            end(caller, callee);
          }
        });
  }

  private void pump(Socket from, Socket to) {
    var buffer = new byte[BUFFER_BYTES];
    try {
      var in = from.getInputStream();
      var out = to.getOutputStream();
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        awaitPassage();
        out.write(buffer, 0, length);
      }
    } catch (IOException _) {
      // One side closed; the other is reset below.
    }
    end(from, to);
  }

  /// Blocks while the link is stalled, and throws if it is cut.
  private void awaitPassage() throws IOException {
    lock.lock();
    try {
      while (passage == Passage.SILENT) {
        changed.awaitUninterruptibly();
      }
      if (passage == Passage.CUT) {
        throw new IOException("cut");
      }
    } finally {
      lock.unlock();
    }
  }

  private void end(Socket one, Socket other) {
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

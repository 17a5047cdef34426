package dev.cairn.net.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A loopback proxy for one server's gRPC connections, which can partition them without root. For
/// outgoing connections it is an HTTP CONNECT proxy; for incoming ones, see [#inFrontOf]. With a
/// proxy per server, both ends of each connection are known.
///
/// A partitioned connection stalls, as with total packet loss, and continues when the partition
/// heals. Thread-safe.
public final class PartitionProxy implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final String END_OF_REQUEST = "\r\n\r\n";
  private static final int REQUEST_BYTES_MAX = 8 << 10;
  private static final int BUFFER_BYTES = 64 << 10;

  private final ServerSocket listener;
  private final @Nullable Supplier<Optional<String>> server;
  private final Thread acceptor;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final AtomicInteger accepted = new AtomicInteger();
  private Predicate<String> blocked = _ -> false;
  private volatile boolean cut;
  private volatile Duration oneWayDelay = Duration.ZERO;

  /// Starts an HTTP CONNECT proxy on a free port.
  public PartitionProxy() {
    this(0, null);
  }

  private PartitionProxy(int port, @Nullable Supplier<Optional<String>> server) {
    this.server = server;
    try {
      listener = new ServerSocket(port, 0, LOOPBACK);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    acceptor =
        Thread.ofPlatform().daemon().name("proxy-" + listener.getLocalPort()).start(this::accept);
  }

  /// Starts a proxy that forwards each connection to the current `host:port` of `server`, and
  /// closes it if there is none.
  ///
  /// @param port the port to listen on, or 0 for a free one
  /// @throws UncheckedIOException if the port is in use
  public static PartitionProxy inFrontOf(int port, Supplier<Optional<String>> server) {
    return new PartitionProxy(port, server);
  }

  /// The address on which the proxy listens.
  public InetSocketAddress address() {
    return new InetSocketAddress(LOOPBACK, listener.getLocalPort());
  }

  /// The number of connections accepted so far.
  public int acceptedConnections() {
    return accepted.get();
  }

  /// The JVM options that route gRPC through this proxy, even to local addresses.
  public List<String> jvmOptions() {
    return List.of(
        "-Dhttps.proxyHost=" + LOOPBACK.getHostAddress(),
        "-Dhttps.proxyPort=" + listener.getLocalPort(),
        "-Dhttp.nonProxyHosts=");
  }

  /// Blocks traffic to and from the targets (`host:port`) that match.
  public void block(Predicate<String> called) {
    lock.lock();
    try {
      blocked = called;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Adds a round-trip time to later connections. It models neither loss nor congestion.
  public void delay(Duration roundTrip) {
    oneWayDelay = roundTrip.dividedBy(2);
  }

  /// Resets the current connections, and new ones until [#unblock].
  public void cut() {
    cut = true;
    sockets.forEach(PartitionProxy::reset);
  }

  /// Unblocks all traffic.
  public void unblock() {
    cut = false;
    block(_ -> false);
  }

  /// Closes the current connections.
  public void disconnect() {
    sockets.forEach(PartitionProxy::closeQuietly);
  }

  @Override
  public void close() {
    closeQuietly(listener);
    try {
      // The port is released, and the set of sockets complete, only when this thread has ended.
      acceptor.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    disconnect();
    unblock();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        var caller = listener.accept();
        accepted.incrementAndGet();
        sockets.add(caller);
        Thread.ofVirtual().start(() -> serve(caller));
      } catch (IOException _) {
        // The listener was closed, which ends the loop, or the client disconnected.
      }
    }
  }

  private void serve(Socket caller) {
    var called = new Socket(Proxy.NO_PROXY);
    sockets.add(called);
    try {
      if (cut) {
        throw new IOException("the link is cut");
      }
      caller.setTcpNoDelay(true);
      called.setTcpNoDelay(true);
      var target =
          server == null
              ? target(caller.getInputStream())
              : server.get().orElseThrow(() -> new IOException("the server is down"));
      awaitUnblocked(target);
      int colon = target.lastIndexOf(':');
      int port = Integer.parseInt(target.substring(colon + 1));
      called.connect(new InetSocketAddress(target.substring(0, colon), port));
      if (server == null) {
        caller.getOutputStream().write(("HTTP/1.1 200 OK" + END_OF_REQUEST).getBytes(US_ASCII));
      }
      Thread.ofVirtual().start(() -> pump(called, caller, target));
      pump(caller, called, target);
    } catch (IOException _) {
      closeBoth(caller, called);
    }
  }

  /// Reads `CONNECT host:port HTTP/1.1` and its headers.
  private static String target(InputStream in) throws IOException {
    var request = new StringBuilder();
    while (request.indexOf(END_OF_REQUEST) < 0) {
      int next = in.read();
      if (next < 0 || request.length() == REQUEST_BYTES_MAX) {
        throw new IOException("incomplete or oversized CONNECT request");
      }
      request.append((char) next);
    }
    var words = request.toString().split(" ", 3);
    if (!words[0].equals("CONNECT")) {
      throw new IOException("expected CONNECT, got " + words[0]);
    }
    return words[1];
  }

  private void pump(Socket from, Socket to, String target) {
    var buffer = new byte[BUFFER_BYTES];
    try {
      var in = from.getInputStream();
      var out = to.getOutputStream();
      if (oneWayDelay.isPositive()) {
        in = DelayedInput.start(in, oneWayDelay);
      }
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        awaitUnblocked(target);
        out.write(buffer, 0, length);
      }
    } catch (IOException _) {
      // One side disconnected; the other is closed below.
    }
    closeBoth(from, to);
  }

  private void awaitUnblocked(String target) {
    lock.lock();
    try {
      while (blocked.test(target)) {
        changed.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  private void closeBoth(Socket one, Socket other) {
    if (cut) {
      reset(one);
      reset(other);
    }
    closeQuietly(one);
    closeQuietly(other);
    sockets.remove(one);
    sockets.remove(other);
  }

  private static void reset(Socket socket) {
    try (socket) {
      socket.setSoLinger(true, 0);
    } catch (IOException _) {
      // It is closed already.
    }
  }

  private static void closeQuietly(AutoCloseable socket) {
    try {
      socket.close();
    } catch (Exception _) {
      // The other side closed it concurrently.
    }
  }
}

package dev.cairn.tools.drill;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/// An HTTP CONNECT proxy for one server's outgoing gRPC connections, which can partition them
/// without root. With a proxy per server, both ends of each connection are known.
///
/// A partitioned connection stalls, as with total packet loss, and continues when the partition
/// heals. Thread-safe.
final class PartitionProxy implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final String END_OF_REQUEST = "\r\n\r\n";
  private static final int REQUEST_BYTES_MAX = 8 << 10;
  private static final int BUFFER_BYTES = 64 << 10;

  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private Predicate<String> blocked = _ -> false;

  PartitionProxy() {
    try {
      listener = new ServerSocket(0, 0, LOOPBACK);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    Thread.ofPlatform().daemon().name("proxy-" + listener.getLocalPort()).start(this::accept);
  }

  /// The JVM options that route gRPC through this proxy, even to local addresses.
  List<String> jvmOptions() {
    return List.of(
        "-Dhttps.proxyHost=" + LOOPBACK.getHostAddress(),
        "-Dhttps.proxyPort=" + listener.getLocalPort(),
        "-Dhttp.nonProxyHosts=");
  }

  /// Blocks traffic to and from the targets (`host:port`) that match.
  void block(Predicate<String> called) {
    lock.lock();
    try {
      blocked = called;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Unblocks all traffic.
  void unblock() {
    block(_ -> false);
  }

  @Override
  public void close() {
    closeQuietly(listener);
    sockets.forEach(PartitionProxy::closeQuietly);
    unblock();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        var caller = listener.accept();
        Thread.ofVirtual().start(() -> serve(caller));
      } catch (IOException _) {
        // The listener was closed, which ends the loop, or the client disconnected.
      }
    }
  }

  private void serve(Socket caller) {
    var called = new Socket();
    sockets.add(caller);
    sockets.add(called);
    try {
      var target = target(caller.getInputStream());
      awaitUnblocked(target);
      int colon = target.lastIndexOf(':');
      int port = Integer.parseInt(target.substring(colon + 1));
      called.connect(new InetSocketAddress(target.substring(0, colon), port));
      caller.getOutputStream().write(("HTTP/1.1 200 OK" + END_OF_REQUEST).getBytes(US_ASCII));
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
    closeQuietly(one);
    closeQuietly(other);
    sockets.remove(one);
    sockets.remove(other);
  }

  private static void closeQuietly(AutoCloseable socket) {
    try {
      socket.close();
    } catch (Exception _) {
      // The other side closed it concurrently.
    }
  }
}

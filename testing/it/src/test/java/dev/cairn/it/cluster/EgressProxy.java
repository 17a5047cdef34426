package dev.cairn.it.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.regex.Pattern;

/// An HTTP CONNECT proxy (RFC 9110, 9.3.6) for all outgoing gRPC connections of one process, which
/// can be cut per destination. With one proxy per process, a test can create any network partition
/// on one machine without root.
///
/// Thread-safe.
final class EgressProxy implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Pattern REQUEST =
      Pattern.compile("CONNECT \\S+:(\\d+) HTTP/1\\.1\r\n.*", Pattern.DOTALL);
  private static final byte[] CONNECTED = "HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII);
  private static final int REQUEST_BYTES_MAX = 4 << 10;

  private final ServerSocket listener;
  private final ConcurrentMap<Integer, TcpForwarder> forwarders = new ConcurrentHashMap<>();

  EgressProxy() {
    try {
      listener = new ServerSocket();
      listener.bind(new InetSocketAddress(LOOPBACK, FreePorts.next()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofPlatform().daemon().name("outlet-" + listener.getLocalPort()).start(this::accept);
  }

  /// The JVM options that route a process through this proxy.
  List<String> jvmOptions() {
    return List.of(
        "-Dhttps.proxyHost=" + LOOPBACK.getHostAddress(),
        "-Dhttps.proxyPort=" + listener.getLocalPort(),
        // By default, local addresses bypass the proxy.
        "-Dhttp.nonProxyHosts=");
  }

  /// Sets the state of existing and future connections to `address` (`host:port`).
  void setState(String address, LinkState next) {
    forwarderFor(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1))).setState(next);
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    forwarders.values().forEach(forwarder -> forwarder.setState(LinkState.CUT));
  }

  private TcpForwarder forwarderFor(int port) {
    return forwarders.computeIfAbsent(
        port, _ -> new TcpForwarder(new InetSocketAddress(LOOPBACK, port)));
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        var client = listener.accept();
        Thread.ofVirtual().start(() -> connect(client));
      } catch (IOException _) {
        // The listener was closed, which ends the loop, or the client disconnected.
      }
    }
  }

  private void connect(Socket client) {
    try {
      forwarderFor(readTargetPort(client)).forward(client, CONNECTED);
    } catch (IOException _) {
      // The client disconnected before it sent a valid request.
    }
  }

  private static int readTargetPort(Socket client) throws IOException {
    var request = new StringBuilder();
    var in = client.getInputStream();
    while (request.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0 || request.length() > REQUEST_BYTES_MAX) {
        client.close();
        throw new IOException("no request: " + request);
      }
      request.append((char) next);
    }
    var match = REQUEST.matcher(request);
    if (!match.matches()) {
      client.close();
      throw new IOException("not a request to connect: " + request);
    }
    return Integer.parseInt(match.group(1));
  }
}

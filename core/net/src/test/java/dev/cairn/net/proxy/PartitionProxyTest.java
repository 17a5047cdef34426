package dev.cairn.net.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PartitionProxyTest {
  private static final InetAddress HERE = InetAddress.ofLiteral("127.0.0.1");

  @Test
  void aBlockedConnectionStallsAndThenResumes() throws IOException {
    try (var proxy = new PartitionProxy();
        var server = new ServerSocket(0, 1, HERE);
        var caller = new Socket(HERE, port(proxy))) {
      var target = "127.0.0.1:" + server.getLocalPort();
      send(caller, "CONNECT " + target + " HTTP/1.1\r\nhost: " + target + "\r\n\r\n");
      assertThat(receive(caller, 19)).isEqualTo("HTTP/1.1 200 OK\r\n\r\n");
      try (var called = server.accept()) {
        send(caller, "ping");
        assertThat(receive(called, 4)).isEqualTo("ping");

        proxy.block(target::equals);
        send(called, "late");
        caller.setSoTimeout(100);
        assertThatThrownBy(() -> receive(caller, 4)).isInstanceOf(SocketTimeoutException.class);

        proxy.unblock();
        caller.setSoTimeout(0);
        assertThat(receive(caller, 4)).isEqualTo("late");
      }
    }
  }

  @Test
  void aCutResetsCurrentAndNewConnectionsUntilItEnds() throws IOException {
    try (var server = new ServerSocket(0, 1, HERE);
        var proxy =
            PartitionProxy.inFrontOf(0, () -> Optional.of("127.0.0.1:" + server.getLocalPort()));
        var current = new Socket(HERE, port(proxy));
        var _ = server.accept()) {
      proxy.cut();
      assertThatThrownBy(() -> receive(current, 1)).isInstanceOf(SocketException.class);
      assertThatThrownBy(
              () -> {
                try (var refused = new Socket(HERE, port(proxy))) {
                  receive(refused, 1);
                }
              })
          .isInstanceOf(SocketException.class);

      proxy.unblock();
      try (var caller = new Socket(HERE, port(proxy));
          var called = server.accept()) {
        send(caller, "ping");
        assertThat(receive(called, 4)).isEqualTo("ping");
      }
      assertThat(proxy.acceptedConnections()).isEqualTo(3);
    }
  }

  private static int port(PartitionProxy proxy) {
    var option =
        proxy.jvmOptions().stream()
            .filter(one -> one.startsWith("-Dhttps.proxyPort="))
            .findFirst()
            .orElseThrow();
    return Integer.parseInt(option.substring(option.indexOf('=') + 1));
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(US_ASCII));
  }

  private static String receive(Socket socket, int length) throws IOException {
    return new String(socket.getInputStream().readNBytes(length), US_ASCII);
  }
}

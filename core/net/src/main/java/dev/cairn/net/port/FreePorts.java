package dev.cairn.net.port;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/// Allocates free ports on 127.0.0.1, each only once.
///
/// They are below the ephemeral range (32768 and up on Linux), so a port stays free while the
/// server that owns it is down. A port found by binding port 0 can be taken at any time by another
/// such bind or by an outgoing connection.
///
/// Concurrent JVMs take their ports from different blocks. A JVM reserves a block by listening on
/// its first port until it exits.
public final class FreePorts {
  private static final int FIRST = 21_000;
  private static final int BLOCK_SIZE = 100;
  private static final int BLOCKS = 110;
  private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

  private static int next;

  private FreePorts() {}

  /// The next free port.
  public static synchronized int next() {
    while (true) {
      if (RESERVATIONS.isEmpty() || next == RESERVATIONS.getLast().getLocalPort() + BLOCK_SIZE) {
        RESERVATIONS.add(reserveBlock());
        next = RESERVATIONS.getLast().getLocalPort() + 1;
      }
      int port = next++;
      if (isFree(port)) {
        return port;
      }
    }
  }

  private static ServerSocket reserveBlock() {
    long start = ProcessHandle.current().pid();
    for (int tried = 0; tried < BLOCKS; tried++) {
      try {
        int port = FIRST + Math.floorMod(start + tried, BLOCKS) * BLOCK_SIZE;
        return new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"));
      } catch (BindException _) {
        // Reserved already: try the next block.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    throw new IllegalStateException(
        "no free port from " + FIRST + " to " + (FIRST + BLOCKS * BLOCK_SIZE));
  }

  /// An `http` URL with the next free port.
  public static String nextUrl() {
    return "http://127.0.0.1:" + next();
  }

  /// The first of `count` consecutive free ports.
  public static synchronized int nextRange(int count) {
    int first = next();
    for (int port = first; port < first + count - 1; ) {
      int another = next();
      first = another == port + 1 ? first : another;
      port = another;
    }
    return first;
  }

  /// Whether the port can be bound.
  public static boolean isFree(int port) {
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
      return true;
    } catch (BindException _) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package dev.cairn.cli.playground;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/// Checks that all ports are free before any server starts, so that the error can name the
/// playground's own flag.
final class PortCheck {
  private PortCheck() {}

  static void checkAllFree(PlaygroundConfig.Ports ports, int stores) {
    var host = ports.listen(0).host();
    checkFree(host, ports.pd(), "PD", "--pd-port", ports.pd());
    for (int n = 0; n < stores; n++) {
      checkFree(host, ports.store() + n, "store " + (n + 1), "--store-port", ports.store());
      checkFree(
          host,
          ports.status() + n,
          "the status server of store " + (n + 1),
          "--status-port",
          ports.status());
    }
  }

  static void checkFree(String host, int port, String owner, String flag, int given) {
    requireValid(
        port >= 1 && port <= 65_535, flag + " " + given + " leaves no valid port for " + owner);
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(host, port));
    } catch (IOException e) {
      throw new CairnException(
          ErrorCode.ADDRESS_IN_USE,
          "port "
              + port
              + " for "
              + owner
              + " ("
              + flag
              + " "
              + given
              + (String.valueOf(e.getMessage()).contains("in use")
                  ? ") is in use"
                  : ") cannot be opened on " + host + ": " + e.getMessage()),
          e);
    }
  }
}

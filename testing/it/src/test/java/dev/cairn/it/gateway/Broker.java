package dev.cairn.it.gateway;

import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.ExternalProgram;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Mosquitto, with one port that needs mutual TLS and a password, and a plain one for devices.
final class Broker implements AutoCloseable {
  final int securePort = FreePorts.next();
  final int port = FreePorts.next();
  private final Path dir;
  private ExternalProgram program;

  /// `dir` has `ca.pem`, `server.pem` and `server.key`.
  Broker(Path dir, String password) throws IOException {
    this.dir = dir;
    Command.run(List.of("mosquitto_passwd", "-b", "-c", dir + "/users", "gateway", password), "")
        .assertSuccess();
    Files.writeString(
        dir.resolve("mosquitto.conf"),
        """
        per_listener_settings true
        user root
        max_queued_messages 0
        listener %1$d 127.0.0.1
        allow_anonymous true
        listener %2$d 127.0.0.1
        password_file %3$s/users
        cafile %3$s/ca.pem
        certfile %3$s/server.pem
        keyfile %3$s/server.key
        require_certificate true
        """
            .formatted(port, securePort, dir));
    start();
  }

  static boolean isInstalled() {
    return ExternalProgram.isInstalled("mosquitto")
        && ExternalProgram.isInstalled("mosquitto_pub")
        && ExternalProgram.isInstalled("prometheus");
  }

  /// Starts without sessions.
  void start() {
    program = ExternalProgram.start("mosquitto", "-c", dir + "/mosquitto.conf");
    program.awaitOutput(" running");
  }

  Mqtt5AsyncClient connectDevice() {
    var client = Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port).buildAsync();
    client.connect().join();
    return client;
  }

  @Override
  public void close() {
    program.close();
  }
}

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

/// Mosquitto, with a plain port, and optionally one that needs mutual TLS and a password.
public final class Broker implements AutoCloseable {
  final int securePort = FreePorts.next();
  public final int port = FreePorts.next();
  private final Path dir;
  private ExternalProgram program;

  /// Has only the plain port.
  public Broker(Path dir) throws IOException {
    this.dir = dir;
    configure("");
  }

  /// `dir` has `ca.pem`, `server.pem` and `server.key`.
  Broker(Path dir, String password) throws IOException {
    this.dir = dir;
    Command.run(List.of("mosquitto_passwd", "-b", "-c", dir + "/users", "gateway", password), "")
        .assertSuccess();
    configure(
        """
        listener %1$d 127.0.0.1
        password_file %2$s/users
        cafile %2$s/ca.pem
        certfile %2$s/server.pem
        keyfile %2$s/server.key
        require_certificate true
        """
            .formatted(securePort, dir));
  }

  private void configure(String listeners) throws IOException {
    Files.writeString(
        dir.resolve("mosquitto.conf"),
        """
        per_listener_settings true
        user root
        max_queued_messages 0
        listener %d 127.0.0.1
        allow_anonymous true
        %s\
        """
            .formatted(port, listeners));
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

  public Mqtt5AsyncClient connectDevice() {
    var client = Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port).buildAsync();
    client.connect().join();
    return client;
  }

  @Override
  public void close() {
    program.close();
  }
}

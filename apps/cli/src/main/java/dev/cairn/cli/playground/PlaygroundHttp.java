package dev.cairn.cli.playground;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.cli.http.HttpCommand;
import dev.cairn.http.HttpApiConfig;
import dev.cairn.http.HttpApiServer;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.TlsConfig;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The HTTP API of a playground, and its option.
final class PlaygroundHttp {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description =
          "Loopback port of the HTTP API. Default: 8379, or a free port if that is in use.")
  private @Nullable Integer port;

  private volatile @Nullable HttpApiServer server;

  /// Returns its URL.
  String start(PlaygroundConfig config) {
    try {
      return start(config, Objects.requireNonNullElse(port, HttpApiConfig.DEFAULT_PORT));
    } catch (CairnException e) {
      if (port != null || e.code() != ErrorCode.ADDRESS_IN_USE) {
        throw e;
      }
      stop();
      return start(config, 0);
    }
  }

  private String start(PlaygroundConfig config, int number) {
    var keyspace = config.stores().getFirst().storage().apiVersion() == 2 ? "DEFAULT" : "";
    var started =
        HttpCommand.newServer(
            HostPort.parse("127.0.0.1:" + number, "--http-port"),
            List.of(config.pdAddress()),
            TIMEOUT,
            TlsConfig.NONE,
            keyspace);
    server = started;
    return started.start();
  }

  void stop() {
    var running = server;
    if (running != null) {
      running.close();
    }
  }
}

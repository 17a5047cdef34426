package dev.cairn.cli.playground;

import static dev.cairn.base.error.InvalidInput.requireValid;

import dev.cairn.tools.tidb.TidbProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The playground's options for TiDB.
final class TidbOptions {
  private static final int PORT_DEFAULT = 4000;
  private static final int STATUS_PORT_DEFAULT = 10_080;

  @Option(
      names = "--db.binpath",
      paramLabel = "PATH",
      description = "Also run this tidb-server, for SQL.")
  private @Nullable Path binary;

  @Option(names = "--db.port", paramLabel = "PORT", description = "TiDB's SQL port. Default: 4000.")
  private @Nullable Integer port;

  @Option(
      names = "--db.status-port",
      paramLabel = "PORT",
      description = "TiDB's status port. Default: 10080.")
  private @Nullable Integer statusPort;

  @Option(
      names = "--db.config",
      paramLabel = "FILE",
      description = "TOML configuration file for TiDB.")
  private @Nullable Path configFile;

  /// Checks the options before any server starts.
  void check() {
    if (binary == null) {
      requireValid(
          port == null && statusPort == null && configFile == null,
          "--db.port, --db.status-port and --db.config need --db.binpath");
      return;
    }
    TidbProcess.checkBinary("--db.binpath", binary);
    requireValid(
        configFile == null || Files.isRegularFile(configFile),
        "--db.config " + configFile + " is not a file");
    PortCheck.checkFree(TidbProcess.HOST, port(), "TiDB", "--db.port", port());
    PortCheck.checkFree(
        TidbProcess.HOST,
        statusPort(),
        "the status server of TiDB",
        "--db.status-port",
        statusPort());
  }

  /// How to run TiDB in the playground, or null if it runs none.
  TidbProcess.@Nullable Config toConfig(PlaygroundConfig playground) {
    if (binary == null) {
      return null;
    }
    var arguments = new ArrayList<>(TidbProcess.onCairn(List.of(playground.pdAddress())));
    if (configFile != null) {
      arguments.add("--config=" + configFile.toAbsolutePath());
    }
    var dir = playground.dir().resolve("tidb");
    return new TidbProcess.Config(
        binary, dir, playground.log("tidb"), port(), statusPort(), arguments);
  }

  private int port() {
    return Objects.requireNonNullElse(port, PORT_DEFAULT);
  }

  private int statusPort() {
    return Objects.requireNonNullElse(statusPort, STATUS_PORT_DEFAULT);
  }
}

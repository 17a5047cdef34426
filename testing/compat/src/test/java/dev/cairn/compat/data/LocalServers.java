package dev.cairn.compat.data;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.OffsetClock;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.server.config.StoreServerConfig;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Settings and commands for servers in this JVM, on loopback ports that the system chooses.
public final class LocalServers {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private LocalServers() {}

  static PdConfig pd(Path directory) {
    return pd(directory, "");
  }

  /// @param tables further TOML tables
  static PdConfig pd(Path directory, String tables) {
    var toml = "data-dir = '" + directory + "'\nclient-urls = 'http://127.0.0.1:0'\n" + tables;
    return ConfigBinder.bind(PdConfig.defaults(), ConfigSource.toml("pd.toml", toml));
  }

  static StoreServerConfig store(Path directory, PdServer pd, RawFormat format) {
    return store(directory, pd, format, "");
  }

  /// @param tables further TOML tables
  static StoreServerConfig store(Path directory, PdServer pd, RawFormat format, String tables) {
    var toml =
        """
        [server]
        addr = "127.0.0.1:0"
        status-addr = "127.0.0.1:0"
        shutdown-wait = "0s"
        [storage]
        api-version = %d
        enable-ttl = %b
        [raftstore]
        pd-store-heartbeat-tick-interval = "200ms"
        [raft-engine]
        target-file-size = "1MiB"
        """
            .formatted(format == RawFormat.V2 ? 2 : 1, format.hasExpiry());
    return ConfigBinder.bind(
            StoreServerConfig.DEFAULT, ConfigSource.toml("store.toml", toml + tables))
        .withDataDir(directory)
        .withPdEndpoints(List.of(pd.clientAddress()));
  }

  /// The system's environment with a wall clock that starts at `start`.
  @SuppressWarnings("deprecation") // This class is also compiled against the releases.
  static Env envAt(Instant start) {
    var system = SystemEnv.create();
    var clock = new OffsetClock(system.clock());
    clock.shiftWallClock(Duration.ofMillis(start.toEpochMilli() - clock.wallMillis()));
    return new Env(clock, system.random(), system.disk(), system.loops());
  }

  /// The output of `cairn ctl`; see [#cairn(String)].
  static String ctl(PdServer pd, String arguments) {
    return cairn(pd, "ctl " + arguments);
  }

  /// The output of a `cairn` command for this cluster; see [#cairn(String)].
  static String cairn(PdServer pd, String arguments) {
    return cairn(arguments + " --pd " + pd.clientAddress());
  }

  /// The output of a `cairn` command. Throws [IllegalStateException] with the output if it fails.
  public static String cairn(String line) {
    var output = new StringWriter();
    var writer = new PrintWriter(output, true);
    if (Main.run(new Console(writer, writer), line.split(" ", -1)) != 0) {
      throw new IllegalStateException(line + ": " + output);
    }
    return output.toString();
  }
}

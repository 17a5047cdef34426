package dev.cairn.cli.server;

import dev.cairn.base.config.ConfigDialect;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.ConfigText;
import dev.cairn.base.config.LogFileConfig;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.log.LogSetup;
import dev.cairn.cli.terminal.Console;
import dev.cairn.net.access.AccessControl;
import dev.cairn.net.access.OwnCertificate;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/// The configuration and logging flags that the servers share.
public final class ServerFlags {
  private static final Logger log = LoggerFactory.getLogger(ServerFlags.class);

  @Option(
      names = {"--config", "-C"},
      paramLabel = "FILE",
      description =
          "TOML configuration file. Flags override it. Stores and PD also read the files of TiKV and its PD.")
  private @Nullable Path config;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "Set any configuration key, such as log.file.max-backups=10.")
  private List<String> settings = List.of();

  @Option(
      names = {"--log-file", "-f"},
      paramLabel = "FILE",
      description = "Log file. Default: standard error.")
  private @Nullable String logFile;

  @Option(
      names = {"-L", "--log-level"},
      paramLabel = "LEVEL",
      description = "Log level: debug, info, warn or error. Default: info.")
  private @Nullable String logLevel;

  @Option(names = "--metrics-addr", hidden = true)
  private @Nullable String metricsAddr;

  @Option(
      names = {"--print-config", "--print-sample-config"},
      description = "Check the configuration, print it as TOML and exit.")
  private boolean printConfig;

  @Option(
      names = "--config-check",
      description = "Check the configuration and the TLS and roles files that it names, and exit.")
  private boolean configCheck;

  public ServerFlags() {}

  /// The settings of the shared flags, to which a server adds its own.
  public ConfigSourceBuilder settings() {
    return new ConfigSourceBuilder()
        .with("--set", settings)
        .with("--log-file", "log.file.filename", logFile)
        .with("--log-level", "log.level", logLevel)
        .with("--metrics-addr", "metric.address", metricsAddr);
  }

  /// The file, then `flags`.
  public ConfigSource[] sources(ConfigSourceBuilder flags) {
    return flags.build(config);
  }

  /// Reports on a valid configuration as the flags ask, and returns whether to start the server.
  public boolean report(
      Console console,
      Record effective,
      TlsConfig tls,
      List<String> advertisedHosts,
      String rolesPath,
      String auditLogPath,
      Collection<String> withoutEffect) {
    if (!withoutEffect.isEmpty()) {
      // Not through the log, whose level may hide warnings.
      console.note("warning: " + ConfigDialect.warning(withoutEffect));
    }
    if (configCheck) {
      try (var loaded = Tls.once(tls)) {
        new OwnCertificate(loaded, advertisedHosts).require();
      }
      AccessControl.check(tls, rolesPath, auditLogPath, SystemEnv.create().disk());
    }
    if (printConfig) {
      console.say(ConfigText.toToml(effective).stripTrailing());
    } else if (configCheck) {
      console.say("config check successful");
    }
    return !printConfig && !configCheck;
  }

  public static void startLog(
      String level, LogFileConfig file, boolean redacts, Collection<String> withoutEffect) {
    if (file.filename().isEmpty()) {
      LogSetup.toStandardError(level);
    } else {
      LogSetup.toFile(file, level);
      if (!withoutEffect.isEmpty()) {
        log.atWarn().log(ConfigDialect.warning(withoutEffect));
      }
    }
    LogSetup.adjust(level, redacts);
  }
}

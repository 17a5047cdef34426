package dev.cairn.cli.gateway;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.cli.log.LogSetup;
import dev.cairn.cli.server.ConfigSourceBuilder;
import dev.cairn.cli.server.ServerLifecycle;
import dev.cairn.cli.terminal.CliCommand;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.gateway.Gateway;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// `cairn gateway`.
@Command(
    name = "gateway",
    description =
        "Stores device values from MQTT, OPC UA and OpenTelemetry, and serves them to Prometheus.",
    subcommands = {
      MapCommand.class,
      HistoryCommand.class,
      KeptCommand.class,
      ReplayCommand.class,
      DiscardCommand.class
    })
public final class GatewayCommand extends CliCommand {
  @SuppressWarnings("FieldCanBeFinal") // picocli sets it
  @Option(
      names = "--config",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "TOML configuration file. Default: gateway.toml.")
  private Path file = Path.of("gateway.toml");

  @Option(
      names = "--config-check",
      description = "Check the configuration and the mapping, and exit.")
  private boolean configCheck;

  @Option(names = "--end-with-parent", hidden = true)
  private boolean endWithParent;

  GatewayConfig config() {
    return GatewayConfig.of(ConfigSourceBuilder.read(file, "--config").getFirst());
  }

  Mapping mapping(GatewayConfig config) {
    return new Mapping(
        config.mapping().isEmpty()
            ? ConfigSource.toml("mapping", "")
            : ConfigSourceBuilder.read(file.resolveSibling(config.mapping()), "mapping")
                .getFirst());
  }

  @Override
  public Integer call() {
    var config = config();
    try (var gateway = new Gateway(config, mapping(config))) {
      if (configCheck) {
        say("config check successful");
        return Exit.OK;
      }
      LogSetup.toStandardError("info");
      if (endWithParent) {
        ServerLifecycle.exitWithParent();
      }
      gateway.start();
      note("serving http://" + config.statusAddr() + "/metrics and /ready");
      return ServerLifecycle.await(gateway::close, gateway.fatal());
    }
  }
}

package dev.cairn.cli.server;

import dev.cairn.pd.config.PdConfig;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import java.util.List;
import java.util.TreeSet;
import picocli.CommandLine;

/// Turns the flags of `cairn store` and `cairn pd` into configurations, with the commands' own
/// code.
public final class ServerCommandLines {
  private ServerCommandLines() {}

  /// The configuration of a store that shares its process.
  public static StoreServerConfig store(List<String> flags) {
    var command = parse(new StoreCommand(), flags);
    return TikvDialect.INSTANCE.bind(StoreServerConfig.DEFAULT, new TreeSet<>(), command.sources());
  }

  /// The configuration of a PD member.
  public static PdConfig pd(List<String> flags) {
    return parse(new PdCommand(), flags).bind(new TreeSet<>());
  }

  private static <T> T parse(T command, List<String> flags) {
    return CommandLine.populateCommand(command, flags.toArray(String[]::new));
  }
}

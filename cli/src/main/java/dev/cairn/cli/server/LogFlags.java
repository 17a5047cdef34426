package dev.cairn.cli.server;

import dev.cairn.cli.log.LogSetup;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The logging flags of a server.
final class LogFlags {
  @Option(
      names = {"--log-file", "-f"},
      paramLabel = "FILE",
      description = "Log file. Default: standard error.")
  private @Nullable Path file;

  @Option(
      names = {"-L", "--log-level"},
      paramLabel = "LEVEL",
      description = "Log level: debug, info, warn or error. Default: info.")
  private @Nullable String level;

  LogFlags() {}

  @Nullable String level() {
    return level;
  }

  void apply(String effectiveLevel, boolean redacts) {
    if (file == null) {
      LogSetup.toStandardError(effectiveLevel);
    } else {
      LogSetup.toFile(file, effectiveLevel);
    }
    LogSetup.adjust(effectiveLevel, redacts);
  }
}

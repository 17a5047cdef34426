package dev.cairn.server.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.Default;
import dev.cairn.base.config.LogFileConfig;
import dev.cairn.base.config.LogLevels;
import dev.cairn.base.config.Online;

/// The `[log]` section.
///
/// @param level Lowest level that is logged: `debug`, `info`, `warn` or `error`.
/// @param file The log file and its rotation.
public record LogSettings(
    @Default("info") @Online(AT_ONCE) String level, @Online(NEVER) LogFileConfig file) {
  public LogSettings {
    level = LogLevels.normalize(level);
  }
}

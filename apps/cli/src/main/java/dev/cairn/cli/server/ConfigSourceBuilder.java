package dev.cairn.cli.server;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects a server's configuration sources: an optional TOML file, overridden by flags.
public final class ConfigSourceBuilder {
  private final List<ConfigSource.Flag> flags = new ArrayList<>();

  /// Starts without flags.
  public ConfigSourceBuilder() {}

  /// Reads `file`, which was given with `flag`; empty if `file` is null.
  public static List<ConfigSource> read(@Nullable Path file, String flag) {
    if (file == null) {
      return List.of();
    }
    try {
      var name = file.toString();
      return List.of(
          ConfigSource.toml(name, ConfigEncoding.decode(name, Files.readAllBytes(file))));
    } catch (NoSuchFileException missing) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, flag + " " + file + " does not exist", missing);
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, flag + " " + file + " cannot be read: " + failed);
    }
  }

  /// Sets `key` unless `value` is null, which means that the flag was not given.
  public ConfigSourceBuilder with(String flag, String key, @Nullable Object value) {
    if (value != null) {
      flags.add(new ConfigSource.Flag(flag, key, value.toString()));
    }
    return this;
  }

  /// Sets `key` to the values of a flag that can be repeated, unless there are none.
  ConfigSourceBuilder withAll(String flag, String key, List<String> values) {
    return values.isEmpty() ? this : with(flag, key, String.join(",", values));
  }

  /// Adds the `key=value` settings given with `flag`.
  public ConfigSourceBuilder with(String flag, List<String> settings) {
    for (var setting : settings) {
      var equals = setting.indexOf('=');
      if (equals <= 0) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID, flag + " expects key=value, not \"" + setting + "\"");
      }
      flags.add(
          new ConfigSource.Flag(
              flag + " " + setting, setting.substring(0, equals), setting.substring(equals + 1)));
    }
    return this;
  }

  /// The sources in increasing precedence: the file, then the flags.
  public ConfigSource[] build(@Nullable Path file) {
    var sources = new ArrayList<>(read(file, "--config"));
    sources.add(ConfigSource.flags(flags));
    return sources.toArray(ConfigSource[]::new);
  }
}

package dev.cairn.cli.server;

import static dev.cairn.base.error.InvalidInput.requireValid;
import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.commons.io.input.BOMInputStream;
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
      return List.of(ConfigSource.toml(file.toString(), readText(file)));
    } catch (NoSuchFileException missing) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, flag + " " + file + " does not exist", missing);
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, flag + " " + file + " cannot be read: " + failed);
    }
  }

  /// Reads UTF-8, or what a byte order mark names. Bytes that do not fit are refused, because a
  /// guess could change a path or a label.
  private static String readText(Path file) throws IOException {
    var marked = BOMInputStream.builder().setByteOrderMarks(UTF_8, UTF_16LE, UTF_16BE);
    try (var in = marked.setInputStream(Files.newInputStream(file)).get()) {
      var charset = Charset.forName(Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8"));
      var bytes = ByteBuffer.wrap(in.readAllBytes());
      try {
        return charset.newDecoder().decode(bytes).toString();
      } catch (CharacterCodingException undecodable) {
        var line = 1 + charset.decode(bytes.flip()).chars().filter(c -> c == '\n').count();
        throw new CairnException(
            ErrorCode.CONFIG_INVALID,
            file + ":" + line + ": the file is not " + charset + "; save it as UTF-8",
            undecodable);
      }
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
      requireValid(equals > 0, flag + " expects key=value, not \"" + setting + "\"");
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

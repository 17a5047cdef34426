package dev.cairn.base.config;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.tomlj.Toml;
import org.tomlj.TomlTable;

/// A source of settings: a TOML document or command-line flags.
public sealed interface ConfigSource {

  /// Parses the TOML document `text`. `name`, a file name, prefixes error messages. A syntax error
  /// throws [ErrorCode#CONFIG_INVALID] with line and column.
  static ConfigSource toml(String name, String text) {
    var parsed = Toml.parse(text);
    if (parsed.hasErrors()) {
      var message =
          parsed.errors().stream()
              .map(error ->
                  name
                      + ":"
                      + error.position().line()
                      + ":"
                      + error.position().column()
                      + ": "
                      + String.valueOf(error.getMessage()).replace('\n', ' '))
              .collect(Collectors.joining("; "));
      throw new CairnException(ErrorCode.CONFIG_INVALID, message);
    }
    return new Document(name, parsed, Set.of());
  }

  /// Settings from command-line flags.
  static ConfigSource flags(List<Flag> flags) {
    var byKey = new LinkedHashMap<String, Flag>();
    for (var flag : flags) {
      byKey.put(flag.key(), flag);
    }
    return new Flags(byKey);
  }

  /// One setting from a command line.
  ///
  /// @param name the flag as typed, such as `--addr`; prefixes error messages
  /// @param key the dotted key, such as `server.addr`
  /// @param value the value as text; a list is comma-separated, a map is `k=v,k=v`
  record Flag(String name, String key, String value) {}

  /// A parsed document.
  ///
  /// @param skipped the dotted keys that [ConfigDialect] has handled, which are not bound
  record Document(String name, TomlTable root, Set<String> skipped) implements ConfigSource {
    /// The file name and, if known, the line of a key.
    String location(List<String> path) {
      var position = root.inputPositionOf(path);
      return position == null ? name : name + ":" + position.line();
    }
  }

  /// Flags by key.
  record Flags(Map<String, Flag> byKey) implements ConfigSource {}
}

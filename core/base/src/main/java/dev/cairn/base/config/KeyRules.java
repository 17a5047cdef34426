package dev.cairn.base.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Building blocks for the rules of a [ConfigDialect].
public final class KeyRules {
  private static final String REDACT = "security.redact-info-log";
  private static final String METHOD = "security.encryption.data-encryption-method";
  private static final String PLAINTEXT = "plaintext";

  private KeyRules() {}

  /// The rules that TiKV's and PD's files share, in a mutable map.
  public static Map<String, KeyRule> common() {
    var rules = new HashMap<String, KeyRule>();
    rules.put("log-level", KeyRule.renamedTo("log.level"));
    rules.put("log-file", KeyRule.renamedTo("log.file.filename"));
    rules.put(REDACT, new KeyRule.Applied(REDACT, KeyRules::redaction));
    rules.put(METHOD, new KeyRule.Applied(METHOD, name -> name.isEmpty() ? PLAINTEXT : name));
    return rules;
  }

  /// The defaults that follow from other settings of `config`: encryption at rest turns on the
  /// redaction of logs.
  static List<ConfigSource.Flag> impliedDefaults(Record config) {
    var method = ConfigText.toMap(config).get(METHOD);
    return method == null || ConfigText.toFlag(method).equals(PLAINTEXT)
        ? List.of()
        : List.of(new ConfigSource.Flag(METHOD, REDACT, "true"));
  }

  /// `marker` asks for user data to be marked for later removal. Removing it at once is safe.
  private static String redaction(String value) {
    if (value.matches("(?i)marker|on")) {
      return "true";
    }
    return value.equalsIgnoreCase("off") ? "false" : value;
  }

  /// Reads the keys without effect from a resource of `owner`. It has key names separated by white
  /// space, under `[table]` headers. Lines that start with `#` are comments.
  public static Map<String, KeyRule> withoutEffect(Class<?> owner, String resource) {
    String text;
    try (var in = Objects.requireNonNull(owner.getResourceAsStream(resource), resource)) {
      text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var rules = new HashMap<String, KeyRule>();
    var prefix = "";
    for (var line : text.lines().toList()) {
      if (line.startsWith("[")) {
        prefix = line.substring(1, line.indexOf(']')) + ".";
      } else if (!line.isBlank() && !line.startsWith("#")) {
        for (var name : line.strip().split(" ", -1)) {
          rules.put(prefix + name, new KeyRule.WithoutEffect());
        }
      }
    }
    return rules;
  }
}

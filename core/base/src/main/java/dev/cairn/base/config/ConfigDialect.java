package dev.cairn.base.config;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.tomlj.TomlArray;
import org.tomlj.TomlTable;

/// Reads settings that were written for TiKV or PD into a configuration record. A key is bound as
/// it is, handled by its [KeyRule], or refused as unknown. Immutable.
///
/// @param <T> a record that [ConfigBinder] can bind
public final class ConfigDialect<T extends Record> {
  private final Map<String, KeyRule> rules;
  private final Set<String> ownKeys;
  private final Set<String> tables = new HashSet<>();

  /// `rules` are by dotted key. A rule for a table covers everything in it.
  public ConfigDialect(Class<T> type, Map<String, KeyRule> rules) {
    this.rules = Map.copyOf(rules);
    this.ownKeys = Set.copyOf(KeyNames.all(type));
    for (var keys : List.of(ownKeys, this.rules.keySet())) {
      for (var key : keys) {
        for (int dot = key.indexOf('.'); dot > 0; dot = key.indexOf('.', dot + 1)) {
          tables.add(key.substring(0, dot));
        }
      }
    }
  }

  /// The text of the one warning about `keys`, which have no effect.
  public static String warning(Collection<String> keys) {
    return "these settings have no effect in Cairn: " + String.join(", ", keys);
  }

  /// Like [ConfigBinder#bind], and adds the keys that have no effect to `withoutEffect`. Within a
  /// source, a key takes precedence over its other names.
  public T bind(T defaults, Collection<String> withoutEffect, ConfigSource... sources) {
    var config = bindAll(defaults, withoutEffect, sources);
    var implied = KeyRules.impliedDefaults(config);
    return implied.isEmpty()
        ? config
        : bindAll(
            ConfigBinder.bind(defaults, ConfigSource.flags(implied)), new ArrayList<>(), sources);
  }

  private T bindAll(T defaults, Collection<String> withoutEffect, ConfigSource... sources) {
    var config = defaults;
    for (var source : sources) {
      var translation = new Translation(withoutEffect);
      var translated =
          source instanceof ConfigSource.Document document
              ? translation.of(document)
              : translation.of((ConfigSource.Flags) source);
      try {
        config = ConfigBinder.bind(config, translated);
      } catch (CairnException e) {
        if (e.code() != ErrorCode.CONFIG_INVALID) {
          throw e;
        }
        translation.problems.add(String.valueOf(e.getMessage()));
      }
      if (!translation.problems.isEmpty()) {
        throw new CairnException(ErrorCode.CONFIG_INVALID, String.join("; ", translation.problems));
      }
    }
    return config;
  }

  /// The record's name for `key`.
  public String ownName(String key) {
    return rules.get(key) instanceof KeyRule.Applied applied ? applied.key() : key;
  }

  /// Translates one setting; empty if there is nothing to set. A key that has no effect is added to
  /// `withoutEffect`, and a key without a rule is returned as it is. Throws [CairnException] with
  /// CONFIG_INVALID if the setting is refused.
  public Optional<ConfigSource.Flag> translate(
      ConfigSource.Flag flag, Collection<String> withoutEffect) {
    var rule = ruleOf(flag.key());
    if (rule == null) {
      return Optional.of(flag);
    } else if (rule instanceof KeyRule.Applied applied) {
      try {
        return Optional.of(
            new ConfigSource.Flag(
                flag.name(), applied.key(), applied.convert().apply(flag.value())));
      } catch (IllegalArgumentException e) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID, flag.name() + " expects " + e.getMessage(), e);
      }
    } else if (rule instanceof KeyRule.Refused refused) {
      if (!refused.isHarmless().test(flag.value())) {
        throw new CairnException(
            ErrorCode.CONFIG_INVALID, flag.name() + " is not supported: " + refused.reason());
      }
    } else {
      withoutEffect.add(flag.key());
    }
    return Optional.empty();
  }

  private @Nullable KeyRule ruleOf(String key) {
    var rule = rules.get(key);
    for (int dot = key.lastIndexOf('.');
        rule == null && dot > 0;
        dot = key.lastIndexOf('.', dot - 1)) {
      if (rules.get(key.substring(0, dot)) instanceof KeyRule.WithoutEffect inherited) {
        rule = inherited;
      }
    }
    return rule;
  }

  private static String text(@Nullable Object value) {
    if (value instanceof TomlArray array) {
      return array.toList().stream().map(ConfigDialect::text).collect(Collectors.joining(","));
    }
    return value instanceof TomlTable table ? table.toJson() : String.valueOf(value);
  }

  /// Translates one source, collecting all problems.
  private final class Translation {
    private final Collection<String> withoutEffect;
    private final List<String> problems = new ArrayList<>();
    private final List<ConfigSource.Flag> renamed = new ArrayList<>();
    private final List<ConfigSource.Flag> own = new ArrayList<>();
    private final Set<String> skipped = new HashSet<>();

    Translation(Collection<String> withoutEffect) {
      this.withoutEffect = withoutEffect;
    }

    ConfigSource[] of(ConfigSource.Flags flags) {
      for (var flag : flags.byKey().values()) {
        if (ownKeys.contains(flag.key()) || ruleOf(flag.key()) != null) {
          add(flag);
        } else {
          reportUnknown(flag.name(), flag.key());
        }
      }
      return new ConfigSource[] {flags()};
    }

    ConfigSource[] of(ConfigSource.Document document) {
      walk(document, document.root(), List.of());
      return new ConfigSource[] {
        flags(), new ConfigSource.Document(document.name(), document.root(), skipped)
      };
    }

    private ConfigSource flags() {
      var all = new ArrayList<>(renamed);
      all.addAll(own);
      return ConfigSource.flags(all);
    }

    private void walk(ConfigSource.Document document, TomlTable table, List<String> parent) {
      for (var name : table.keySet()) {
        var path = new ArrayList<>(parent);
        path.add(name);
        var key = String.join(".", path);
        var value = table.get(List.of(name));
        var where = document.location(path);
        if (!ownKeys.contains(key)) {
          skipped.add(key);
        }
        if (rules.containsKey(key)) {
          applyRule(where, key, value);
        } else if (tables.contains(key) && value instanceof TomlTable inner) {
          walk(document, inner, path);
        } else if (!ownKeys.contains(key) && tables.contains(key)) {
          problems.add(where + ": '" + key + "' expects a table");
        } else if (!ownKeys.contains(key)) {
          reportUnknown(where, key);
        }
      }
    }

    private void applyRule(String where, String key, @Nullable Object value) {
      if (value instanceof TomlTable table) {
        if (rules.get(key) instanceof KeyRule.Applied) {
          skipped.add(key);
          problems.add(where + ": '" + key + "' expects a value, not a table");
          return;
        } else if (table.isEmpty()) {
          return;
        }
      }
      var flag = new ConfigSource.Flag(where + ": '" + key + "'", key, text(value));
      // An unchanged value stays in the document, where its TOML type is checked.
      if (add(flag)) {
        skipped.add(key);
      } else {
        own.remove(flag);
      }
    }

    /// Returns whether a rule changed, dropped or refused the setting.
    private boolean add(ConfigSource.Flag flag) {
      try {
        var translated = translate(flag, withoutEffect);
        translated.ifPresent(
            result -> (result.key().equals(flag.key()) ? own : renamed).add(result));
        return !translated.equals(Optional.of(flag));
      } catch (CairnException e) {
        problems.add(String.valueOf(e.getMessage()));
        return true;
      }
    }

    /// Cairn's own keys come first, so that they are suggested in a tie.
    private void reportUnknown(String where, String key) {
      var known = new ArrayList<>(new TreeSet<>(ownKeys));
      known.addAll(new TreeSet<>(rules.keySet()));
      known.addAll(new TreeSet<>(tables));
      problems.add(ConfigBinder.unknownKeyMessage(where, key, known));
    }
  }
}

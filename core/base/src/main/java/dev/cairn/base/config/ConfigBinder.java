package dev.cairn.base.config;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.tomlj.TomlTable;

/// Binds settings to a configuration record.
///
/// A component's type is one of: a nested record (a table), `String`, `boolean`, `int`, `long`,
/// `double`, [java.time.Duration], [ByteSize], [java.nio.file.Path], an enum (in kebab-case),
/// `List<String>`, `Map<String, String>`. An [IllegalArgumentException] from a record's constructor
/// is reported as an invalid setting.
///
/// All problems of a source are reported in one [CairnException] with code
/// [ErrorCode#CONFIG_INVALID]: an unknown key with file, line and the closest known key; a wrong
/// type with file, line, key and the expected type.
public final class ConfigBinder {
  private ConfigBinder() {}

  /// Returns `defaults` overridden by `sources`. Later sources win.
  public static <T extends Record> T bind(T defaults, ConfigSource... sources) {
    var config = defaults;
    for (var source : sources) {
      config = bindOne(config, source);
    }
    return config;
  }

  private static <T extends Record> T bindOne(T base, ConfigSource source) {
    var problems = new ArrayList<String>();
    var knownKeys = KeyNames.all(base.getClass());
    Record bound;
    if (source instanceof ConfigSource.Document document) {
      bound =
          new DocumentBinding(document, knownKeys, problems).bind(base, document.root(), List.of());
    } else {
      var flags = (ConfigSource.Flags) source;
      rejectUnknownFlags(flags, knownKeys, problems);
      bound = new FlagBinding(flags, problems).bind(base, "");
    }
    if (!problems.isEmpty()) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, String.join("; ", problems));
    }
    @SuppressWarnings("unchecked")
    var result = (T) bound;
    return result;
  }

  private static void rejectUnknownFlags(
      ConfigSource.Flags flags, List<String> knownKeys, List<String> problems) {
    for (var flag : flags.byKey().values()) {
      if (!knownKeys.contains(flag.key())) {
        problems.add(unknownKeyMessage(flag.name(), flag.key(), knownKeys));
      }
    }
  }

  static String unknownKeyMessage(String where, String key, List<String> knownKeys) {
    var nearest = KeyNames.nearest(key, knownKeys);
    return where
        + ": unknown key '"
        + key
        + "'"
        + nearest.map(candidate -> "; did you mean '" + candidate + "'?").orElse("");
  }

  private static Record rebuild(
      Record base, @Nullable Object[] values, String where, List<String> problems) {
    try {
      return ConfigRecords.create(base.getClass(), values);
    } catch (IllegalArgumentException invalid) {
      problems.add(where + ": " + invalid.getMessage());
      return base;
    } catch (RuntimeException e) {
      throw new CairnException(ErrorCode.BUG, base.getClass() + " threw in its constructor", e);
    }
  }

  /// Binds one TOML document, collecting all problems.
  private record DocumentBinding(
      ConfigSource.Document document, List<String> knownKeys, List<String> problems) {
    Record bind(Record base, TomlTable table, List<String> path) {
      var components = base.getClass().getRecordComponents();
      var values = new @Nullable Object[components.length];
      Set<String> unboundKeys = new LinkedHashSet<>(table.keySet());
      unboundKeys.removeIf(key -> document.skipped().contains(join(append(path, key))));
      for (int i = 0; i < components.length; i++) {
        var key = KeyNames.kebab(components[i].getName());
        var current = ValueTypes.read(components[i], base);
        if (unboundKeys.remove(key)) {
          values[i] = value(components[i], current, table.get(List.of(key)), append(path, key));
        } else {
          values[i] = current;
        }
      }
      for (var key : unboundKeys) {
        var unknownPath = append(path, key);
        problems.add(
            unknownKeyMessage(location(unknownPath), String.join(".", unknownPath), knownKeys));
      }
      var where = path.isEmpty() ? document.name() : location(path) + ": [" + join(path) + "]";
      return rebuild(base, values, where, problems);
    }

    private @Nullable Object value(
        RecordComponent component,
        @Nullable Object current,
        @Nullable Object found,
        List<String> path) {
      if (current instanceof Record nested && KeyNames.isTable(component.getType())) {
        if (found instanceof TomlTable inner) {
          return bind(nested, inner, path);
        }
        problems.add(location(path) + ": '" + join(path) + "' expects a table");
        return current;
      }
      try {
        return ValueTypes.fromToml(component, found);
      } catch (IllegalArgumentException e) {
        problems.add(location(path) + ": '" + join(path) + "' expects " + e.getMessage());
        return current;
      }
    }

    private String location(List<String> path) {
      return document.location(path);
    }

    private static String join(List<String> path) {
      return String.join(".", path);
    }

    private static List<String> append(List<String> path, String key) {
      var extended = new ArrayList<>(path);
      extended.add(key);
      return extended;
    }
  }

  /// Binds command-line flags, collecting all problems.
  private record FlagBinding(ConfigSource.Flags flags, List<String> problems) {
    Record bind(Record base, String prefix) {
      var components = base.getClass().getRecordComponents();
      var values = new @Nullable Object[components.length];
      var overridden = new ArrayList<String>();
      for (int i = 0; i < components.length; i++) {
        values[i] = value(components[i], ValueTypes.read(components[i], base), prefix, overridden);
      }
      return overridden.isEmpty()
          ? base
          : rebuild(base, values, String.join(", ", overridden), problems);
    }

    private @Nullable Object value(
        RecordComponent component,
        @Nullable Object current,
        String prefix,
        List<String> overridden) {
      var key = prefix + KeyNames.kebab(component.getName());
      if (current instanceof Record nested && KeyNames.isTable(component.getType())) {
        var bound = bind(nested, key + ".");
        if (!bound.equals(nested)) {
          overridden.add(key);
        }
        return bound;
      }
      var flag = flags.byKey().get(key);
      if (flag == null) {
        return current;
      }
      overridden.add(flag.name());
      try {
        return ValueTypes.fromText(component, flag.value());
      } catch (IllegalArgumentException e) {
        problems.add(flag.name() + " expects " + e.getMessage());
        return current;
      }
    }
  }
}

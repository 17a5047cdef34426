package dev.cairn.base.config;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Creates configuration records without listing their components.
public final class ConfigRecords {
  private ConfigRecords() {}

  /// The record in which every key has its [Default].
  public static <T extends Record> T defaults(Class<T> type) {
    return create(
        type, Arrays.stream(type.getRecordComponents()).map(ConfigRecords::defaultOf).toArray());
  }

  private static Object defaultOf(RecordComponent component) {
    var declared = component.getAnnotation(Default.class);
    if (KeyNames.isTable(component.getType())) {
      var table = defaults(component.getType().asSubclass(Record.class));
      return declared == null ? table : override(table, name(component), declared.value());
    } else if (declared == null) {
      throw new CairnException(ErrorCode.BUG, name(component) + " has no @Default");
    }
    try {
      return ValueTypes.fromText(component, declared.value());
    } catch (IllegalArgumentException e) {
      throw new CairnException(
          ErrorCode.BUG, "the @Default of " + name(component) + " expects " + e.getMessage(), e);
    }
  }

  private static <T extends Record> T override(T table, String name, String pairs) {
    var flags =
        ValueTypes.parsePairs(pairs).entrySet().stream()
            .map(pair -> new ConfigSource.Flag(name, pair.getKey(), pair.getValue()))
            .toList();
    return ConfigBinder.bind(table, ConfigSource.flags(flags));
  }

  /// A copy of `table` with the keys of `pairs`, which is `key=value,...` as in [Default].
  public static <T extends Record> T with(T table, String pairs) {
    return override(table, table.getClass().getSimpleName(), pairs);
  }

  private static String name(RecordComponent component) {
    return component.getDeclaringRecord().getSimpleName() + "." + component.getName();
  }

  /// A copy of `config` with `changes`, which are by component name. Throws what the record's
  /// constructor throws.
  public static <T extends Record> T copy(T config, Map<String, ?> changes) {
    @SuppressWarnings("unchecked") // a record class is final
    var type = (Class<T>) config.getClass();
    var remaining = new HashMap<>(changes);
    var components = type.getRecordComponents();
    var values = new @Nullable Object[components.length];
    for (int i = 0; i < components.length; i++) {
      var changed = remaining.remove(components[i].getName());
      values[i] = changed != null ? changed : ValueTypes.read(components[i], config);
    }
    if (!remaining.isEmpty()) {
      throw new CairnException(
          ErrorCode.BUG, type.getSimpleName() + " has no component " + remaining.keySet());
    }
    return create(type, values);
  }

  /// Calls the canonical constructor, and throws what it throws.
  static <T extends Record> T create(Class<T> type, @Nullable Object[] values) {
    var types =
        Arrays.stream(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    try {
      var constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      return constructor.newInstance(values);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof RuntimeException thrown) {
        throw thrown;
      }
      throw new CairnException(ErrorCode.BUG, type + " threw in its constructor", e);
    } catch (ReflectiveOperationException e) {
      throw new CairnException(ErrorCode.BUG, type + " cannot be instantiated", e);
    }
  }
}

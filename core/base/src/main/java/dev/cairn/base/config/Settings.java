package dev.cairn.base.config;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives a component the current record of its table, by the record's type. A component that reads
/// it at each use follows online changes. Thread-safe.
public final class Settings {
  /// The records that were looked up in one version of the configuration.
  private record Cache(Record config, Map<Class<?>, Record> records) {}

  private record Tables(List<Record> records) {}

  /// Every key has its [Default]. For tests.
  public static final Settings DEFAULTS = defaultsWith();

  private final Supplier<? extends Record> config;
  private final boolean usesDefaults;
  private volatile Cache cache = new Cache(new Tables(List.of()), Map.of());

  private Settings(Supplier<? extends Record> config, boolean usesDefaults) {
    this.config = config;
    this.usesDefaults = usesDefaults;
  }

  /// The records nested in `config`, which returns the same instance until a setting changes.
  public static Settings of(Supplier<? extends Record> config) {
    return new Settings(config, false);
  }

  /// Like [#DEFAULTS], except for the given tables.
  public static Settings defaultsWith(Record... tables) {
    var root = new Tables(List.of(tables));
    return new Settings(() -> root, true);
  }

  /// The record in effect now. It costs one lookup in a map.
  @SuppressWarnings("ReferenceEquality") // comparing all keys would cost more than the lookup
  public <T extends Record> T get(Class<T> type) {
    var current = config.get();
    var cached = cache;
    if (cached.config != current) {
      cached = new Cache(current, new ConcurrentHashMap<>());
      cache = cached;
    }
    var table = cached.records.get(type);
    if (table == null) {
      table = find(current, type);
      cached.records.put(type, table);
    }
    return type.cast(table);
  }

  private Record find(Record root, Class<? extends Record> type) {
    var found = withNested(root).filter(type::isInstance).toList();
    if (found.isEmpty() && usesDefaults) {
      return ConfigRecords.defaults(type);
    } else if (found.size() != 1) {
      throw new CairnException(
          ErrorCode.BUG, type.getName() + " must be named exactly once in the configuration");
    }
    return found.get(0);
  }

  private static Stream<Record> withNested(@Nullable Object value) {
    if (value instanceof Tables tables) {
      return tables.records.stream().flatMap(Settings::withNested);
    }
    return value instanceof Record record
        ? Stream.concat(
            Stream.of(record),
            Stream.of(record.getClass().getRecordComponents())
                .flatMap(component -> withNested(ValueTypes.read(component, record))))
        : Stream.empty();
  }
}

package dev.cairn.base.config;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives a package its own settings record, without the layers above it naming that record.
/// Thread-safe.
public final class Settings {
  /// The records that were looked up in one version of the configuration.
  private record Cache(Record config, Map<Class<?>, Record> records) {}

  private record Empty() {}

  /// Every key has its [Default]. For tests, the simulator and PD.
  public static final Settings DEFAULTS = defaultsWith(new Empty());

  private final Supplier<? extends Record> config;
  private final boolean usesDefaults;
  private volatile Cache cache = new Cache(new Empty(), Map.of());

  private Settings(Supplier<? extends Record> config, boolean usesDefaults) {
    this.config = config;
    this.usesDefaults = usesDefaults;
  }

  /// The records nested in `config`, which returns the same instance until a setting changes.
  public static Settings of(Supplier<? extends Record> config) {
    return new Settings(config, false);
  }

  /// Like [#DEFAULTS], except for one record.
  public static Settings defaultsWith(Record record) {
    return new Settings(() -> record, true);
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
    return type.cast(cached.records.computeIfAbsent(type, unused -> find(current, type)));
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
    return value instanceof Record record
        ? Stream.concat(
            Stream.of(record),
            Stream.of(record.getClass().getRecordComponents())
                .flatMap(component -> withNested(ValueTypes.read(component, record))))
        : Stream.empty();
  }
}

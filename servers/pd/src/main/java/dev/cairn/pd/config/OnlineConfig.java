package dev.cairn.pd.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.ConfigText;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A configuration group that can be changed online. Only changed values are persisted. The rest
/// come from the startup configuration, so a new default or an edited file takes effect. Not
/// thread-safe.
///
/// @param <T> a record that [ConfigBinder] can bind
public final class OnlineConfig<T extends Record> {
  private static final Logger log = LoggerFactory.getLogger(OnlineConfig.class);

  private final MetaStore meta;
  private final String group;
  private final T initial;
  private T current;

  /// Loads the group's persisted changes from `meta` and applies them over `initial`.
  public OnlineConfig(MetaStore meta, String group, T initial) {
    this.meta = meta;
    this.group = group;
    this.initial = initial;
    this.current = initial;
    var persisted = new TreeMap<String, String>();
    for (var pair : meta.range(MetaKeys.settings(group), Integer.MAX_VALUE)) {
      persisted.put(MetaKeys.name(pair.key()), new String(pair.value(), UTF_8));
    }
    try {
      // Bind all at once, because some values are only valid together.
      current = bind(initial, persisted);
    } catch (CairnException e) {
      applyIndividually(persisted);
    }
  }

  private void applyIndividually(Map<String, String> persisted) {
    persisted.forEach((name, text) -> {
      try {
        current = bind(current, Map.of(name, text));
      } catch (CairnException e) {
        // Written by another version of PD.
        log.atWarn()
            .addKeyValue("setting", name)
            .addKeyValue("value", text)
            .setCause(e)
            .log("ignoring invalid persisted config value; using the startup value");
      }
    });
  }

  /// The current configuration.
  public T get() {
    return current;
  }

  /// The configuration with `changes` applied. Throws like [#update], but changes nothing.
  public T with(Map<String, String> changes) {
    return bind(current, changes);
  }

  /// Validates `changes`. Throws like [#update], but changes nothing.
  public void validate(Map<String, String> changes) {
    var _ = with(changes);
  }

  /// Applies `changes` (text values by key) atomically, or throws a CairnException that describes
  /// the invalid one. Durable when this returns.
  public void update(Map<String, String> changes) {
    if (changes.isEmpty()) {
      return;
    }
    var next = bind(current, changes);
    var batch = new MetaBatch();
    var values = ConfigText.toMap(next);
    for (String name : changes.keySet()) {
      var value = values.get(name);
      if (value != null) {
        batch.put(MetaKeys.setting(group, name), ConfigText.toFlag(value).getBytes(UTF_8));
      }
    }
    meta.apply(batch);
    current = next;
    log.atInfo().addKeyValue("group", group).addKeyValue("changes", changes).log("config updated");
  }

  /// Reverts to the startup configuration. Durable when this returns.
  public void reset() {
    var batch = new MetaBatch();
    meta.range(MetaKeys.settings(group), Integer.MAX_VALUE)
        .forEach(pair -> batch.delete(pair.key()));
    meta.apply(batch);
    current = initial;
  }

  private static <T extends Record> T bind(T base, Map<String, String> changes) {
    List<ConfigSource.Flag> flags = new ArrayList<>();
    changes.forEach((name, text) -> flags.add(new ConfigSource.Flag(name, name, text)));
    return ConfigBinder.bind(base, ConfigSource.flags(flags));
  }
}

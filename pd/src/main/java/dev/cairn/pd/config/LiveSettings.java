package dev.cairn.pd.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.ConfigText;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.meta.MetaStore;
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
public final class LiveSettings<T extends Record> {
  private static final Logger log = LoggerFactory.getLogger(LiveSettings.class);

  private final MetaStore meta;
  private final String group;
  private final T start;
  private T now;

  /// Loads the group's persisted changes from `meta` and applies them over `start`.
  public LiveSettings(MetaStore meta, String group, T start) {
    this.meta = meta;
    this.group = group;
    this.start = start;
    this.now = start;
    var kept = new TreeMap<String, String>();
    for (var pair : meta.range(MetaKeys.settings(group), Integer.MAX_VALUE)) {
      kept.put(MetaKeys.name(pair.key()), new String(pair.value(), UTF_8));
    }
    try {
      // Bind all at once, because some values are only valid together.
      now = bound(start, kept);
    } catch (CairnException e) {
      takeOneByOne(kept);
    }
  }

  private void takeOneByOne(Map<String, String> kept) {
    kept.forEach((name, text) -> {
      try {
        now = bound(now, Map.of(name, text));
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
    return now;
  }

  /// The configuration with `changes` applied. Throws like [#change], but changes nothing.
  public T with(Map<String, String> changes) {
    return bound(now, changes);
  }

  /// Validates `changes`. Throws like [#change], but changes nothing.
  public void check(Map<String, String> changes) {
    var _ = with(changes);
  }

  /// Applies `changes` (text values by key) atomically, or throws a CairnException that describes
  /// the invalid one. Durable when this returns.
  public void change(Map<String, String> changes) {
    if (changes.isEmpty()) {
      return;
    }
    var next = bound(now, changes);
    var batch = new MetaBatch();
    var values = ConfigText.toMap(next);
    for (String name : changes.keySet()) {
      var value = values.get(name);
      if (value != null) {
        batch.put(MetaKeys.setting(group, name), ConfigText.toFlag(value).getBytes(UTF_8));
      }
    }
    meta.apply(batch);
    now = next;
    log.atInfo().addKeyValue("group", group).addKeyValue("changes", changes).log("config updated");
  }

  /// Reverts to the startup configuration. Durable when this returns.
  public void reset() {
    var batch = new MetaBatch();
    meta.range(MetaKeys.settings(group), Integer.MAX_VALUE)
        .forEach(pair -> batch.delete(pair.key()));
    meta.apply(batch);
    now = start;
  }

  private static <T extends Record> T bound(T base, Map<String, String> changes) {
    List<ConfigSource.Flag> flags = new ArrayList<>();
    changes.forEach((name, text) -> flags.add(new ConfigSource.Flag(name, name, text)));
    return ConfigBinder.bind(base, ConfigSource.flags(flags));
  }
}

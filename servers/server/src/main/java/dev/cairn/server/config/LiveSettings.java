package dev.cairn.server.config;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.ConfigText;
import dev.cairn.base.config.KeyNames;
import dev.cairn.base.config.Online.Effect;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.LineFile;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.server.memory.MemoryPlan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The configuration of a running store: the startup configuration plus online changes. The changes
/// are kept in the file `SETTINGS` of the data directory and override the configuration of later
/// starts.
///
/// Each key declares with [dev.cairn.base.config.Online] when its change takes effect. Thread-safe.
public final class LiveSettings {
  private static final String FILE = "SETTINGS";

  private final StoreServerConfig startup;
  private final MemoryPlan memory;
  private final LineFile file;
  private final List<Consumer<StoreServerConfig>> listeners = new ArrayList<>();
  private final Settings tables = Settings.of(this::get);
  private SortedMap<String, String> changed;
  private volatile StoreServerConfig effective;

  private LiveSettings(StoreServerConfig startup, MemoryPlan memory, LineFile file)
      throws IOException {
    this.startup = startup;
    this.memory = memory;
    this.file = file;
    this.changed = file.read();
    this.effective = applyChanges(startup, changed);
    CrossSectionChecks.check(effective, memory);
  }

  /// Applies the stored changes to `startup`. Throws [CairnException] with CONFIG_INVALID if the
  /// result is invalid, or with DISK_FAILED.
  public static LiveSettings open(Disk disk, StoreServerConfig startup, MemoryPlan memory) {
    var file = new LineFile(disk, startup.storage().dataDir(), FILE);
    try {
      return new LiveSettings(startup, memory, file);
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, file.path() + " cannot be read: " + failed, failed);
    }
  }

  private static StoreServerConfig applyChanges(
      StoreServerConfig base, Map<String, String> changes) {
    var flags = new ArrayList<ConfigSource.Flag>();
    changes.forEach((key, value) -> flags.add(new ConfigSource.Flag(FILE + " " + key, key, value)));
    return ConfigBinder.bind(base, ConfigSource.flags(flags));
  }

  private static String valueText(StoreServerConfig config, String key) {
    var value = ConfigText.toMap(config).get(key);
    if (value == null) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "unknown setting '" + key + "'");
    }
    return ConfigText.toFlag(value);
  }

  private static boolean takesEffectAtOnce(Effect effect) {
    return effect == Effect.AT_ONCE
        || (effect == Effect.IF_RESIZABLE && RocksEngine.canResizeMemory());
  }

  /// The sizes in use for the keys whose configured size is only a request.
  Map<String, ByteSize> sizesInUse() {
    return EngineConfigs.engineSizes(effective, memory);
  }

  /// The configuration in effect.
  public StoreServerConfig get() {
    return effective;
  }

  /// The same, for code that does not know the root record.
  public Settings tables() {
    return tables;
  }

  /// The online changes, including those that wait for a restart.
  public synchronized SortedMap<String, String> changed() {
    return new TreeMap<>(changed);
  }

  /// Calls `listener` now and after every change, in order. This is for RocksDB and the logger,
  /// which keep their own copy; other code reads its table at each use. A listener may wait only
  /// for the disk. Its [CairnException] is reported to whoever made the change.
  public synchronized void follow(Consumer<StoreServerConfig> listener) {
    listeners.add(listener);
    listener.accept(effective);
  }

  private static void checkChangeable(String key, String value, Effect effect) {
    if (effect == Effect.NEVER) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          key + " cannot be changed online; set it in the configuration file or by a flag");
    }
    if (value.indexOf('\n') >= 0) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, key + " must be one line");
    }
  }

  /// Applies and persists all changes or none. A null value restores the startup value. Returns the
  /// keys that take effect only after a restart. Throws [CairnException] with CONFIG_INVALID for an
  /// unknown key, an invalid value, or a key that cannot be changed online.
  public synchronized List<String> change(Map<String, @Nullable String> changes) {
    var effects = KeyNames.onlineEffects(StoreServerConfig.class);
    var next = new TreeMap<>(changed);
    var immediate = new TreeMap<String, String>();
    var afterRestart = new ArrayList<String>();
    changes.forEach((key, value) -> {
      var newValue = value == null ? valueText(startup, key) : value;
      var effect = effects.getOrDefault(key, Effect.AFTER_RESTART);
      checkChangeable(key, newValue, effect);
      if (value == null) {
        next.remove(key);
      } else {
        next.put(key, value);
      }
      if (takesEffectAtOnce(effect)) {
        immediate.put(key, newValue);
      } else {
        afterRestart.add(key);
      }
    });
    // Both the configuration after a restart and the one in effect now must be valid.
    CrossSectionChecks.check(applyChanges(startup, next), memory);
    var updated = applyChanges(effective, immediate);
    CrossSectionChecks.check(updated, memory);
    try {
      file.write(next);
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, file.path() + " cannot be written: " + failed, failed);
    }
    changed = next;
    effective = updated;
    notifyListeners(updated);
    return afterRestart;
  }

  private void notifyListeners(StoreServerConfig updated) {
    CairnException failure = null;
    for (var listener : listeners) {
      try {
        listener.accept(updated);
      } catch (CairnException failed) {
        failure = failed;
      }
    }
    if (failure != null) {
      throw new CairnException(
          failure.code(),
          "the change is saved, but may need a restart to take effect: " + failure.getMessage(),
          failure);
    }
  }
}

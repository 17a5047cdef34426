package dev.cairn.server.config;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.config.ConfigText;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.LineFile;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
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
/// Some changes take effect at once, most at the next start. Addresses, directories and the data
/// format cannot be changed online, because a mistake there could keep the store from starting.
/// Thread-safe.
public final class LiveSettings {
  private static final String FILE = "SETTINGS";

  /// Prefixes of the keys that take effect at once. Their users call [#get] each time.
  private static final List<String> AT_ONCE =
      List.of(
          "slow-log-threshold",
          "log.level",
          "security.redact-info-log",
          "tracing.sample-ratio",
          "storage.reserve-space",
          "storage.flow-control.l0-",
          "storage.flow-control.soft-",
          "storage.flow-control.hard-",
          "server.snap-io-max-bytes-per-sec",
          "server.shutdown-wait",
          "coprocessor.region-split-",
          "coprocessor.region-max-",
          "coprocessor.batch-split-limit",
          "raftstore.split-region-check-tick-interval",
          "raftstore.region-size-refresh-interval",
          "split.",
          "disk.slow-threshold",
          "disk.hang-threshold",
          "disk.evict-leaders",
          "replication.max-bandwidth",
          "replication.mode",
          "replication.semi-sync-timeout");

  private static final List<String> NOT_HERE =
      List.of(
          "memory-usage-limit",
          "storage.data-dir",
          "storage.api-version",
          "storage.enable-ttl",
          "raft-engine.dir",
          "server.addr",
          "server.advertise-",
          "server.status-addr",
          "pd.endpoints",
          "security.ca-path",
          "security.cert-",
          "security.key-path",
          "tracing.otlp-endpoint");

  private final StoreServerConfig started;
  private final MemoryPlan memory;
  private final LineFile file;
  private final List<Consumer<StoreServerConfig>> followers = new ArrayList<>();
  private SortedMap<String, String> changed;
  private volatile StoreServerConfig inUse;

  private LiveSettings(StoreServerConfig started, MemoryPlan memory, LineFile file)
      throws IOException {
    this.started = started;
    this.memory = memory;
    this.file = file;
    this.changed = file.read();
    this.inUse = over(started, changed);
    Derived.check(inUse, memory);
  }

  /// Applies the stored changes to `started`. Throws [CairnException] with CONFIG_INVALID if the
  /// result is invalid, or with DISK_FAILED.
  public static LiveSettings open(Disk disk, StoreServerConfig started, MemoryPlan memory) {
    var file = new LineFile(disk, started.storage().dataDir(), FILE);
    try {
      return new LiveSettings(started, memory, file);
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, file.path() + " cannot be read: " + failed, failed);
    }
  }

  private static StoreServerConfig over(StoreServerConfig base, Map<String, String> changes) {
    var flags = new ArrayList<ConfigSource.Flag>();
    changes.forEach((key, value) -> flags.add(new ConfigSource.Flag(FILE + " " + key, key, value)));
    return ConfigBinder.bind(base, ConfigSource.flags(flags));
  }

  private static String text(StoreServerConfig config, String key) {
    var value = ConfigText.toMap(config).get(key);
    if (value == null) {
      throw new CairnException(ErrorCode.CONFIG_INVALID, "unknown setting '" + key + "'");
    }
    return ConfigText.toFlag(value);
  }

  private static boolean isAny(List<String> beginnings, String key) {
    return beginnings.stream().anyMatch(key::startsWith);
  }

  /// The configuration in effect.
  public StoreServerConfig get() {
    return inUse;
  }

  /// The online changes, including those that wait for a restart.
  public synchronized SortedMap<String, String> changed() {
    return new TreeMap<>(changed);
  }

  /// Calls `follower` now and after every change, in order. It must not block.
  public synchronized void follow(Consumer<StoreServerConfig> follower) {
    followers.add(follower);
    follower.accept(inUse);
  }

  private static void refuse(String key, String value) {
    if (isAny(NOT_HERE, key)) {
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
    var next = new TreeMap<>(changed);
    var now = new TreeMap<String, String>();
    var later = new ArrayList<String>();
    changes.forEach((key, value) -> {
      var wanted = value == null ? text(started, key) : value;
      refuse(key, wanted);
      if (value == null) {
        next.remove(key);
      } else {
        next.put(key, value);
      }
      if (isAny(AT_ONCE, key)) {
        now.put(key, wanted);
      } else {
        later.add(key);
      }
    });
    // Both the configuration after a restart and the one in effect now must be valid.
    Derived.check(over(started, next), memory);
    var soon = over(inUse, now);
    Derived.check(soon, memory);
    try {
      file.write(next);
    } catch (IOException failed) {
      throw new CairnException(
          ErrorCode.DISK_FAILED, file.path() + " cannot be written: " + failed, failed);
    }
    changed = next;
    inUse = soon;
    followers.forEach(one -> one.accept(soon));
    return later;
  }
}

package dev.cairn.backup.schedule;

import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.DurationText;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The settings of a cluster's backup schedule. Its string form has no credentials.
///
/// @param storage its paths are absolute, and are those on the stores
/// @param interval the time from the start of one full backup to that of the next
/// @param retention how far back a restore must be able to go
/// @param rateLimit the bytes per second that each store reads for a full backup; 0 for no limit
/// @param flushInterval that of the log backup which the schedule starts
public record BackupSchedule(
    StorageConfig storage,
    Duration interval,
    Duration retention,
    long rateLimit,
    Duration flushInterval) {
  /// The keys that [#parse] accepts. Only `storage` is required.
  public static final List<String> KEYS =
      List.of("storage", "interval", "retention", "rate-limit", "flush-interval", "key-file");

  private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
  private static final Duration FLUSH_INTERVAL_MAX = Duration.ofHours(1);
  private static final long RATE_MIN = 1 << 10;

  /// Every run checks each backup that it keeps.
  private static final int BACKUPS_MAX = 5000;

  /// Who has set a schedule.
  public enum Owner {
    COMMAND,
    /// A topology file or a Kubernetes resource.
    TOPOLOGY;

    /// The name in PD and in the status.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Throws [CairnException] with the code `CONFIG_INVALID` and a message that starts with the key.
  /// It accesses neither the storage nor the key file.
  public static BackupSchedule parse(Map<String, String> settings) {
    for (var key : settings.keySet()) {
      check(KEYS.contains(key), key, "is unknown; the keys are " + String.join(", ", KEYS));
    }
    var interval = duration(settings, "interval", "1d");
    var retention = duration(settings, "retention", "7d");
    check(
        retention.compareTo(interval) >= 0,
        "retention",
        "must be at least the interval, %s, but is %s"
            .formatted(DurationText.of(interval), DurationText.of(retention)));
    check(
        retention.dividedBy(interval) <= BACKUPS_MAX,
        "retention",
        "must be at most %d times the interval".formatted(BACKUPS_MAX));
    var flushInterval = duration(settings, "flush-interval", "30s");
    check(flushInterval.compareTo(FLUSH_INTERVAL_MAX) <= 0, "flush-interval", "must be at most 1h");
    return new BackupSchedule(
        storage(settings), interval, retention, rateLimit(settings), flushInterval);
  }

  private static StorageConfig storage(Map<String, String> settings) {
    var url = settings.getOrDefault("storage", "");
    check(!url.isEmpty(), "storage", "is required");
    var keyFile = settings.getOrDefault("key-file", "");
    check(
        keyFile.isEmpty() || (keyFile.startsWith("/") && keyFile.indexOf('\0') < 0),
        "key-file",
        "must be an absolute path");
    try {
      return Storages.canonical(new StorageConfig(url, keyFile));
    } catch (StorageException e) {
      throw invalid("storage", "is invalid: " + e.getMessage(), e);
    }
  }

  private static Duration duration(Map<String, String> settings, String key, String byDefault) {
    Duration parsed;
    try {
      parsed = DurationText.parse(settings.getOrDefault(key, byDefault));
    } catch (IllegalArgumentException e) {
      throw invalid(key, "must be " + e.getMessage(), e);
    }
    check(parsed.compareTo(INTERVAL_MIN) >= 0, key, "must be at least 1s");
    return Duration.ofMillis(parsed.toMillis());
  }

  private static long rateLimit(Map<String, String> settings) {
    long bytes;
    try {
      bytes = ByteSize.parse(settings.getOrDefault("rate-limit", "0")).bytes();
    } catch (IllegalArgumentException e) {
      throw invalid("rate-limit", "must be " + e.getMessage(), e);
    }
    check(
        bytes == 0 || bytes >= RATE_MIN,
        "rate-limit",
        "must be at least 1KiB, or 0 for no limit; give a unit, as in 50MiB");
    return bytes;
  }

  private static void check(boolean condition, String key, String problem) {
    if (!condition) {
      throw invalid(key, problem, null);
    }
  }

  private static CairnException invalid(String key, String problem, @Nullable Throwable cause) {
    return new CairnException(ErrorCode.CONFIG_INVALID, key + " " + problem, cause);
  }
}

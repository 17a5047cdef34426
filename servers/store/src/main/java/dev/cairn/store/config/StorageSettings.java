package dev.cairn.store.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.IF_RESIZABLE;
import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import dev.cairn.engine.replicated.RawFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// The `[storage]` section: data directory, data format and write limits.
///
/// @param dataDir Directory for this store's data. It must be empty or belong to this store.
/// @param apiVersion Key layout, 1 or 2. Must be the same on all stores, and cannot change once
///   there is data.
/// @param enableTtl Whether raw pairs can have a TTL. Required by API version 2; with version 1 it
///   disables transactions. Cannot change once there is data.
/// @param ttlCheckPollInterval Pause between the background scans that delete expired pairs. Not 0.
/// @param maxKeySize Longest key that can be written. At most 1MiB; not 0.
/// @param reserveSpace Free disk space below which writes that add data are rejected; below half of
///   it, all writes are. Capped at 10% of the disk.
/// @param blockCache The RocksDB block cache.
/// @param flowControl Rejection of writes while compaction is behind.
public record StorageSettings(
    @Default("data") @Online(NEVER) Path dataDir,
    @Default("1") @Online(NEVER) int apiVersion,
    @Default("false") @Online(NEVER) boolean enableTtl,
    @Default("1h") Duration ttlCheckPollInterval,
    @Default("8KiB") ByteSize maxKeySize,
    @Default("5GiB") @Online(AT_ONCE) ByteSize reserveSpace,
    BlockCache blockCache,
    FlowControl flowControl) {
  /// The most that `max-key-size` can be: a key must leave space for its value in one Raft entry.
  public static final int KEY_BYTES_LIMIT = 1 << 20;

  public static final StorageSettings DEFAULT = ConfigRecords.defaults(StorageSettings.class);

  public StorageSettings {
    if (apiVersion != 1 && apiVersion != 2) {
      throw new IllegalArgumentException("api-version must be 1 or 2, not " + apiVersion);
    }
    if (apiVersion == 2 && !enableTtl) {
      throw new IllegalArgumentException("api-version 2 requires TTL: set enable-ttl to true");
    }
    if (ttlCheckPollInterval.isNegative() || ttlCheckPollInterval.isZero()) {
      throw new IllegalArgumentException("ttl-check-poll-interval must not be 0");
    }
    ConfigChecks.requireNonZero("max-key-size", maxKeySize);
    if (maxKeySize.bytes() > KEY_BYTES_LIMIT) {
      throw new IllegalArgumentException(
          "max-key-size must be at most " + new ByteSize(KEY_BYTES_LIMIT) + ", not " + maxKeySize);
    }
  }

  public StorageSettings withDataDir(Path dir) {
    return ConfigRecords.copy(this, Map.of("dataDir", dir));
  }

  /// Returns a copy with the API version and TTL setting of `format`.
  public StorageSettings withRawFormat(RawFormat format) {
    return ConfigRecords.copy(
        this,
        Map.of("apiVersion", format == RawFormat.V2 ? 2 : 1, "enableTtl", format.hasExpiry()));
  }

  public Path engineDirectory() {
    return dataDir.resolve("db");
  }

  /// The raw format that the API version and TTL setting select.
  public RawFormat rawFormat() {
    if (apiVersion == 2) {
      return RawFormat.V2;
    }
    return enableTtl ? RawFormat.V1TTL : RawFormat.V1;
  }

  /// The `[storage.block-cache]` section: the RocksDB block cache, to which memtables are also
  /// charged.
  ///
  /// @param capacity Maximum size of the block cache. Capped at what `memory-usage-limit` leaves
  ///   for it; 0 means that amount.
  public record BlockCache(@Default("0B") @Online(IF_RESIZABLE) ByteSize capacity) {}

  /// The `[storage.flow-control]` section: rejection of writes while compaction is behind.
  ///
  /// @param enable Whether to delay and reject writes while compaction is behind.
  /// @param l0FilesThreshold Number of level-0 files in one column family at which all writes are
  ///   rejected. Writes are delayed from half of it. At least 1.
  /// @param softPendingCompactionBytesLimit Pending compaction bytes at which some writes are
  ///   rejected. Not 0.
  /// @param hardPendingCompactionBytesLimit Pending compaction bytes at which all writes are
  ///   rejected. At least the soft limit.
  public record FlowControl(
      @Default("true") boolean enable,
      @Default("20") @Online(AT_ONCE) int l0FilesThreshold,
      @Default("192GiB") @Online(AT_ONCE) ByteSize softPendingCompactionBytesLimit,
      @Default("1TiB") @Online(AT_ONCE) ByteSize hardPendingCompactionBytesLimit) {
    public FlowControl {
      ConfigChecks.requireAtLeastOne("l0-files-threshold", l0FilesThreshold);
      ConfigChecks.requireNonZero(
          "soft-pending-compaction-bytes-limit", softPendingCompactionBytesLimit);
      if (hardPendingCompactionBytesLimit.compareTo(softPendingCompactionBytesLimit) < 0) {
        throw new IllegalArgumentException(
            "hard-pending-compaction-bytes-limit must not be below"
                + " soft-pending-compaction-bytes-limit");
      }
    }
  }
}

package dev.cairn.server.config;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigExtension;
import dev.cairn.base.config.Default;
import dev.cairn.cdc.FeedLimits;
import dev.cairn.server.memory.MemoryPlan;
import java.time.Duration;

/// Declares the keys that are added to a store, in any table. The released records of
/// [StoreServerConfig] cannot take them; [ConfigExtension] has the reason and an example. Not a
/// public API.
public record StoreConfigExtension(Raftstore raftstore, Rocksdb rocksdb, ChangeFeed changeFeed)
    implements ConfigExtension {
  /// Keys of `[raftstore]`.
  ///
  /// @param proposalPauseMax How long writes may wait to be proposed together while the store's
  ///   threads wait for a core. 0 turns this off; at most 100ms.
  public record Raftstore(@Default("10ms") Duration proposalPauseMax) {
    public Raftstore {
      if (proposalPauseMax.compareTo(Duration.ofMillis(100)) > 0) {
        throw new IllegalArgumentException("proposal-pause-max must be at most 100ms");
      }
    }
  }

  /// Keys of `[rocksdb]`.
  ///
  /// @param minBlobSize Values of at least this size are kept in blob files, which compactions do
  ///   not rewrite and the block cache does not hold. 0 turns this off; otherwise at least 1KiB.
  ///   Takes effect at format level 3.
  public record Rocksdb(@Default("0B") ByteSize minBlobSize) {
    public Rocksdb {
      if (minBlobSize.bytes() != 0 && minBlobSize.bytes() < 1024) {
        throw new IllegalArgumentException("min-blob-size must be 0 or at least 1KiB");
      }
    }
  }

  /// The `[change-feed]` section.
  ///
  /// @param memoryQuota Memory for the locks, writes and messages of change feeds; 0 means an
  ///   eighth of the Java heap, otherwise at least 1MiB. Beyond it, subscriptions end and their
  ///   clients resume.
  /// @param interval How often changes and resolved timestamps are sent. From 10ms to 1s.
  public record ChangeFeed(
      @Default("0B") ByteSize memoryQuota, @Default("50ms") Duration interval) {
    public ChangeFeed {
      if (memoryQuota.bytes() != 0 && memoryQuota.bytes() < 1 << 20) {
        throw new IllegalArgumentException("memory-quota must be 0 or at least 1MiB");
      }
      if (interval.compareTo(Duration.ofMillis(10)) < 0
          || interval.compareTo(Duration.ofSeconds(1)) > 0) {
        throw new IllegalArgumentException("interval must be from 10ms to 1s");
      }
    }

    /// These settings for a store with the given memory.
    public FeedLimits limits(MemoryPlan memory) {
      return new FeedLimits(
          memoryQuota.bytes() == 0 ? memory.heap() / 8 : memoryQuota.bytes(),
          memory.direct() / 8,
          interval);
    }
  }
}

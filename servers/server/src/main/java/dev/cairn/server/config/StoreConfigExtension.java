package dev.cairn.server.config;

import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigExtension;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import dev.cairn.engine.encryption.EncryptionSettings;
import dev.cairn.multiraft.transport.grpc.LinkSettings;
import dev.cairn.server.feature.backup.BackupSettings;
import dev.cairn.server.feature.feed.FeedSettings;
import dev.cairn.server.feature.importer.ImportSettings;
import java.time.Duration;

/// Names the records of the keys that are added to a store, in any table. The released records of
/// [StoreServerConfig] cannot take them; see [ConfigExtension]. A package declares its own record
/// and reads it from [dev.cairn.base.config.Settings]. Not a public API.
public record StoreConfigExtension(
    LinkSettings server,
    Raftstore raftstore,
    Rocksdb rocksdb,
    FeedSettings changeFeed,
    ImportSettings import_,
    BackupSettings backup,
    Security security)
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

  /// Keys of `[security]`.
  ///
  /// @param encryption Encryption at rest.
  /// @param allowPlaintext Whether to listen without TLS on an address other than loopback. Anyone
  ///   who can reach it can then read, change and destroy all data.
  public record Security(
      @Online(NEVER) EncryptionSettings encryption,
      @Default("false") @Online(NEVER) boolean allowPlaintext) {}
}

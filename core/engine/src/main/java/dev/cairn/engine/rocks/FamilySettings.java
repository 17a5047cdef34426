package dev.cairn.engine.rocks;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigChecks;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The section of one column family, such as `[rocksdb.writecf]`.
///
/// @param compressionPerLevel Compression of each level: `no`, `snappy`, `zlib`, `bzip2`, `lz4`,
///   `lz4hc` or `zstd`. The last applies to all lower levels.
/// @param bottommostLevelCompression Compression of the lowest level. `disable` means that of
///   `compression-per-level`.
/// @param bloomFilterBitsPerKey Size of the bloom filters. At least 1.
/// @param writeBufferSize Size of one memtable, from 1MiB up to `rocksdb.write-buffer-limit`. 0
///   means half of that limit.
/// @param targetFileSizeBase Target size of an SST file. Not 0.
/// @param maxBytesForLevelBase Target size of the first level below level 0. 0 means
///   `write-buffer-size` times `level0-file-num-compaction-trigger`, and at least 256MiB.
/// @param level0FileNumCompactionTrigger Number of level-0 files that starts a compaction. At least
///   1, and at most `storage.flow-control.l0-files-threshold` unless it is the default.
public record FamilySettings(
    @Default("no,no,lz4") List<String> compressionPerLevel,
    @Default("disable") String bottommostLevelCompression,
    @Default("10") int bloomFilterBitsPerKey,
    @Default("0B") @Online(AT_ONCE) ByteSize writeBufferSize,
    @Default("32MiB") @Online(AT_ONCE) ByteSize targetFileSizeBase,
    @Default("0B") @Online(AT_ONCE) ByteSize maxBytesForLevelBase,
    @Default("4") @Online(AT_ONCE) int level0FileNumCompactionTrigger) {
  private static final String DISABLE = "disable";

  public static final FamilySettings DEFAULT = ConfigRecords.defaults(FamilySettings.class);

  public FamilySettings {
    compressionPerLevel = List.copyOf(compressionPerLevel);
    if (compressionPerLevel.isEmpty()) {
      throw new IllegalArgumentException("compression-per-level must not be empty");
    }
    for (var name : compressionPerLevel) {
      var _ = Compression.named(name);
    }
    if (!bottommostLevelCompression.equals(DISABLE)) {
      var _ = Compression.named(bottommostLevelCompression);
    }
    ConfigChecks.requireAtLeastOne("bloom-filter-bits-per-key", bloomFilterBitsPerKey);
    ConfigChecks.requireNonZero("target-file-size-base", targetFileSizeBase);
    ConfigChecks.requireAtLeastOne(
        "level0-file-num-compaction-trigger", level0FileNumCompactionTrigger);
  }

  /// Null to follow `compression-per-level`.
  public @Nullable Compression bottommost() {
    return bottommostLevelCompression.equals(DISABLE)
        ? null
        : Compression.named(bottommostLevelCompression);
  }
}

package dev.cairn.engine.rocks;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tuning of one column family.
///
/// @param compression by level; the last applies to all lower levels
/// @param bottommostCompression for the lowest level; null to follow `compression`
/// @param bloomBitsPerKey the size of the bloom filters
/// @param memtableBytes the size of one memtable; 0 for half of the engine's total
/// @param fileBytes the target size of an SST file
/// @param baseLevelBytes the target size of the first level below level 0; 0 for the size of level
///   0 when its compaction starts, and at least 256 MiB
/// @param level0Trigger the number of level-0 files that starts a compaction
public record FamilyTuning(
    List<Compression> compression,
    @Nullable Compression bottommostCompression,
    int bloomBitsPerKey,
    long memtableBytes,
    long fileBytes,
    long baseLevelBytes,
    int level0Trigger) {
  /// The top levels are not compressed, because they are small and soon rewritten.
  public static final FamilyTuning DEFAULT =
      new FamilyTuning(
          List.of(Compression.NO, Compression.NO, Compression.LZ4),
          null,
          NativeOptions.BLOOM_BITS_PER_KEY,
          0,
          32L << 20,
          0,
          4);

  public FamilyTuning {
    compression = List.copyOf(compression);
  }
}

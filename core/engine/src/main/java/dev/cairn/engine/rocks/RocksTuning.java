package dev.cairn.engine.rocks;

import dev.cairn.engine.ColumnFamily;
import java.util.Map;

/// The tuning of flushes, compactions and column families.
///
/// @param subcompactionsMax the number of threads that one compaction may use
/// @param writeBytesPerSecond the limit for flushes and compactions together; 0 for none
/// @param families the column families that differ from [FamilyTuning#DEFAULT]
/// @param stalls when RocksDB stalls writes
public record RocksTuning(
    int subcompactionsMax,
    long writeBytesPerSecond,
    Map<ColumnFamily, FamilyTuning> families,
    StallTriggers stalls) {
  public static final RocksTuning DEFAULT = new RocksTuning(1, 0, Map.of());

  public RocksTuning {
    families = Map.copyOf(families);
  }

  /// With RocksDB's default stall triggers.
  public RocksTuning(
      int subcompactionsMax, long writeBytesPerSecond, Map<ColumnFamily, FamilyTuning> families) {
    this(subcompactionsMax, writeBytesPerSecond, families, StallTriggers.DEFAULT);
  }

  FamilyTuning of(ColumnFamily family) {
    return families.getOrDefault(family, FamilyTuning.DEFAULT);
  }
}

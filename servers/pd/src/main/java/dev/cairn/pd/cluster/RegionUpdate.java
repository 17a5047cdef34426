package dev.cairn.pd.cluster;

import java.util.List;

/// The result of applying a Region report to the cache.
public sealed interface RegionUpdate {
  /// The report was accepted.
  ///
  /// @param overlaps the overlapping Regions that were removed
  record Accepted(List<RegionInfo> overlaps) implements RegionUpdate {}

  /// The report is older than the cached state and was rejected.
  record Stale(String reason) implements RegionUpdate {}
}

package dev.cairn.pd.cluster;

import java.util.List;

/// The result of applying a Region report to the cache.
public sealed interface RegionUpdate {
  /// The report was accepted.
  ///
  /// @param descriptionChanged whether the range, epoch or peers changed
  /// @param displaced the overlapping Regions that were removed
  record Taken(boolean descriptionChanged, boolean leaderChanged, List<RegionInfo> displaced)
      implements RegionUpdate {}

  /// The report is older than the cached state and was rejected.
  record Stale(String reason) implements RegionUpdate {}
}

package dev.cairn.sim.node;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.RegionInfo;
import java.util.List;

/// Checks that ranges cover the key space with no gap or overlap.
public final class RangeCoverage {
  private RangeCoverage() {}

  /// Whether these Regions, sorted by key, cover every key exactly once.
  public static boolean regionsCoverKeySpace(List<RegionInfo> regions) {
    return rangesCoverKeySpace(regions.stream().map(info -> info.region().range()).toList());
  }

  static boolean rangesCoverKeySpace(List<KeyRange> ranges) {
    for (int i = 0; i < ranges.size(); i++) {
      var range = ranges.get(i);
      boolean startsCorrectly =
          i == 0 ? range.start().isEmpty() : range.start().equals(ranges.get(i - 1).end());
      boolean endsCorrectly = (i == ranges.size() - 1) == range.end().isEmpty();
      if (!startsCorrectly || !endsCorrectly) {
        return false;
      }
    }
    return !ranges.isEmpty();
  }
}

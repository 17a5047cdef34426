package dev.cairn.pd.schedule.checker;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.operator.Operator;
import org.jspecify.annotations.Nullable;

/// Checks Regions against the required replica placement.
public interface PlacementChecker {
  /// Whether the Region has exactly the required replicas, none of them on a leaving store.
  boolean isReplicated(RegionInfo region);

  /// An operator that repairs the Region's placement, or null if none is needed or possible.
  @Nullable Operator check(RegionInfo region);

  /// An operator that improves the isolation of a fully replicated Region, or null.
  @Nullable Operator improveLocation(RegionInfo region);

  /// Whether moving the replica between these stores keeps the placement at least as good.
  boolean mayMove(RegionInfo region, long from, long to);

  /// Whether a voter on that store may lead the Region.
  boolean mayLead(RegionInfo region, long store);

  /// Whether one Region may span `range`, that is, no rule or label boundary lies inside it.
  boolean allowsSingleRegion(KeyRange range);
}

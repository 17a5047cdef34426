package dev.cairn.pd.schedule.driver;

import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionsInfo;
import dev.cairn.pd.cluster.RegionsInfo.StoreTotals;
import dev.cairn.pd.metadata.kv.IdAllocator;

/// A view of the cluster restricted to the Regions of one key range.
final class RangeCluster extends SchedulerCluster {
  /// A small tolerance, so that a range with few Regions is balanced too.
  private static final double TOLERANT_SIZE_RATIO = 2;

  RangeCluster(
      SchedulingCoordinator coordinator,
      RaftCluster cluster,
      IdAllocator ids,
      RegionsInfo regions) {
    super(coordinator, cluster, ids, regions);
  }

  @Override
  public StoreTotals influence(long store) {
    return coordinator.operators().influence(store, id -> regions.byId(id) != null);
  }

  @Override
  public double tolerantSizeRatio() {
    return TOLERANT_SIZE_RATIO;
  }
}

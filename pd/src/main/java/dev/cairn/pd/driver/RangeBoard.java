package dev.cairn.pd.driver;

import dev.cairn.pd.cluster.Cluster;
import dev.cairn.pd.cluster.Regions;
import dev.cairn.pd.cluster.Regions.Tally;
import dev.cairn.pd.meta.IdAllocator;

/// A view of the cluster restricted to the Regions of one key range.
final class RangeBoard extends Board {
  /// A small tolerance, so that a range with few Regions is balanced too.
  private static final double TOLERANT_SIZE_RATIO = 2;

  RangeBoard(Scheduling scheduling, Cluster cluster, IdAllocator ids, Regions regions) {
    super(scheduling, cluster, ids, regions);
  }

  @Override
  public Tally pledged(long store) {
    return scheduling.operators().pledged(store, id -> regions.byId(id) != null);
  }

  @Override
  public double tolerantSizeRatio() {
    return TOLERANT_SIZE_RATIO;
  }
}

package dev.cairn.sim.node;

import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;

/// Creates simulated clusters with one client and no mutant.
public final class TestClusters {
  private TestClusters() {}

  public static SimulatedCluster of(World world, long seed, ClusterTopology topology) {
    var trace = new Trace(world::now, null);
    return new SimulatedCluster(world, trace, new SeededRandom(seed), topology, Mutant.NONE, 1);
  }
}

package dev.cairn.pd.schedule.driver;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionsInfo;
import dev.cairn.pd.metadata.kv.IdAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// PD's side of the splits that stores make. Used under the lock of [PlacementDriver].
record RegionSplits(RaftCluster cluster, IdAllocator ids, SchedulingCoordinator coordinator) {
  private static final int SPLIT_MAX = 2048;

  /// Allocates Region and peer ids for a split into `count` additional Regions.
  AskSplitResult askSplit(Region region, int count) {
    if (count < 1 || count > SPLIT_MAX) {
      return new AskSplitResult.Refused(
          "a split must create 1 to %d new regions, not %d".formatted(SPLIT_MAX, count));
    }
    var known = cluster.regions().byId(region.id());
    if (known == null) {
      return new AskSplitResult.Refused("region " + region.id() + " is not known");
    }
    if (region.epoch().isOlderThan(known.region().epoch())) {
      return new AskSplitResult.Refused(
          "region %d is at epoch %s, but the split request has epoch %s"
              .formatted(region.id(), known.region().epoch(), region.epoch()));
    }
    int peers = region.peers().size();
    var newRegions = new ArrayList<AskSplitResult.NewRegion>(count);
    long next = ids.next(count * (1 + peers));
    for (int i = 0; i < count; i++) {
      long id = next++;
      var peerIds = new ArrayList<Long>(peers);
      for (int j = 0; j < peers; j++) {
        peerIds.add(next++);
      }
      newRegions.add(new AskSplitResult.NewRegion(id, peerIds));
    }
    return new AskSplitResult.Allocated(newRegions);
  }

  /// Records the Regions that result from a split, given in key order, so that every key has a
  /// Region until the new leaders report. Returns an error message, or null.
  @Nullable String reportSplit(List<Region> regions) {
    for (int i = 0; i < regions.size(); i++) {
      var error = RegionsInfo.validate(regions.get(i));
      if (error == null
          && i > 0
          && !regions.get(i).range().start().equals(regions.get(i - 1).range().end())) {
        error = "region " + regions.get(i).id() + " does not start where the previous region ends";
      }
      if (error != null) {
        return error;
      }
    }
    var parent =
        regions.stream()
            .map(region -> cluster.regions().byId(region.id()))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    regions.forEach(splitRegion -> coordinator.checkers().recordRegionSplit(splitRegion.id()));
    if (parent != null) {
      // Update the parent first, so that it no longer overlaps the new Regions.
      regions.stream()
          .filter(splitRegion -> splitRegion.id() == parent.id())
          .forEach(splitRegion -> putSplitRegion(splitRegion, parent));
      regions.stream()
          .filter(splitRegion -> splitRegion.id() != parent.id())
          .forEach(splitRegion -> putSplitRegion(splitRegion, parent));
    }
    return null;
  }

  /// Infers a split Region's leader and peer states from the parent's peers on the same stores,
  /// unless the Region has already been reported.
  private void putSplitRegion(Region splitRegion, RegionInfo parent) {
    var known = cluster.regions().byId(splitRegion.id());
    if (known != null && !known.region().epoch().isOlderThan(splitRegion.epoch())) {
      return;
    }
    var leader = parent.leader();
    var pending =
        splitRegion.peers().stream()
            .filter(peer -> parent.pendingPeers().stream().anyMatch(isOnStore(peer.store())))
            .toList();
    var down = new ArrayList<RegionInfo.DownPeer>();
    for (var downPeer : parent.downPeers()) {
      var peer = splitRegion.peerOn(downPeer.peer().store());
      if (peer != null) {
        down.add(new RegionInfo.DownPeer(peer, downPeer.seconds()));
      }
    }
    cluster
        .regions()
        .put(
            new RegionInfo(
                splitRegion,
                leader == null ? null : splitRegion.peerOn(leader.store()),
                splitRegion.id() == parent.id() ? parent.term() : 0,
                pending,
                down,
                RegionInfo.Traffic.NONE));
  }

  private static Predicate<Peer> isOnStore(long store) {
    return peer -> peer.store() == store;
  }
}

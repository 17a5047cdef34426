package dev.cairn.pd.api.grpc;

import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import java.util.List;
import kvproto.pdpb.RegionHeartbeatRequest;
import kvproto.pdpb.StoreStats;
import org.jspecify.annotations.Nullable;

/// Observes what the stores report to the leader. Called on request threads; must not block.
public interface HeartbeatListener {
  /// Called after PD has accepted a store heartbeat.
  void onStoreHeartbeat(StoreStats stats);

  /// Called after PD has accepted a Region heartbeat.
  ///
  /// @param previous the Region's cached state before the heartbeat
  void onRegionHeartbeat(
      @Nullable RegionInfo previous, RegionInfo current, RegionHeartbeatRequest heartbeat);

  /// Called before the Region cache learns of a split.
  void onSplit(List<Region> results);
}

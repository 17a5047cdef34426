package dev.cairn.tools.check;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.server.region.PeerProperties;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kvproto.raft_serverpb.PeerState;
import org.jspecify.annotations.Nullable;

/// The state reported by PD and the stores in one scan; not an atomic snapshot.
///
/// @param regions PD's Regions, in key order
/// @param stores by store ID
record ClusterView(List<PdRegion> regions, Map<Long, StoreView> stores) {
  ClusterView {
    regions = List.copyOf(regions);
    stores = new TreeMap<>(stores);
  }

  /// A Region in PD, with the leader that last reported it.
  record PdRegion(Region region, @Nullable Peer leader) {}

  /// A store and its peers.
  ///
  /// @param peers by Region ID
  /// @param error why the store could not be queried; null on success
  record StoreView(long id, String address, Map<Long, PeerView> peers, @Nullable String error) {
    StoreView {
      peers = new TreeMap<>(peers);
    }
  }

  /// A peer on a store.
  ///
  /// @param id the peer ID; 0 if the store does not report it
  /// @param region the peer's Region metadata; null if it has no data
  /// @param applied its applied index
  /// @param properties its in-memory state
  record PeerView(
      long id, @Nullable Region region, PeerState state, long applied, PeerProperties properties) {
    /// Whether the peer considers itself the leader.
    boolean isLeader() {
      return region != null && properties.isLeader();
    }
  }

  /// The store's peer of a Region; null if it has none or did not respond.
  @Nullable PeerView peer(long store, long region) {
    var view = stores.get(store);
    return view == null ? null : view.peers().get(region);
  }

  /// Whether the store reported its peers.
  boolean hasResponded(long store) {
    var view = stores.get(store);
    return view != null && view.error() == null;
  }

  /// "store 3 at 127.0.0.1:20160".
  String name(long store) {
    var view = stores.get(store);
    return view == null ? "store " + store : "store " + store + " at " + view.address();
  }
}

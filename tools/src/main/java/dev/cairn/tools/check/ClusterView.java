package dev.cairn.tools.check;

import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.server.region.PeerProperties;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kvproto.raft_serverpb.PeerState;
import org.jspecify.annotations.Nullable;

/// What PD and the stores said within a short while.
///
/// @param regions what PD knows, in the order of keys
/// @param stores by id
record ClusterView(List<PdRegion> regions, Map<Long, StoreView> stores) {
  ClusterView {
    regions = List.copyOf(regions);
    stores = new TreeMap<>(stores);
  }

  /// A Region as PD knows it, with the leader that reported last.
  record PdRegion(Region region, @Nullable Peer leader) {}

  /// A store.
  ///
  /// @param address where it is
  /// @param peers what it holds, by Region
  /// @param silence why it told nothing, null if it did
  record StoreView(long id, String address, Map<Long, PeerView> peers, @Nullable String silence) {
    StoreView {
      peers = new TreeMap<>(peers);
    }
  }

  /// A peer on a store.
  ///
  /// @param id its own id, 0 if the store does not say
  /// @param region as it describes it, null if it has no data
  /// @param phase where it is in its life
  /// @param applied how far it has applied its log
  /// @param properties what it is at the moment
  record PeerView(
      long id, @Nullable Region region, PeerState phase, long applied, PeerProperties properties) {
    /// Whether it takes itself for its Region's leader.
    boolean leads() {
      return region != null && properties.leads();
    }
  }

  /// What that store holds of a Region, null if nothing or if it did not tell.
  @Nullable PeerView peer(long store, long region) {
    var view = stores.get(store);
    return view == null ? null : view.peers().get(region);
  }

  /// Whether the store told what it holds.
  boolean hasTold(long store) {
    var view = stores.get(store);
    return view != null && view.silence() == null;
  }

  /// "store 3 at 127.0.0.1:20160".
  String name(long store) {
    var view = stores.get(store);
    return view == null ? "store " + store : "store " + store + " at " + view.address();
  }
}

package dev.cairn.tools.check;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.server.region.PeerProperties;
import dev.cairn.tools.check.ClusterView.PdRegion;
import dev.cairn.tools.check.ClusterView.PeerView;
import dev.cairn.tools.check.ClusterView.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kvproto.raft_serverpb.PeerState;
import org.jspecify.annotations.Nullable;

/// Builds a healthy three-store cluster for a test to break. Region 1 has the keys before "m" and
/// Region 2 the rest; the peer of Region R on store S has ID 10R + S; store 1 leads both in term 6.
final class ClusterViewBuilder {
  static final Region FIRST = region(1, "", "m");
  static final Region SECOND = region(2, "m", "");
  private static final long TERM = 6;

  final List<PdRegion> regions = new ArrayList<>();
  final Map<Long, Map<Long, PeerView>> peers = new TreeMap<>();
  final Map<Long, String> silences = new TreeMap<>();

  ClusterViewBuilder() {
    addRegion(FIRST);
    addRegion(SECOND);
  }

  static Region region(long id, String start, String end) {
    return region(id, start, end, new Epoch(3, 5));
  }

  static Region region(long id, String start, String end, Epoch epoch) {
    var peers = new ArrayList<Peer>();
    for (long store = 1; store <= 3; store++) {
      peers.add(peer(id, store));
    }
    return new Region(id, new KeyRange(Key.of(start), Key.of(end)), epoch, peers);
  }

  static Peer peer(long region, long store) {
    return new Peer(10 * region + store, store, Peer.Role.VOTER);
  }

  /// Adds a Region to PD and to the stores.
  void addRegion(Region region) {
    regions.add(new PdRegion(region, peer(region.id(), 1)));
    for (long store = 1; store <= 3; store++) {
      put(store, region, PeerState.Normal, peer(region.id(), 1).id());
    }
  }

  /// Sets a store's peer of a Region.
  void put(long store, Region region, PeerState phase, long leader) {
    put(store, region, phase, leader, TERM);
  }

  void put(long store, Region region, PeerState phase, long leader, long term) {
    long id = peer(region.id(), store).id();
    putPeer(
        store,
        region.id(),
        view(id, region, phase, new PeerProperties(id, true, term, leader, List.of())));
  }

  static PeerView view(
      long id, @Nullable Region region, PeerState phase, PeerProperties properties) {
    return new PeerView(id, region, phase, 100, properties);
  }

  void putPeer(long store, long region, PeerView peer) {
    peers.computeIfAbsent(store, _ -> new TreeMap<>()).put(region, peer);
  }

  List<Problem> problems() {
    var stores = new TreeMap<Long, StoreView>();
    for (var entry : peers.entrySet()) {
      long id = entry.getKey();
      var silence = silences.get(id);
      var held = silence == null ? entry.getValue() : Map.<Long, PeerView>of();
      stores.put(id, new StoreView(id, "host:" + id, held, silence));
    }
    return RegionMetadataCheck.problems(new ClusterView(regions, stores), true);
  }

  /// The problems, as `kind region/store`.
  List<String> found() {
    return problems().stream()
        .map(problem -> problem.kind().label() + " " + problem.region() + "/" + problem.store())
        .toList();
  }
}

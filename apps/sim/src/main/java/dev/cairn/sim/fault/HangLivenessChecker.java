package dev.cairn.sim.fault;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.sim.node.SimulatedCluster;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.store.region.LocalPeerState;
import dev.cairn.store.region.LocalStateStorage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Checks, while one store's disk is hung, that every Region with a healthy quorum serves a write
/// and a read at least every ten seconds. It probes one key per Region without asking PD.
///
/// Used on the simulation thread only.
final class HangLivenessChecker {
  private static final long DEADLINE_NANOS = 10_000_000_000L;
  private static final long INTERVAL_NANOS = 500_000_000L;

  private final SimulatedCluster cluster;
  private final long hungStore;
  private final long endNanos;

  /// When each key was last served, or last lacked a healthy quorum.
  private final Map<Key, Long> waitingSince = new TreeMap<>();

  HangLivenessChecker(SimulatedCluster cluster, long hungStore, long endNanos) {
    this.cluster = cluster;
    this.hungStore = hungStore;
    this.endNanos = endNanos;
  }

  /// The first probe comes late, so that it does not wake hibernated Regions before the detection.
  void start() {
    replicas().forEach(replica -> restartDeadline(replica.region().range().start().next()));
    cluster.world().after(4 * INTERVAL_NANOS, this::check);
  }

  private void restartDeadline(Key key) {
    waitingSince.put(key, cluster.world().now());
  }

  private void check() {
    long now = cluster.world().now();
    if (now >= endNanos) {
      return;
    }
    var replicas = replicas();
    new TreeMap<>(waitingSince)
        .forEach((key, since) -> {
          var covering =
              replicas.stream().filter(replica -> replica.region().range().contains(key)).toList();
          if (!hasHealthyQuorum(covering) || !hasHealthyQuorum(mergeTargets(covering, replicas))) {
            restartDeadline(key);
          } else if (now - since > DEADLINE_NANOS) {
            cluster.reportViolation(
                "a Region with a healthy quorum serves while a disk hangs",
                "key %s was not served for 10 s while store %d hangs; replicas: %s"
                    .formatted(key, hungStore, covering));
          } else {
            probe(key);
          }
        });
    cluster.world().after(INTERVAL_NANOS, this::check);
  }

  private List<LocalPeerState> replicas() {
    return cluster.stores().stream()
        .flatMap(node -> LocalStateStorage.allPeers(node.memory()).stream())
        .filter(state -> !state.isTombstone())
        .toList();
  }

  /// The replicas of the Regions into which these are merging. A prepared merge ends only through
  /// its target, which may have fewer voters than the source.
  private static List<LocalPeerState> mergeTargets(
      List<LocalPeerState> sources, List<LocalPeerState> replicas) {
    var targets =
        sources.stream()
            .flatMap(source -> Stream.ofNullable(source.merge()))
            .map(merge -> merge.target().id())
            .toList();
    return replicas.stream().filter(replica -> targets.contains(replica.region().id())).toList();
  }

  /// In every configuration that some replica has applied, counting only peers that have data.
  private boolean hasHealthyQuorum(List<LocalPeerState> replicas) {
    var initialized = replicas.stream().map(LocalPeerState::peerId).toList();
    return replicas.stream()
        .map(LocalPeerState::region)
        .allMatch(region ->
            region.hasQuorumWithout(store -> {
              var peer = region.peerOn(store);
              return store == hungStore || peer == null || !initialized.contains(peer.id());
            }));
  }

  private void probe(Key key) {
    for (var node : cluster.stores()) {
      var store = node.store();
      for (var view : store == null ? List.<RegionView>of() : store.leaderRegions()) {
        if (view.region().range().contains(key)) {
          probe(node, view.region(), key);
        }
      }
    }
  }

  /// Deletes a key that no workload writes, then reads it.
  private void probe(StoreNode node, Region region, Key key) {
    var context = new RegionContext(region.id(), 0, 0, region.epoch(), 0, false);
    var delete =
        new WriteCommand.Mutate(List.of(new Mutation.Delete(ColumnFamily.WRITE, key.bytes())));
    node.serve(kv ->
        kv.write(
            context,
            delete,
            outcome -> {
              if (outcome instanceof WriteOutcome.Applied) {
                node.serve(same -> same.read(context, read -> onRead(read, key)));
              }
            }));
  }

  private void onRead(ReadOutcome outcome, Key key) {
    if (outcome instanceof ReadOutcome.Granted(var view)
        && view.reads().get(ColumnFamily.WRITE, key.bytes()) == null) {
      restartDeadline(key);
    }
  }
}

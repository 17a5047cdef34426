package dev.cairn.sim.fault;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.scheduler.SchedulerController;
import dev.cairn.sim.node.Cover;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.command.ChangePeers.PeerChange;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.report.RegionScheduleCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Injects administrative and scheduling actions: leader transfers, splits, merges, conf changes
/// and store removal.
final class ClusterFaults {
  private static final int VOTERS_MIN = 3;
  private static final int REGIONS_MAX = 40;
  private static final int SPLIT_KEYS_MAX = 3;
  private static final long LOOK_AGAIN_NANOS = 2_000_000_000L;

  private static final List<String> SHUFFLERS =
      List.of("shuffle-leader-scheduler", "shuffle-region-scheduler");

  private final Scene scene;
  private boolean shuffles;

  ClusterFaults(Scene scene) {
    this.scene = scene;
  }

  private @Nullable RegionInfo region() {
    var room = scene.cluster().pd().room();
    var known = room == null ? List.<RegionInfo>of() : room.driver().scan(KeyRange.ALL, 0);
    var led = known.stream().filter(info -> info.leader() != null).toList();
    return led.isEmpty() ? null : scene.chance().pick(led);
  }

  private void order(RegionInfo info, RegionScheduleCommand order) {
    scene.cluster().order(order, Objects.requireNonNull(info.leader()).store());
  }

  void transfer() {
    var info = region();
    if (info != null) {
      var target = scene.chance().pick(info.region().peers());
      if (!target.isLearner()) {
        order(
            info,
            new RegionScheduleCommand.TransferLeader(info.id(), info.region().epoch(), target));
      }
    }
  }

  /// Splits a random Region at keys that exist on its leader's store. Returns whether any did.
  boolean split() {
    var info = region();
    var room = scene.cluster().pd().room();
    if (info == null || room == null || room.driver().regionCount() >= REGIONS_MAX) {
      return false;
    }
    var node = scene.cluster().nodeOf(Objects.requireNonNull(info.leader()).store());
    if (node == null) {
      return false;
    }
    var keys = node.keysIn(info.region().range());
    keys.remove(info.region().range().start());
    var chosen = new TreeSet<Key>();
    for (int i = scene.chance().nextInt(SPLIT_KEYS_MAX); i >= 0 && !keys.isEmpty(); i--) {
      chosen.add(scene.chance().pick(keys));
    }
    if (!chosen.isEmpty()) {
      scene.began(node.machine().name(), FaultKind.SPLIT, " Region " + info.id() + " at " + chosen);
      node.split(info.region(), List.copyOf(chosen));
    }
    return !chosen.isEmpty();
  }

  /// Requests a merge of two adjacent Regions, which the leader may reject. Returns whether a
  /// neighbour was found.
  boolean merge() {
    var source = region();
    var room = scene.cluster().pd().room();
    if (source == null || room == null) {
      return false;
    }
    var range = source.region().range();
    var target =
        scene.chance().is(0.5) || range.end().isEmpty()
            ? room.driver().regionBefore(range.start())
            : room.driver().regionOf(range.end());
    if (target != null) {
      order(
          source,
          new RegionScheduleCommand.Merge(source.id(), source.region().epoch(), target.region()));
    }
    return target != null;
  }

  /// Changes nothing; the invariant monitor compares the resulting checksums.
  void takeChecksum() {
    var info = region();
    var node =
        info == null ? null : scene.cluster().nodeOf(Objects.requireNonNull(info.leader()).store());
    if (info != null && node != null) {
      node.takeChecksum(info.id());
    }
  }

  /// Asks PD to scatter a Region, which may move all its peers and its leader.
  void scatter() {
    var info = region();
    if (info != null) {
      var from = scene.cluster().clients().getFirst();
      scene.cluster().pd().ask(from, room -> room.scatter(info.id()), this::scattered);
    }
  }

  private void scattered(String outcome) {
    scene.began("pd", FaultKind.SCATTER, " " + outcome);
  }

  void replacePd() {
    var name = scene.anyPd().machine().name();
    var from = scene.cluster().clients().getFirst();
    scene
        .cluster()
        .pd()
        .ask(
            from,
            room -> room.replaceMember(name),
            outcome -> scene.began("pd", FaultKind.PD_MEMBER, " " + outcome));
  }

  /// Asks PD to split a Region. The operator runs for a while even if there is no split key.
  void wishSplit() {
    var info = region();
    var room = scene.cluster().pd().room();
    if (info != null && room != null && room.driver().regionCount() < REGIONS_MAX) {
      var from = scene.cluster().clients().getFirst();
      scene
          .cluster()
          .pd()
          .ask(
              from,
              asked -> asked.split(info.id()),
              outcome -> scene.began("pd", FaultKind.SPLIT_WISH, " " + outcome));
    }
  }

  void changeMembers() {
    var from = scene.cluster().clients().getFirst();
    scene.cluster().pd().ask(from, room -> room.ids().next(), id -> changeMembers(region(), id));
  }

  /// Requests a conf change in every Region that the store leads.
  void changeMembersLedBy(long store) {
    var pd = scene.cluster().pd();
    var room = pd.room();
    for (var info : room == null ? List.<RegionInfo>of() : room.driver().scan(KeyRange.ALL, 0)) {
      var leader = info.leader();
      if (leader != null && leader.store() == store) {
        pd.ask(
            scene.cluster().clients().getFirst(),
            asked -> asked.ids().next(),
            id -> changeMembers(info, id));
      }
    }
  }

  private void changeMembers(@Nullable RegionInfo info, long newPeer) {
    if (info == null) {
      return;
    }
    var changes = changes(info, newPeer);
    if (!changes.isEmpty()) {
      order(info, new RegionScheduleCommand.ConfChange(info.id(), info.region().epoch(), changes));
    }
  }

  /// Removes a follower, so that PD replaces it. Returns whether a Region was found.
  boolean removeReplica() {
    var info = region();
    if (info != null) {
      var removable = info.voters().stream().filter(peer -> !info.isLeader(peer)).toList();
      var changes = List.of(change(ChangePeers.Kind.REMOVE, removable));
      order(info, new RegionScheduleCommand.ConfChange(info.id(), info.region().epoch(), changes));
    }
    return info != null;
  }

  /// Whether PD knows of a learner.
  boolean hasLearner() {
    var room = scene.cluster().pd().room();
    return room != null
        && room.driver().scan(KeyRange.ALL, 0).stream()
            .anyMatch(info -> !info.learners().isEmpty());
  }

  /// Keeps at least three voters, so that the Region survives the loss of one.
  private List<PeerChange> changes(RegionInfo info, long newPeer) {
    var removable = info.voters().stream().filter(peer -> !info.isLeader(peer)).toList();
    long free = freeStore(info);
    var added = new PeerChange(ChangePeers.Kind.ADD_VOTER, newPeer, free);
    return switch (scene.chance().nextInt(4)) {
      case 0 ->
          free == 0
              ? List.of()
              : List.of(new PeerChange(ChangePeers.Kind.ADD_LEARNER, newPeer, free));
      case 1 ->
          info.learners().isEmpty()
              ? List.of()
              : List.of(change(ChangePeers.Kind.ADD_VOTER, info.learners()));
      case 2 ->
          info.voters().size() <= VOTERS_MIN || removable.isEmpty()
              ? List.of()
              : List.of(change(goodbye(), removable));
      default ->
          free == 0 || removable.isEmpty()
              ? List.of()
              : List.of(added, change(goodbye(), removable));
    };
  }

  private ChangePeers.Kind goodbye() {
    return scene.chance().is(0.5) ? ChangePeers.Kind.REMOVE : ChangePeers.Kind.ADD_LEARNER;
  }

  private PeerChange change(ChangePeers.Kind kind, List<Peer> peers) {
    var peer = scene.chance().pick(peers);
    return new PeerChange(kind, peer.id(), peer.store());
  }

  private long freeStore(RegionInfo info) {
    var free = new ArrayList<Long>();
    for (var node : scene.stores()) {
      var store = node.store();
      if (store != null && stays(store.id()) && info.region().peerOn(store.id()) == null) {
        free.add(store.id());
      }
    }
    return free.isEmpty() ? 0 : scene.chance().pick(free);
  }

  /// No peer may be added to an offline store, because the store will be wiped.
  private boolean stays(long store) {
    var room = scene.cluster().pd().room();
    var known = room == null ? null : room.driver().store(store);
    return known != null && known.meta().state() == StoreMeta.State.UP;
  }

  void changeReplicas() {
    int most = scene.stores().size();
    int wanted = (int) scene.chance().between(VOTERS_MIN, most);
    var pd = scene.cluster().pd();
    var from = scene.cluster().clients().getFirst();
    scene.began("pd", FaultKind.REPLICAS, " " + wanted);
    pd.ask(
        from,
        room -> {
          room.driver().setMaxReplicas(wanted);
          return wanted;
        },
        _ -> {});
  }

  /// Restores the initial replica count, retrying until PD has applied it.
  void restoreReplicas() {
    var wanted = scene.cluster().shape().replicas();
    var room = scene.cluster().pd().room();
    if (room != null && room.driver().maxReplicas() == wanted) {
      return;
    }
    var from = scene.cluster().clients().getFirst();
    scene
        .cluster()
        .pd()
        .ask(
            from,
            asked -> {
              asked.driver().setMaxReplicas(wanted);
              return wanted;
            },
            _ -> {});
    scene.after(LOOK_AGAIN_NANOS, this::restoreReplicas);
  }

  /// Enables one of PD's shuffle schedulers, which move leaders or peers at random.
  void shuffle() {
    var name = scene.chance().pick(SHUFFLERS);
    shuffles = true;
    scene.began("pd", FaultKind.SHUFFLE, " by " + name);
    askSchedulers(schedulers -> schedulers.add(name, Map.of()), () -> {});
  }

  /// Removes the shuffle schedulers, retrying until PD responds.
  void stopShuffling() {
    if (shuffles) {
      askSchedulers(
          schedulers -> SHUFFLERS.stream().filter(schedulers::remove).toList(),
          () -> shuffles = false);
      scene.after(LOOK_AGAIN_NANOS, this::stopShuffling);
    }
  }

  private void askSchedulers(Function<SchedulerController, Object> wish, Runnable done) {
    scene
        .cluster()
        .pd()
        .ask(
            scene.cluster().clients().getFirst(),
            room ->
                room.driver().withCoordinator(scheduling -> wish.apply(scheduling.schedulers())),
            _ -> done.run());
  }

  /// Whether the cluster can survive losing one store's data now: it is healthy, and every peer has
  /// persisted its Region's configuration. Flushes all engines to ensure that, because a conf
  /// change that only the leader knows to be committed is lost with the leader.
  boolean canLoseOne() {
    if (!isWell()) {
      return false;
    }
    scene.stores().forEach(node -> node.memory().flush());
    var room = scene.cluster().pd().room();
    return room != null && Cover.isWhole(room.driver().scan(KeyRange.ALL, 0));
  }

  /// Whether all stores are serving and every Region has three or more voters, all peers up to
  /// date.
  boolean isWell() {
    var room = scene.cluster().pd().room();
    return room != null
        && scene.stores().stream().allMatch(node -> node.store() != null)
        && room.driver().scan(KeyRange.ALL, 0).stream().allMatch(this::isWell);
  }

  private boolean isWell(RegionInfo info) {
    return info.voters().size() >= VOTERS_MIN
        && info.pendingPeers().isEmpty()
        && info.region().peers().stream().allMatch(peer -> isServed(peer.store(), info));
  }

  private boolean isServed(long id, RegionInfo info) {
    for (var node : scene.stores()) {
      var store = node.store();
      if (store != null && store.id() == id) {
        return LocalStateStorage.peer(node.memory(), info.id())
            .filter(state -> state.region().equals(info.region()))
            .isPresent();
      }
    }
    return false;
  }

  void wipe() {
    var node = scene.runningStore();
    if (node != null && canLoseOne()) {
      scene.began(node.machine().name(), FaultKind.WIPE, "");
      node.kill(true);
      node.wipe();
      scene.cluster().restartSoon(node);
    }
  }

  void takeOffline() {
    var node = scene.runningStore();
    var store = node == null ? null : node.store();
    if (node == null
        || store == null
        || !canLoseOne()
        || storesThatStay(store.id()) < scene.cluster().shape().replicas()) {
      return;
    }
    long id = store.id();
    var from = scene.cluster().clients().getFirst();
    scene.began(node.machine().name(), FaultKind.OFFLINE, " store " + id);
    scene
        .cluster()
        .pd()
        .ask(from, room -> room.driver().takeOffline(id, false), _ -> awaitTombstone(node, id));
  }

  /// The number of stores that remain up once `leaving` is removed.
  private long storesThatStay(long leaving) {
    var room = scene.cluster().pd().room();
    return room == null
        ? 0
        : room.driver().stores().stream()
            .filter(known -> known.meta().state() == StoreMeta.State.UP)
            .filter(known -> known.meta().id() != leaving)
            .count();
  }

  private void awaitTombstone(StoreNode node, long id) {
    var room = scene.cluster().pd().room();
    var known = room == null ? null : room.driver().store(id);
    if (known == null || known.meta().state() != StoreMeta.State.TOMBSTONE) {
      scene.after(LOOK_AGAIN_NANOS, () -> awaitTombstone(node, id));
      return;
    }
    var store = node.store();
    if (store != null && store.id() == id) {
      scene.ended(node.machine().name(), FaultKind.OFFLINE);
      node.kill(true);
      node.wipe();
      scene.cluster().restartSoon(node);
      purgeEverySecond(id);
    }
  }

  /// Purges the tombstones after an even store id, so that PD keeps only the id of some stores.
  private void purgeEverySecond(long id) {
    if (id % 2 == 0) {
      var from = scene.cluster().clients().getFirst();
      scene
          .cluster()
          .pd()
          .ask(from, room -> room.driver().withCluster(RaftCluster::purgeTombstones), _ -> {});
    }
  }
}

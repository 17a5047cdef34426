package dev.cairn.sim.fault;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.schedule.scheduler.SchedulerController;
import dev.cairn.sim.node.RangeCoverage;
import dev.cairn.sim.node.SimPdServices;
import dev.cairn.sim.node.StoreNode;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.command.ChangePeers.PeerChange;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.region.LocalStateStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Injects administrative and scheduling actions: leader transfers, splits, merges, conf changes
/// and store removal.
final class ClusterFaults {
  private static final int VOTERS_MIN = 3;
  private static final int REGIONS_MAX = 40;
  private static final int SPLIT_KEYS_MAX = 3;
  private static final long RETRY_NANOS = 2_000_000_000L;

  private static final List<String> SHUFFLE_SCHEDULERS =
      List.of("shuffle-leader-scheduler", "shuffle-region-scheduler");

  private final FaultContext context;
  private boolean shuffling;

  ClusterFaults(FaultContext context) {
    this.context = context;
  }

  private @Nullable RegionInfo randomRegion() {
    var services = context.cluster().pd().leaderServices();
    var known = services == null ? List.<RegionInfo>of() : services.driver().scan(KeyRange.ALL, 0);
    var led = known.stream().filter(info -> info.leader() != null).toList();
    return led.isEmpty() ? null : context.random().pick(led);
  }

  private <T> void callPd(Function<SimPdServices, T> request, Consumer<T> onResponse) {
    context.cluster().pd().call(context.cluster().clients().getFirst(), request, onResponse);
  }

  private void sendToLeader(RegionInfo info, RegionScheduleCommand command) {
    context.cluster().sendCommand(command, Objects.requireNonNull(info.leader()).store());
  }

  void transferLeader() {
    var info = randomRegion();
    if (info != null) {
      var target = context.random().pick(info.region().peers());
      if (!target.isLearner()) {
        sendToLeader(
            info,
            new RegionScheduleCommand.TransferLeader(info.id(), info.region().epoch(), target));
      }
    }
  }

  /// Splits a random Region at keys that exist on its leader's store. Returns whether any did.
  boolean split() {
    var info = randomRegion();
    var services = context.cluster().pd().leaderServices();
    if (info == null || services == null || services.driver().regionCount() >= REGIONS_MAX) {
      return false;
    }
    var node = context.cluster().nodeOf(Objects.requireNonNull(info.leader()).store());
    if (node == null) {
      return false;
    }
    var keys = EngineContents.keysIn(node.memory(), info.region().range());
    keys.remove(info.region().range().start());
    var chosen = new TreeSet<Key>();
    for (int i = context.random().nextInt(SPLIT_KEYS_MAX); i >= 0 && !keys.isEmpty(); i--) {
      chosen.add(context.random().pick(keys));
    }
    if (!chosen.isEmpty()) {
      context.traceFault(
          node.machine().name(), FaultKind.SPLIT, " Region " + info.id() + " at " + chosen);
      node.split(info.region(), List.copyOf(chosen));
    }
    return !chosen.isEmpty();
  }

  /// Requests a merge of two adjacent Regions, which the leader may reject. Returns whether a
  /// neighbour was found.
  boolean merge() {
    var source = randomRegion();
    var services = context.cluster().pd().leaderServices();
    if (source == null || services == null) {
      return false;
    }
    var range = source.region().range();
    var target =
        context.random().nextBoolean(0.5) || range.end().isEmpty()
            ? services.driver().regionBefore(range.start())
            : services.driver().regionOf(range.end());
    if (target != null) {
      sendToLeader(
          source,
          new RegionScheduleCommand.Merge(source.id(), source.region().epoch(), target.region()));
    }
    return target != null;
  }

  /// Changes nothing; the invariant monitor compares the resulting checksums.
  void takeChecksum() {
    var info = randomRegion();
    var node =
        info == null
            ? null
            : context.cluster().nodeOf(Objects.requireNonNull(info.leader()).store());
    if (info != null && node != null) {
      node.takeChecksum(info.id());
    }
  }

  /// Asks PD to scatter a Region, which may move all its peers and its leader.
  void scatter() {
    var info = randomRegion();
    if (info != null) {
      callPd(services -> services.scatter(info.id()), this::traceScatter);
    }
  }

  private void traceScatter(String outcome) {
    context.traceFault("pd", FaultKind.SCATTER, " " + outcome);
  }

  void replacePdMember() {
    var name = context.randomPd().machine().name();
    callPd(
        services -> services.replaceMember(name),
        outcome -> context.traceFault("pd", FaultKind.PD_MEMBER, " " + outcome));
  }

  /// Asks PD to split a Region. The operator runs for a while even if there is no split key.
  void requestSplitFromPd() {
    var info = randomRegion();
    var services = context.cluster().pd().leaderServices();
    if (info != null && services != null && services.driver().regionCount() < REGIONS_MAX) {
      callPd(
          pdLeader -> pdLeader.split(info.id()),
          outcome -> context.traceFault("pd", FaultKind.SPLIT_WISH, " " + outcome));
    }
  }

  void changePeers() {
    callPd(services -> services.ids().next(), id -> changePeers(randomRegion(), id));
  }

  /// Requests a conf change in every Region that the store leads.
  void changePeersLedBy(long store) {
    var services = context.cluster().pd().leaderServices();
    for (var info :
        services == null ? List.<RegionInfo>of() : services.driver().scan(KeyRange.ALL, 0)) {
      var leader = info.leader();
      if (leader != null && leader.store() == store) {
        callPd(pdLeader -> pdLeader.ids().next(), id -> changePeers(info, id));
      }
    }
  }

  private void changePeers(@Nullable RegionInfo info, long newPeer) {
    if (info == null) {
      return;
    }
    var changes = randomChanges(info, newPeer);
    if (!changes.isEmpty()) {
      sendToLeader(
          info, new RegionScheduleCommand.ConfChange(info.id(), info.region().epoch(), changes));
    }
  }

  /// Removes a follower, so that PD replaces it. Returns whether a Region was found.
  boolean removeReplica() {
    var info = randomRegion();
    if (info != null) {
      var removable = info.voters().stream().filter(peer -> !info.isLeader(peer)).toList();
      var changes = List.of(change(ChangePeers.Kind.REMOVE, removable));
      sendToLeader(
          info, new RegionScheduleCommand.ConfChange(info.id(), info.region().epoch(), changes));
    }
    return info != null;
  }

  /// Whether PD knows of a learner.
  boolean hasLearner() {
    var services = context.cluster().pd().leaderServices();
    return services != null
        && services.driver().scan(KeyRange.ALL, 0).stream()
            .anyMatch(info -> !info.learners().isEmpty());
  }

  /// Keeps at least three voters, so that the Region survives the loss of one.
  private List<PeerChange> randomChanges(RegionInfo info, long newPeer) {
    var removable = info.voters().stream().filter(peer -> !info.isLeader(peer)).toList();
    long free = freeStore(info);
    var added = new PeerChange(ChangePeers.Kind.ADD_VOTER, newPeer, free);
    return switch (context.random().nextInt(4)) {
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
              : List.of(change(removeOrDemote(), removable));
      default ->
          free == 0 || removable.isEmpty()
              ? List.of()
              : List.of(added, change(removeOrDemote(), removable));
    };
  }

  private ChangePeers.Kind removeOrDemote() {
    return context.random().nextBoolean(0.5)
        ? ChangePeers.Kind.REMOVE
        : ChangePeers.Kind.ADD_LEARNER;
  }

  private PeerChange change(ChangePeers.Kind kind, List<Peer> peers) {
    var peer = context.random().pick(peers);
    return new PeerChange(kind, peer.id(), peer.store());
  }

  private long freeStore(RegionInfo info) {
    var free = new ArrayList<Long>();
    for (var node : context.stores()) {
      var store = node.store();
      if (store != null && isUp(store.id()) && info.region().peerOn(store.id()) == null) {
        free.add(store.id());
      }
    }
    return free.isEmpty() ? 0 : context.random().pick(free);
  }

  /// No peer may be added to an offline store, because the store will be wiped.
  private boolean isUp(long store) {
    var services = context.cluster().pd().leaderServices();
    var known = services == null ? null : services.driver().store(store);
    return known != null && known.meta().state() == StoreMeta.State.UP;
  }

  void changeReplicas() {
    int most = context.stores().size();
    int wanted = (int) context.random().between(VOTERS_MIN, most);
    context.traceFault("pd", FaultKind.REPLICAS, " " + wanted);
    callPd(
        services -> {
          services.driver().setMaxReplicas(wanted);
          return wanted;
        },
        _ -> {});
  }

  /// Restores the initial replica count, retrying until PD has applied it.
  void restoreReplicas() {
    var wanted = context.cluster().topology().replicas();
    var services = context.cluster().pd().leaderServices();
    if (services != null && services.driver().maxReplicas() == wanted) {
      return;
    }
    callPd(
        pdLeader -> {
          pdLeader.driver().setMaxReplicas(wanted);
          return wanted;
        },
        _ -> {});
    context.after(RETRY_NANOS, this::restoreReplicas);
  }

  /// Enables one of PD's shuffle schedulers, which move leaders or peers at random.
  void shuffle() {
    var name = context.random().pick(SHUFFLE_SCHEDULERS);
    shuffling = true;
    context.traceFault("pd", FaultKind.SHUFFLE, " by " + name);
    updateSchedulers(schedulers -> schedulers.add(name, Map.of()), () -> {});
  }

  /// Removes the shuffle schedulers, retrying until PD responds.
  void stopShuffling() {
    if (shuffling) {
      updateSchedulers(
          schedulers -> SHUFFLE_SCHEDULERS.stream().filter(schedulers::remove).toList(),
          () -> shuffling = false);
      context.after(RETRY_NANOS, this::stopShuffling);
    }
  }

  private void updateSchedulers(Function<SchedulerController, Object> update, Runnable done) {
    callPd(
        services ->
            services.driver().withCoordinator(scheduling -> update.apply(scheduling.schedulers())),
        _ -> done.run());
  }

  /// Whether the cluster can survive losing one store's data now: it is healthy, and every peer has
  /// persisted its Region's configuration. Flushes all engines to ensure that, because a conf
  /// change that only the leader knows to be committed is lost with the leader.
  boolean canLoseOneStore() {
    if (!isHealthy()) {
      return false;
    }
    context.stores().forEach(node -> node.memory().flush());
    var services = context.cluster().pd().leaderServices();
    return services != null
        && RangeCoverage.regionsCoverKeySpace(services.driver().scan(KeyRange.ALL, 0));
  }

  /// Whether all stores are serving and every Region has three or more voters, all peers up to
  /// date.
  boolean isHealthy() {
    var services = context.cluster().pd().leaderServices();
    return services != null
        && context.stores().stream().allMatch(node -> node.store() != null)
        && services.driver().scan(KeyRange.ALL, 0).stream().allMatch(this::isHealthy);
  }

  private boolean isHealthy(RegionInfo info) {
    return info.voters().size() >= VOTERS_MIN
        && info.pendingPeers().isEmpty()
        && info.region().peers().stream().allMatch(peer -> hasCurrentPeer(peer.store(), info));
  }

  private boolean hasCurrentPeer(long id, RegionInfo info) {
    for (var node : context.stores()) {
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
    var node = context.randomRunningStore();
    if (node != null && canLoseOneStore()) {
      context.traceFault(node.machine().name(), FaultKind.WIPE, "");
      node.kill(true);
      node.wipe();
      context.cluster().restartSoon(node);
    }
  }

  void takeOffline() {
    var node = context.randomRunningStore();
    var store = node == null ? null : node.store();
    if (node == null
        || store == null
        || !canLoseOneStore()
        || countRemainingStores(store.id()) < context.cluster().topology().replicas()) {
      return;
    }
    long id = store.id();
    context.traceFault(node.machine().name(), FaultKind.OFFLINE, " store " + id);
    callPd(services -> services.driver().takeOffline(id, false), _ -> awaitTombstone(node, id));
  }

  /// The number of stores that remain up once `leaving` is removed.
  private long countRemainingStores(long leaving) {
    var services = context.cluster().pd().leaderServices();
    return services == null
        ? 0
        : services.driver().stores().stream()
            .filter(known -> known.meta().state() == StoreMeta.State.UP)
            .filter(known -> known.meta().id() != leaving)
            .count();
  }

  private void awaitTombstone(StoreNode node, long id) {
    var services = context.cluster().pd().leaderServices();
    var known = services == null ? null : services.driver().store(id);
    if (known == null || known.meta().state() != StoreMeta.State.TOMBSTONE) {
      context.after(RETRY_NANOS, () -> awaitTombstone(node, id));
      return;
    }
    var store = node.store();
    if (store != null && store.id() == id) {
      context.traceHeal(node.machine().name(), FaultKind.OFFLINE);
      node.kill(true);
      node.wipe();
      context.cluster().restartSoon(node);
      purgeTombstonesIfEven(id);
    }
  }

  /// Purges the tombstones after an even store id, so that PD keeps only the id of some stores.
  private void purgeTombstonesIfEven(long id) {
    if (id % 2 == 0) {
      callPd(services -> services.driver().withCluster(RaftCluster::purgeTombstones), _ -> {});
    }
  }
}

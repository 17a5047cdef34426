package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.BootstrapOutcome;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A driver with one Region on simulated stores, which send heartbeats and execute its commands.
/// New peers stay pending while snapshots are held. Asserts a live quorum after every command.
/// Methods return the cluster for chaining.
final class ScriptedCluster {
  final ManualClock clock = new ManualClock();
  final List<String> story = new ArrayList<>();
  private final MapMetaStore meta = new MapMetaStore();
  private final TreeMap<Long, StoreMeta> stores = new TreeMap<>();
  private final Set<Long> dead = new TreeSet<>();
  private final Set<Long> pending = new LinkedHashSet<>();
  private boolean snapshotsArrive = true;
  private PlacementDriver driver;
  private IdAllocator ids;
  private Region region;
  private Peer leader;
  private long term = 6;

  ScriptedCluster(int maxReplicas) {
    ids = new IdAllocator(meta);
    driver = start(maxReplicas);
    var first = store(ids.next(), "h1:20160");
    leader = new Peer(ids.next(), first.id(), Peer.Role.VOTER);
    region = new Region(ids.next(), KeyRange.ALL, new Epoch(1, 1), List.of(leader));
    assertThat(driver.bootstrap(first, region, StoreSettings.UNKNOWN))
        .isInstanceOf(BootstrapOutcome.Done.class);
    stores.put(first.id(), first);
  }

  private PlacementDriver start(int maxReplicas) {
    return new PlacementDriver(
        meta,
        clock,
        ids,
        ScheduleConfig.DEFAULT,
        ReplicationConfig.DEFAULT.withMaxReplicas(maxReplicas));
  }

  static StoreMeta store(long id, String address) {
    return new StoreMeta(
        id,
        address,
        new StoreMeta.Endpoints("", ""),
        new StoreMeta.Build("8.5.0", "", ""),
        List.of(),
        0,
        StoreMeta.State.UP,
        false,
        0);
  }

  PlacementDriver driver() {
    return driver;
  }

  Region region() {
    return region;
  }

  Peer leader() {
    return leader;
  }

  /// Registers a new store and returns its id.
  long join(String address) {
    long id = ids.next();
    assertThat(tryJoin(id, address)).isInstanceOf(PutStoreResult.Accepted.class);
    return id;
  }

  PutStoreResult tryJoin(long id, String address) {
    var store = store(id, address);
    var outcome = driver.putStore(store, StoreSettings.UNKNOWN);
    if (outcome instanceof PutStoreResult.Accepted) {
      stores.put(id, store);
    }
    return outcome;
  }

  long newId() {
    return ids.next();
  }

  ScriptedCluster kill(long store) {
    dead.add(store);
    if (leader.store() == store) {
      elect();
    }
    return this;
  }

  /// Partitions a store from PD. It keeps running and keeps its leaders.
  ScriptedCluster partitionFromPd(long store) {
    dead.add(store);
    return this;
  }

  /// Makes the peer on that store the leader.
  ScriptedCluster elect(long store) {
    leader = Objects.requireNonNull(region.peerOn(store));
    term++;
    return this;
  }

  ScriptedCluster revive(long store) {
    dead.remove(store);
    return this;
  }

  ScriptedCluster holdSnapshots(boolean hold) {
    snapshotsArrive = !hold;
    return this;
  }

  /// Restarts PD from its persisted state.
  ScriptedCluster restartPd(int maxReplicas) {
    driver.save();
    ids = new IdAllocator(meta);
    driver = start(maxReplicas);
    return this;
  }

  /// Advances time in steps of five seconds, with heartbeats and commands.
  ScriptedCluster run(Duration time) {
    for (long s = 0; s < time.toSeconds(); s += 5) {
      clock.advance(Duration.ofSeconds(5));
      if (s % 10 == 0) {
        for (long id : stores.keySet()) {
          if (!dead.contains(id)) {
            driver.storeHeartbeat(id, StoreStats.NONE, null);
          }
        }
        report();
      }
      driver.tick().forEach(this::execute);
      if (snapshotsArrive && !pending.isEmpty()) {
        pending.clear();
        report();
      }
    }
    return this;
  }

  /// Sends a Region heartbeat and executes the resulting command.
  ScriptedCluster report() {
    if (dead.contains(leader.store())) {
      return this;
    }
    var outcome = driver.regionHeartbeat(info());
    if (outcome instanceof RegionHeartbeatResult.Accepted taken) {
      execute(taken.command());
    }
    return this;
  }

  private RegionInfo info() {
    var down =
        region.peers().stream()
            .filter(peer -> dead.contains(peer.store()))
            .map(peer -> new RegionInfo.DownPeer(peer, 600))
            .toList();
    var late = region.peers().stream().filter(peer -> pending.contains(peer.id())).toList();
    return new RegionInfo(region, leader, term, late, down, RegionInfo.Traffic.NONE);
  }

  private void execute(@Nullable ScheduleCommand command) {
    if (command == null || dead.contains(leader.store())) {
      return;
    }
    assertThat(command.leader()).isEqualTo(leader);
    if (!command.epoch().equals(region.epoch())) {
      return;
    }
    switch (command.action()) {
      case ScheduleCommand.Action.AddLearner add -> {
        assertThat(region.peerOn(add.peer().store())).isNull();
        recordCommand("learner", add.peer());
        pending.add(add.peer().id());
        setPeers(with(add.peer()));
      }
      case ScheduleCommand.Action.AddVoter add -> {
        assertThat(pending).doesNotContain(add.peer().id());
        recordCommand("voter", add.peer());
        setPeers(with(add.peer()));
      }
      case ScheduleCommand.Action.RemovePeer remove -> {
        assertThat(remove.peer()).isNotEqualTo(leader);
        recordCommand("remove", remove.peer());
        setPeers(without(remove.peer()));
      }
      case ScheduleCommand.Action.ChangePeerV2 _ ->
          throw new AssertionError("nothing is balanced here");
      case ScheduleCommand.Action.Merge _ -> throw new AssertionError("there is one Region only");
      case ScheduleCommand.Action.TransferLeader transfer -> {
        recordCommand("leader", transfer.peer());
        leader = transfer.peer();
        term++;
      }
      case ScheduleCommand.Action.Split _ -> throw new AssertionError("unexpected split");
    }
    long voters = region.peers().stream().filter(peer -> !peer.isLearner()).count();
    assertThat(liveVoters()).isGreaterThanOrEqualTo(voters / 2 + 1);
    report();
  }

  private void recordCommand(String what, Peer peer) {
    story.add(what + " " + peer.store());
  }

  private void setPeers(List<Peer> peers) {
    var epoch = new Epoch(region.epoch().confVer() + 1, region.epoch().version());
    region = new Region(region.id(), region.range(), epoch, peers);
  }

  private List<Peer> with(Peer added) {
    var peers = new ArrayList<>(without(added));
    peers.add(added);
    return peers;
  }

  private List<Peer> without(Peer gone) {
    return region.peers().stream().filter(peer -> peer.id() != gone.id()).toList();
  }

  private long liveVoters() {
    return region.peers().stream()
        .filter(peer -> !peer.isLearner() && !dead.contains(peer.store()))
        .count();
  }

  private void elect() {
    long voters = region.peers().stream().filter(peer -> !peer.isLearner()).count();
    if (liveVoters() >= voters / 2 + 1) {
      leader =
          region.peers().stream()
              .filter(peer -> !peer.isLearner() && !dead.contains(peer.store()))
              .findFirst()
              .orElseThrow();
      term++;
    }
  }

  List<Long> voterStores() {
    return region.peers().stream()
        .filter(peer -> peer.role() == Peer.Role.VOTER)
        .map(Peer::store)
        .sorted()
        .toList();
  }
}

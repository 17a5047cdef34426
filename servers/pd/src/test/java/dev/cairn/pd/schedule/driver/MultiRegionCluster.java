package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreLoad;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.schedule.checker.MergeLimits;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A driver with many Regions on simulated stores that execute its commands; a snapshot takes one
/// second. Asserts that no Region ever loses its live quorum.
final class MultiRegionCluster {
  private static final StoreStats HEALTHY =
      new StoreStats(
          0, 0, 0, 0, 0, StoreStats.NONE.snapshots(), false, 1, false, StoreLoad.UNKNOWN, Set.of());

  private static final int MIB = 1 << 20;

  /// How many times per second the schedulers are run again between ticks.
  private static final int HURRIES = 9;

  final ManualClock clock = new ManualClock();
  final MapMetaStore meta = new MapMetaStore();

  /// The number of commands sent to each Region, by command.
  final Map<String, Integer> orders = new TreeMap<>();

  /// The number of replicas added to each Region.
  final Map<Long, Integer> moves = new TreeMap<>();

  /// The number of leader transfers of each Region.
  final Map<Long, Integer> transfers = new TreeMap<>();

  /// The requested split keys. Splits are recorded but not executed.
  final TreeSet<Key> splits = new TreeSet<>();

  private final TreeMap<Long, StoreMeta> stores = new TreeMap<>();
  private final TreeMap<Long, StoreStats> stats = new TreeMap<>();
  private final TreeSet<Long> dead = new TreeSet<>();
  private final LinkedHashMap<Long, RegionInfo> regions = new LinkedHashMap<>();
  private final TreeSet<Long> snapshots = new TreeSet<>();
  private final Map<Long, Long> written = new TreeMap<>();
  private final Map<Long, Long> read = new TreeMap<>();
  private final Map<Long, Long> untold = new TreeMap<>();
  private boolean replicasTakeSpace;
  private boolean snapshotsArrive = true;
  private boolean reportsDownPeers = true;
  private PlacementDriver driver;
  private IdAllocator ids;

  /// Creates `count` Regions on the first three stores, with all leaders on the first.
  MultiRegionCluster(int storeCount, int count, int mebibytes) {
    ids = new IdAllocator(meta);
    driver = start();
    for (int i = 0; i < storeCount; i++) {
      addStore();
    }
    for (int i = 0; i < count; i++) {
      var start = i == 0 ? Key.EMPTY : Key.of("%05d".formatted(i));
      var end = i == count - 1 ? Key.EMPTY : Key.of("%05d".formatted(i + 1));
      var peers = new ArrayList<Peer>();
      for (long store = 1; store <= 3; store++) {
        peers.add(new Peer(ids.next(), store, Peer.Role.VOTER));
      }
      var region = new Region(ids.next(), new KeyRange(start, end), new Epoch(3, count), peers);
      regions.put(
          region.id(),
          new RegionInfo(
              region,
              peers.getFirst(),
              6,
              List.of(),
              List.of(),
              new RegionInfo.Traffic(0, 0, 0, 0, (long) mebibytes * MIB, 1000)));
    }
  }

  private PlacementDriver start() {
    return new PlacementDriver(
        meta,
        clock,
        ids,
        MergeLimits.NEVER.toScheduleConfig(Duration.ofMinutes(30)),
        ReplicationConfig.DEFAULT);
  }

  PlacementDriver driver() {
    return driver;
  }

  long addStore() {
    long id = stores.size() + 1L;
    var store = ScriptedCluster.store(id, "h" + id + ":20160");
    if (stores.isEmpty()) {
      var peer = new Peer(100, id, Peer.Role.VOTER);
      driver.bootstrap(
          store,
          new Region(101, KeyRange.ALL, new Epoch(1, 1), List.of(peer)),
          StoreSettings.UNKNOWN);
    } else {
      driver.putStore(store, StoreSettings.UNKNOWN);
    }
    stores.put(id, store);
    return id;
  }

  /// Sets the store's labels, given as `name=value`.
  MultiRegionCluster label(long store, String... labels) {
    var old = Objects.requireNonNull(stores.get(store));
    var meta =
        new StoreMeta(
            store,
            old.address(),
            old.endpoints(),
            old.build(),
            Arrays.stream(labels)
                .map(label -> label.split("=", 2))
                .map(label -> new StoreMeta.Label(label[0], label[1]))
                .toList(),
            0,
            StoreMeta.State.UP,
            false,
            0);
    stores.put(store, meta);
    driver.putStore(meta, StoreSettings.UNKNOWN);
    return this;
  }

  /// Sets the disk capacity and free space that the store reports, in GiB.
  MultiRegionCluster disk(long store, long capacity, long available) {
    stats.put(
        store,
        new StoreStats(
            capacity << 30,
            available << 30,
            0,
            0,
            0,
            new StoreStats.Snapshots(0, 0, 0),
            false,
            1,
            false,
            StoreLoad.UNKNOWN,
            Set.of()));
    return this;
  }

  /// Gives each store its own disk, whose free space its replicas use up.
  MultiRegionCluster withSeparateDisks(long capacity, long available) {
    replicasTakeSpace = true;
    stores.keySet().forEach(store -> disk(store, capacity, available));
    return this;
  }

  /// The store's current free space, in GiB.
  double free(long store) {
    return stats(store).available() / (double) (1 << 30);
  }

  private StoreStats stats(long store) {
    var known = stats.getOrDefault(store, HEALTHY);
    if (!replicasTakeSpace) {
      return known;
    }
    long taken = driver.storeTotals(store).peerBytes();
    return new StoreStats(
        known.capacity(),
        known.available() - taken,
        taken,
        0,
        0,
        known.snapshots(),
        false,
        1,
        false,
        StoreLoad.UNKNOWN,
        Set.of());
  }

  /// Sends a heartbeat of the store's process with this start time, and repeats it from now on.
  MultiRegionCluster process(long store, long startTime, boolean busy) {
    stats.put(
        store,
        new StoreStats(
            0,
            0,
            0,
            0,
            startTime,
            HEALTHY.snapshots(),
            busy,
            1,
            false,
            StoreLoad.UNKNOWN,
            Set.of()));
    driver.storeHeartbeat(store, stats(store), null);
    return this;
  }

  /// Sets the slow score and stopping flag that the store reports.
  MultiRegionCluster report(long store, long slowScore, boolean stopping) {
    var old = stats(store);
    stats.put(
        store,
        new StoreStats(
            old.capacity(),
            old.available(),
            old.usedSize(),
            0,
            0,
            old.snapshots(),
            false,
            slowScore,
            stopping,
            StoreLoad.UNKNOWN,
            Set.of()));
    return this;
  }

  /// Sets the Regions that the store reports as damaged. With any, it also reports that it is busy.
  MultiRegionCluster damage(long store, Set<Long> damaged) {
    stats.put(
        store,
        new StoreStats(
            0,
            0,
            0,
            0,
            0,
            HEALTHY.snapshots(),
            !damaged.isEmpty(),
            1,
            false,
            StoreLoad.UNKNOWN,
            damaged));
    return this;
  }

  MultiRegionCluster configure(Map<String, String> changes) {
    driver.withCoordinator(scheduling -> {
      scheduling.settings().update(changes);
      return changes;
    });
    return this;
  }

  MultiRegionCluster addScheduler(String scheduler, Map<String, String> settings) {
    driver.withCoordinator(scheduling -> scheduling.schedulers().add(scheduler, settings));
    return this;
  }

  MultiRegionCluster removeScheduler(String scheduler) {
    boolean wasOn = driver.withCoordinator(scheduling -> scheduling.schedulers().remove(scheduler));
    assertThat(wasOn).isTrue();
    return this;
  }

  /// Asserts that nothing is scheduled for 20 minutes, which is twice the time for which PD
  /// remembers a move.
  void assertConverged() {
    int before = commandCount();
    run(Duration.ofMinutes(20));
    assertThat(commandCount()).as("orders once all is well: %s", orders).isEqualTo(before);
  }

  MultiRegionCluster holdSnapshots(boolean hold) {
    snapshotsArrive = !hold;
    return this;
  }

  MultiRegionCluster kill(long store) {
    dead.add(store);
    for (var info : List.copyOf(regions.values())) {
      if (Objects.requireNonNull(info.leader()).store() == store) {
        var heir = info.voters().stream().filter(peer -> !dead.contains(peer.store())).findFirst();
        put(info, info.region().peers(), heir.orElseThrow(), 0);
      }
    }
    return this;
  }

  /// Like [#kill], in the minutes before leaders report the store's peers as down.
  MultiRegionCluster killUnnoticedByLeaders(long store) {
    reportsDownPeers = false;
    return kill(store);
  }

  /// Sets the Region's size, and reports it.
  MultiRegionCluster resize(long id, int mebibytes) {
    var old = Objects.requireNonNull(regions.get(id));
    var size = new RegionInfo.Traffic(0, 0, 0, 0, (long) mebibytes * MIB, 1000);
    regions.put(
        id, new RegionInfo(old.region(), old.leader(), old.term(), List.of(), List.of(), size));
    report(id);
    return this;
  }

  /// Replaces PD with a new one that loads the persisted state.
  MultiRegionCluster restartPd() {
    driver.save();
    ids = new IdAllocator(meta);
    driver = start();
    return this;
  }

  /// Advances time second by second. Leaders report every minute and after each change.
  MultiRegionCluster run(Duration time) {
    for (long second = 0; second < time.toSeconds(); second++) {
      clock.advance(Duration.ofSeconds(1));
      if (second % 10 == 0) {
        stores.keySet().stream()
            .filter(id -> !dead.contains(id))
            .forEach(id -> driver.storeHeartbeat(id, stats(id), null));
      }
      if (second % 60 == 0) {
        List.copyOf(regions.keySet())
            .forEach(id -> {
              untold.put(id, written.getOrDefault(id, 0L));
              report(id);
            });
      }
      var arrived = snapshotsArrive ? List.copyOf(snapshots) : List.<Long>of();
      snapshots.removeAll(arrived);
      arrived.forEach(this::report);
      driver.tick().forEach(this::execute);
      for (int i = 0; i < HURRIES; i++) {
        driver.continueScheduling().forEach(this::execute);
      }
    }
    return this;
  }

  /// Sets the bytes written to the Region per minute.
  MultiRegionCluster write(RegionInfo info, long bytes) {
    written.put(info.id(), bytes);
    return this;
  }

  /// Sets the bytes read from the Region per minute.
  MultiRegionCluster read(RegionInfo info, long bytes) {
    read.put(info.id(), bytes);
    return this;
  }

  private void report(long id) {
    var info = Objects.requireNonNull(regions.get(id));
    var pending = info.learners().stream().filter(_ -> snapshots.contains(info.id())).toList();
    var down =
        info.region().peers().stream()
            .filter(peer -> reportsDownPeers && dead.contains(peer.store()))
            .map(peer -> new RegionInfo.DownPeer(peer, 600))
            .toList();
    var said =
        new RegionInfo(info.region(), info.leader(), info.term(), pending, down, traffic(info));
    if (driver.regionHeartbeat(said) instanceof RegionHeartbeatResult.Accepted(var command)) {
      execute(command);
    }
  }

  private RegionInfo.Traffic traffic(RegionInfo info) {
    long bytesRead = untold.containsKey(info.id()) ? read.getOrDefault(info.id(), 0L) : 0;
    var bytes = Objects.requireNonNullElse(untold.remove(info.id()), 0L);
    var size = info.traffic();
    return new RegionInfo.Traffic(
        bytes,
        bytesRead,
        bytes / 100,
        bytesRead / 100,
        size.approximateSize(),
        size.approximateKeys());
  }

  private void execute(@Nullable ScheduleCommand command) {
    var info = command == null ? null : regions.get(command.regionId());
    if (command == null || info == null || !command.epoch().equals(info.region().epoch())) {
      return;
    }
    orders.merge(command.action().getClass().getSimpleName(), 1, Integer::sum);
    assertThat(command.leader()).isEqualTo(info.leader());
    var leader = command.leader();
    switch (command.action()) {
      case ScheduleCommand.Action.AddLearner(var peer) -> {
        moves.merge(info.id(), 1, Integer::sum);
        snapshots.add(info.id());
        put(info, with(info, peer), leader, 1);
      }
      case ScheduleCommand.Action.AddVoter(var peer) -> put(info, with(info, peer), leader, 1);
      case ScheduleCommand.Action.ChangePeerV2(var voter, var learner) -> {
        assertThat(learner.id()).isNotEqualTo(leader.id());
        var joint =
            info.region().peers().stream()
                .map(peer ->
                    peer.id() == voter.id()
                        ? new Peer(peer.id(), peer.store(), Peer.Role.INCOMING_VOTER)
                        : peer.id() == learner.id()
                            ? new Peer(peer.id(), peer.store(), Peer.Role.DEMOTING_VOTER)
                            : peer)
                .toList();
        put(info, joint, leader, 2);
        report(info.id());
        var inside = Objects.requireNonNull(regions.get(info.id()));
        var settled =
            joint.stream()
                .map(peer ->
                    peer.id() == voter.id() ? voter : peer.id() == learner.id() ? learner : peer)
                .toList();
        put(inside, settled, leader, 2);
      }
      case ScheduleCommand.Action.RemovePeer(var peer) -> {
        assertThat(peer).isNotEqualTo(leader);
        put(info, without(info, peer), leader, 1);
      }
      case ScheduleCommand.Action.TransferLeader(var peer) -> {
        transfers.merge(info.id(), 1, Integer::sum);
        put(info, info.region().peers(), peer, 0);
      }
      case ScheduleCommand.Action.Split(_, var keys) -> splits.addAll(keys);
      case ScheduleCommand.Action.Merge _ -> throw new AssertionError("nothing is merged here");
    }
    var now = Objects.requireNonNull(regions.get(info.id()));
    long live = now.voters().stream().filter(peer -> !dead.contains(peer.store())).count();
    assertThat(live).isGreaterThan(now.voters().size() / 2);
    if (!(command.action() instanceof ScheduleCommand.Action.Split)) {
      report(info.id());
    }
  }

  private void put(RegionInfo info, List<Peer> peers, Peer leader, int changes) {
    var old = info.region();
    var epoch = new Epoch(old.epoch().confVer() + changes, old.epoch().version());
    regions.put(
        info.id(),
        new RegionInfo(
            new Region(old.id(), old.range(), epoch, peers),
            leader,
            info.term() + (leader.equals(info.leader()) ? 0 : 1),
            List.of(),
            List.of(),
            info.traffic()));
  }

  private static List<Peer> with(RegionInfo info, Peer added) {
    var peers = new ArrayList<>(without(info, added));
    peers.add(added);
    return peers;
  }

  private static List<Peer> without(RegionInfo info, Peer gone) {
    return info.region().peers().stream().filter(peer -> peer.id() != gone.id()).toList();
  }

  /// The Regions in key order.
  List<RegionInfo> regions() {
    return driver.scan(KeyRange.ALL, 0);
  }

  /// For each Region, the stores that have a peer in that role.
  List<List<Long>> stores(Peer.Role role) {
    return regions().stream()
        .map(info ->
            info.region().peers().stream()
                .filter(peer -> peer.role() == role)
                .map(Peer::store)
                .sorted()
                .toList())
        .toList();
  }

  /// How many Regions each store leads.
  List<Integer> leaders() {
    return stores.keySet().stream().map(id -> driver.storeTotals(id).leaders()).toList();
  }

  /// How many replicas each store has.
  List<Integer> peers() {
    return stores.keySet().stream().map(id -> driver.storeTotals(id).peers()).toList();
  }

  int commandCount() {
    return orders.values().stream().mapToInt(Integer::intValue).sum();
  }
}

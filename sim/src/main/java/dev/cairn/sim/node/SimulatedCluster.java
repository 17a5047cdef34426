package dev.cairn.sim.node;

import dev.cairn.base.error.CairnException;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.multiraft.MultiRaftConfig;
import dev.cairn.raft.RaftConfig;
import dev.cairn.sim.runtime.Chance;
import dev.cairn.sim.runtime.Machine;
import dev.cairn.sim.runtime.SimNetwork;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.sim.trace.TraceEvent.Kind;
import dev.cairn.store.StoreConfig;
import dev.cairn.store.flow.FlowLimits;
import dev.cairn.store.health.DiskMonitorConfig;
import dev.cairn.store.health.DiskThresholds;
import dev.cairn.store.load.LoadSplitLimits;
import dev.cairn.store.peer.PeerConfig;
import dev.cairn.store.peer.SplitLimits;
import dev.cairn.store.replication.SemiSyncConfig;
import dev.cairn.store.report.RegionScheduleCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A simulated cluster: PD members, stores, client machines and their network.
///
/// Used on the simulation thread, except for methods that are callable from any fiber.
public final class SimulatedCluster {
  private static final long RESTART_MIN_NANOS = 200_000_000L;
  private static final long RESTART_MAX_NANOS = 4_000_000_000L;

  private static final int SNAPSHOT_SENDS_MAX = 32;
  private static final long BACKLOG_BYTES_MAX = 8 << 20;

  private final World world;
  private final Trace trace;
  private final Chance chance;
  private final Shape shape;
  private final Mutation mutation;
  private final SimNetwork network;
  private final PdNodes pd = new PdNodes();
  private final List<StoreNode> stores = new ArrayList<>();
  private final List<Machine> clients = new ArrayList<>();
  private final Map<Long, StoreNode> byStoreId = new TreeMap<>();
  private final Map<Long, Long> lost = new TreeMap<>();
  private final Set<String> excused = new TreeSet<>();
  private final Watch watch = new Watch(this);
  private final MultiRaftConfig multiRaft;
  private final boolean semiSync;
  private @Nullable Violation violation;
  private GcSafePoints gcSafePoints = GcSafePoints.NONE;

  /// Creates the machines without starting any process.
  public SimulatedCluster(
      World world, Trace trace, Chance chance, Shape shape, Mutation mutation, int clientCount) {
    this.world = world;
    this.trace = trace;
    this.chance = chance;
    this.shape = shape;
    this.mutation = mutation;
    int machines = shape.pds() + shape.stores() + clientCount;
    this.network = new SimNetwork(world, machines, chance.fork());
    this.multiRaft = multiRaft();
    for (int i = 1; i <= shape.stores(); i++) {
      stores.add(
          new StoreNode(this, new Machine(world, i, "store" + i, chance.fork()), logConfig()));
    }
    for (int i = 0; i < clientCount; i++) {
      clients.add(new Machine(world, 1 + shape.stores() + i, "client" + i, chance.fork()));
    }
    for (int i = 0; i < shape.pds(); i++) {
      int number = i == 0 ? 0 : shape.stores() + clientCount + i;
      pd.add(
          new PdNode(
              this, pd, new Machine(world, number, "pd" + (i + 1), chance.fork()), logConfig()));
    }
    this.semiSync = chance.is(0.15);
  }

  private SegmentRaftLogConfig logConfig() {
    long segment = chance.skewed(16 << 10, 512 << 10);
    int prewrite = chance.is(0.5) ? 0 : 8 << 10;
    // A small cache makes leaders read entries from the disk.
    long cacheBytes = segment % 3 == 0 ? 8 << 10 : 256 << 10;
    return new SegmentRaftLogConfig(segment, prewrite, cacheBytes, 16 << 10, 0.25);
  }

  private MultiRaftConfig multiRaft() {
    var raft =
        new RaftConfig(
            Shape.ELECTION_TICKS,
            2,
            chance.is(0.3) ? 512 : 1 << 20,
            chance.is(0.3) ? 4 : 256,
            64L << 20,
            8L << 20,
            shape.preVote(),
            true,
            false);
    int pollers = 1 + chance.nextInt(2);
    int workers = 1 + chance.nextInt(2);
    return new MultiRaftConfig(
        pollers, workers, shape.tick(), raft, chance.is(0.3) ? 0 : 5 + chance.nextInt(30), 4096);
  }

  StoreConfig storeConfig(Path home, int machine) {
    var replication = new SemiSyncConfig(semiSync, "zone-" + machine % 2, Duration.ofSeconds(1));
    var tick = shape.tick();
    var peer =
        new PeerConfig(
            tick,
            Duration.ofNanos(leaseNanos()),
            tick.multipliedBy(40),
            tick.multipliedBy(100),
            tick.multipliedBy(60),
            tick.multipliedBy(60),
            tick.multipliedBy(5),
            shape.logTrimEntries(),
            256 << 10,
            1 << 20,
            true,
            () -> SplitLimits.DEFAULT,
            0,
            false);
    return new StoreConfig(
        home,
        multiRaft,
        peer,
        2,
        1024,
        Duration.ofSeconds(3),
        Duration.ofMinutes(1),
        SNAPSHOT_SENDS_MAX,
        BACKLOG_BYTES_MAX,
        () -> FlowLimits.OFF,
        () -> 1 << 20,
        shape.raftLogBytesMax(),
        () -> LoadSplitLimits.DEFAULT,
        new DiskMonitorConfig(home.resolve("raft"), home, () -> DiskThresholds.DEFAULT),
        () -> replication);
  }

  long leaseNanos() {
    int ticks = mutation == Mutation.LEASE_TOO_LONG ? 3 * Shape.ELECTION_TICKS : Shape.LEASE_TICKS;
    return shape.tick().multipliedBy(ticks).toNanos();
  }

  long snapshotNanos() {
    return chance.skewed(1_000_000, 500_000_000);
  }

  public World world() {
    return world;
  }

  public Trace trace() {
    return trace;
  }

  public Shape shape() {
    return shape;
  }

  public Mutation mutation() {
    return mutation;
  }

  public SimNetwork network() {
    return network;
  }

  public PdNodes pd() {
    return pd;
  }

  public List<StoreNode> stores() {
    return stores;
  }

  public List<Machine> clients() {
    return clients;
  }

  public Watch watch() {
    return watch;
  }

  /// The node that hosts or hosted this store id, or null. Callable from any fiber.
  public @Nullable StoreNode nodeOf(long store) {
    return byStoreId.get(store);
  }

  /// The ids of all current and former stores.
  Set<Long> storeIds() {
    return byStoreId.keySet();
  }

  void belongs(long store, StoreNode node) {
    byStoreId.put(store, node);
  }

  /// Marks every store that ran on this node as permanently lost.
  void lost(StoreNode node) {
    byStoreId.forEach((id, owner) -> {
      if (owner.equals(node)) {
        lost.putIfAbsent(id, world.now());
      }
    });
  }

  /// How long the store has been permanently lost; 0 if it is not.
  long lostForNanos(long store) {
    return world.now() - lost.getOrDefault(store, world.now());
  }

  /// Whether the store is permanently lost.
  boolean isLost(long store) {
    return lost.containsKey(store);
  }

  /// Starts PD and the stores.
  public void start() {
    pd.members().forEach(PdNode::start);
    stores.forEach(StoreNode::start);
  }

  /// Kills every process, so that no thread is left parked.
  public void switchOff() {
    stores.forEach(node -> node.kill(false));
    pd.members().forEach(PdNode::kill);
    for (var machine : clients) {
      var process = machine.process();
      if (process != null) {
        process.kill();
      }
    }
  }

  /// Sends a command to a store as if from PD. Callable from any fiber.
  public void order(RegionScheduleCommand order, long store) {
    order(pd.members().getFirst().machine(), order, store);
  }

  void order(Machine from, RegionScheduleCommand order, long store) {
    var node = byStoreId.get(store);
    if (node != null) {
      trace.event(from.name(), Kind.ORDER, order.region(), 0, text(order));
      network.send(from.number(), node.machine().number(), () -> node.order(order));
    }
  }

  private static String text(RegionScheduleCommand order) {
    return switch (order) {
      case RegionScheduleCommand.Merge(_, _, var target) -> "merge into region " + target.id();
      case RegionScheduleCommand.TransferLeader(_, _, var target) ->
          "transfer to peer " + target.id();
      case RegionScheduleCommand.ConfChange(_, _, var changes) -> changes.toString();
      case RegionScheduleCommand.Split(_, _, var keys) -> "split at " + keys;
    };
  }

  /// From now on, a fatal disk error on this node is expected and not a violation.
  public void excuse(StoreNode node) {
    excused.add(node.machine().name());
  }

  /// Handles a store's fatal error. Callable from any fiber.
  void storeFailed(StoreNode node, Throwable cause) {
    boolean corrupt = false;
    boolean known = false;
    if (cause instanceof CairnException cairn) {
      switch (cairn.code()) {
        case FILE_CORRUPT -> {
          corrupt = true;
          known = excused.contains(node.machine().name());
        }
        case DISK_FULL, DISK_FAILED -> known = excused.contains(node.machine().name());
        case PD_UNREACHABLE, PD_NOT_LEADING, DATA_DIR_FOREIGN, REQUEST_FAILED -> known = true;
        case CONFIG_INVALID,
            ADDRESS_IN_USE,
            DATA_DIR_IN_USE,
            DATA_VERSION_UNKNOWN,
            CLUSTER_MISMATCH,
            MEMBER_REMOVED,
            MEMBER_OUTDATED,
            BUG -> {}
      }
    } else if (cause instanceof UncheckedIOException || cause instanceof IOException) {
      known = excused.contains(node.machine().name());
    }
    trace.event(node.machine().name(), Kind.FAULT, 0, 0, "gives up: " + cause.getMessage());
    if (!known) {
      violated(
          "a store fails only after an injected fault",
          node.machine().name() + ": " + cause,
          cause);
    }
    bringBack(node, corrupt);
  }

  /// Wipes and restarts a store that PD has tombstoned. Callable from any fiber.
  void storeRemoved(StoreNode node, long store) {
    trace.event(node.machine().name(), Kind.FAULT, 0, store, "was removed, starts anew");
    bringBack(node, true);
  }

  private void bringBack(StoreNode node, boolean wiped) {
    world.after(
        0,
        () -> {
          node.kill(false);
          if (wiped) {
            node.wipe();
          }
          restartSoon(node);
        });
  }

  /// Starts the node after a random delay, unless it is running by then.
  public void restartSoon(StoreNode node) {
    world.after(
        chance.skewed(RESTART_MIN_NANOS, RESTART_MAX_NANOS),
        () -> {
          if (!node.runs()) {
            node.start();
          }
        });
  }

  /// Reports an unexpected exception in PD, a client or the simulator. Callable from any fiber.
  public void broke(Throwable cause) {
    violated("no unexpected exception", cause.toString(), cause);
  }

  private void violated(String invariant, String why, Throwable cause) {
    var lines = new ArrayList<String>();
    for (Throwable at = cause; at != null; at = at.getCause()) {
      lines.add(at.toString());
      Arrays.stream(at.getStackTrace()).limit(12).forEach(frame -> lines.add("    at " + frame));
    }
    violated(new Violation(invariant, why, lines));
  }

  /// Reports a violated invariant. Callable from any fiber.
  public void violated(String invariant, String why) {
    violated(new Violation(invariant, why, List.of()));
  }

  /// Reports a violated invariant; only the first is kept. Callable from any fiber.
  public void violated(Violation found) {
    if (violation == null) {
      violation = found;
      trace.event("", Kind.VIOLATION, 0, 0, found.invariant() + ": " + found.why());
    }
  }

  /// The first violation, or null.
  public @Nullable Violation violation() {
    return violation;
  }

  /// Advances the GC safe point that the stores poll.
  public void advanceGcSafePoint(long safePoint) {
    gcSafePoints = gcSafePoints.merge(GcSafePoints.of(safePoint));
  }

  GcSafePoints gcSafePoints() {
    return gcSafePoints;
  }
}

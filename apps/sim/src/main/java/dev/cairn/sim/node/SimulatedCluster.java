package dev.cairn.sim.node;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Settings;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.multiraft.MultiRaftConfig;
import dev.cairn.multiraft.group.PacingPolicy;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.RaftConfig;
import dev.cairn.sim.runtime.SeededRandom;
import dev.cairn.sim.runtime.SimMachine;
import dev.cairn.sim.runtime.SimNetwork;
import dev.cairn.sim.runtime.World;
import dev.cairn.sim.trace.Trace;
import dev.cairn.sim.trace.TraceEvent.Kind;
import dev.cairn.store.StoreConfig;
import dev.cairn.store.config.CoprocessorSettings;
import dev.cairn.store.config.RaftEngineSettings;
import dev.cairn.store.config.RaftstoreSettings;
import dev.cairn.store.config.ReadpoolSettings;
import dev.cairn.store.config.ReplicationSettings;
import dev.cairn.store.config.ServerSettings;
import dev.cairn.store.config.StorageSettings;
import dev.cairn.store.flow.FlowLimits;
import dev.cairn.store.pd.RegionScheduleCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A simulated cluster: PD members, stores, client machines and their network.
///
/// Used on the simulation thread, except for methods that are callable from any fiber.
public final class SimulatedCluster {
  /// Simulated threads never wait for a core, so the adaptive policy would never pause.
  private static final PacingPolicy ALWAYS_PAUSE = (_, _) -> Duration.ofMillis(10).toNanos();

  private static final long RESTART_MIN_NANOS = 200_000_000L;
  private static final long RESTART_MAX_NANOS = 4_000_000_000L;

  private static final int SNAPSHOT_SENDS_MAX = 32;
  private static final long BACKLOG_BYTES_MAX = 8 << 20;

  private final World world;
  private final Trace trace;
  private final SeededRandom random;
  private final ClusterTopology topology;
  private final Mutant mutant;
  private final SimNetwork network;
  private final SimPdCluster pd = new SimPdCluster();
  private final List<StoreNode> stores = new ArrayList<>();
  private final List<SimMachine> clients = new ArrayList<>();
  private final Map<Long, StoreNode> byStoreId = new TreeMap<>();
  private final Map<Long, Long> lostAt = new TreeMap<>();
  private final Set<String> diskErrorsExpected = new TreeSet<>();
  private final InvariantMonitor monitor = new InvariantMonitor(this);
  private final MultiRaftConfig multiRaft;
  private Predicate<GroupMessage> dropped = _ -> false;
  private final TimerSource timerSource;
  private final boolean semiSync;
  private final double ingestedShare;
  private @Nullable Violation violation;
  private @Nullable SimBackup backup;
  private @Nullable SimBreaks breaks;
  private GcSafePoints gcSafePoints = GcSafePoints.NONE;
  private long gcSafePoint;

  /// Creates the machines without starting any process.
  public SimulatedCluster(
      World world,
      Trace trace,
      SeededRandom random,
      ClusterTopology topology,
      Mutant mutant,
      int clientCount) {
    this.world = world;
    this.trace = trace;
    this.random = random;
    this.topology = topology;
    this.mutant = mutant;
    int machines = topology.pds() + topology.stores() + clientCount;
    this.network = new SimNetwork(world, machines, random.fork());
    this.multiRaft = multiRaft();
    this.timerSource = new TimerSource(topology.tick(), mutant);
    for (int i = 1; i <= topology.stores(); i++) {
      stores.add(
          new StoreNode(this, new SimMachine(world, i, "store" + i, random.fork()), logConfig()));
    }
    for (int i = 0; i < clientCount; i++) {
      clients.add(new SimMachine(world, 1 + topology.stores() + i, "client" + i, random.fork()));
    }
    for (int i = 0; i < topology.pds(); i++) {
      int number = i == 0 ? 0 : topology.stores() + clientCount + i;
      pd.add(
          new PdNode(
              this, pd, new SimMachine(world, number, "pd" + (i + 1), random.fork()), logConfig()));
    }
    this.semiSync = random.nextBoolean(0.15);
    this.ingestedShare = random.nextBoolean(0.35) ? 0.4 : 0;
  }

  /// The share of raw puts that are ingested as files. Most runs have none, because the flushes of
  /// ingests would hide bugs in the recovery of unflushed data.
  public double ingestedShare() {
    return ingestedShare;
  }

  private SegmentRaftLogConfig logConfig() {
    long segment = random.logUniform(16 << 10, 512 << 10);
    int prewrite = random.nextBoolean(0.5) ? 0 : 8 << 10;
    // A small cache makes leaders read entries from the disk.
    long cacheBytes = segment % 3 == 0 ? 8 << 10 : 256 << 10;
    return new SegmentRaftLogConfig(segment, prewrite, cacheBytes, 16 << 10, 0.25);
  }

  private MultiRaftConfig multiRaft() {
    var raft =
        new RaftConfig(
            ClusterTopology.ELECTION_TICKS,
            2,
            random.nextBoolean(0.3) ? 512 : 1 << 20,
            random.nextBoolean(0.3) ? 4 : 256,
            64L << 20,
            8L << 20,
            topology.preVote(),
            true,
            false);
    int pollers = 1 + random.nextInt(2);
    int workers = 1 + random.nextInt(2);
    return new MultiRaftConfig(
        pollers,
        workers,
        topology.tick(),
        raft,
        random.nextBoolean(0.3) ? 0 : 5 + random.nextInt(30),
        4096,
        pollers == 1 && workers == 1 ? ALWAYS_PAUSE : PacingPolicy.NEVER);
  }

  StoreConfig storeConfig(Path home, int machine, RaftTimers timers) {
    var settings =
        Settings.defaultsWith(
            raftstore(timers),
            copy(
                ServerSettings.class,
                Map.of(
                    "labels",
                    Map.of("zone", "zone-" + machine % 2),
                    "concurrentSendSnapLimit",
                    SNAPSHOT_SENDS_MAX)),
            copy(StorageSettings.class, Map.of("dataDir", home, "reserveSpace", ByteSize.ofMib(1))),
            copy(CoprocessorSettings.class, Map.of("enableRegionBucket", false)),
            copy(ReadpoolSettings.class, Map.of("maxTasks", 1024)),
            copy(
                RaftEngineSettings.class,
                Map.of("purgeThreshold", ByteSize.ofBytes(topology.raftLogBytesMax()))),
            copy(
                ReplicationSettings.class,
                Map.of(
                    "mode",
                    semiSync
                        ? ReplicationSettings.Mode.SEMI_SYNC
                        : ReplicationSettings.Mode.MAJORITY,
                    "semiSyncTimeout",
                    Duration.ofSeconds(1))));
    return new StoreConfig(
        settings, home, multiRaftWith(timers), () -> FlowLimits.OFF, BACKLOG_BYTES_MAX);
  }

  private RaftstoreSettings raftstore(RaftTimers timers) {
    var tick = topology.tick();
    return copy(
        RaftstoreSettings.class,
        Map.ofEntries(
            Map.entry("raftBaseTickInterval", timers.tick()),
            Map.entry("raftStoreMaxLeaderLease", timers.lease()),
            // Only validation reads it, and that must accept the unsafe leases of mutants.
            Map.entry("raftElectionTimeoutTicks", Integer.MAX_VALUE),
            Map.entry("readTimeout", tick.multipliedBy(40)),
            Map.entry("pdHeartbeatTickInterval", tick.multipliedBy(100)),
            Map.entry("maxLeaderMissingDuration", tick.multipliedBy(60)),
            Map.entry("maxPeerDownDuration", tick.multipliedBy(60)),
            Map.entry("raftLogGcTickInterval", tick.multipliedBy(5)),
            Map.entry("raftLogGcThreshold", topology.logTrimEntries()),
            Map.entry("raftLogGcSizeLimit", ByteSize.ofKib(256)),
            Map.entry("raftEntryMaxSize", ByteSize.ofMib(1)),
            Map.entry("flushInterval", Duration.ofMinutes(1))));
  }

  private static <T extends Record> T copy(Class<T> table, Map<String, ?> changes) {
    return ConfigRecords.copy(Settings.DEFAULTS.get(table), changes);
  }

  /// The run's common settings with a store's own timers.
  private MultiRaftConfig multiRaftWith(RaftTimers timers) {
    var common = multiRaft.raft();
    var raft =
        new RaftConfig(
            timers.electionTicks(),
            timers.heartbeatTicks(),
            common.maxBytesPerMessage(),
            common.maxInflight(),
            common.maxUncommittedBytes(),
            common.maxCommittedBytesPerOutput(),
            common.preVote(),
            common.checkQuorum(),
            common.broadcastCommit());
    return new MultiRaftConfig(
        multiRaft.pollers(),
        multiRaft.applyWorkers(),
        timers.tick(),
        raft,
        multiRaft.hibernateTicks(),
        multiRaft.mailboxCapacity(),
        multiRaft.pacing());
  }

  /// Makes every store and PD member draw its Raft timers at each start. Call it before [#start].
  public void mixTimers(SeededRandom timerRandom) {
    timerSource.mix(timerRandom);
  }

  TimerSource timerSource() {
    return timerSource;
  }

  long snapshotNanos() {
    return random.logUniform(1_000_000, 500_000_000);
  }

  public World world() {
    return world;
  }

  public Trace trace() {
    return trace;
  }

  public ClusterTopology topology() {
    return topology;
  }

  public Mutant mutant() {
    return mutant;
  }

  public SimNetwork network() {
    return network;
  }

  public SimPdCluster pd() {
    return pd;
  }

  public List<StoreNode> stores() {
    return stores;
  }

  public List<SimMachine> clients() {
    return clients;
  }

  public InvariantMonitor monitor() {
    return monitor;
  }

  /// Makes PD and the stores run backups. Call it before [#start].
  public void enableBackup(SeededRandom backupRandom) {
    backup = new SimBackup(backupRandom, trace);
  }

  public boolean hasBackup() {
    return backup != null;
  }

  /// Needs [#enableBackup].
  public SimBackup backup() {
    return Objects.requireNonNull(backup, "backup is not enabled");
  }

  /// Makes PD and the stores record breaks in history. Call it before [#start], and after
  /// [#enableBackup]: a lost end of a break can fail the log backup, so it is rarer then.
  public void enableBreaks(SeededRandom breakRandom) {
    breaks = new SimBreaks(breakRandom, trace, world::now, hasBackup() ? 0.15 : 0.3);
  }

  boolean hasBreaks() {
    return breaks != null;
  }

  /// Needs [#enableBreaks].
  public SimBreaks breaks() {
    return Objects.requireNonNull(breaks, "breaks are not enabled");
  }

  /// The node that hosts or hosted this store id, or null. Callable from any fiber.
  public @Nullable StoreNode nodeOf(long store) {
    return byStoreId.get(store);
  }

  /// The ids of all current and former stores.
  Set<Long> storeIds() {
    return byStoreId.keySet();
  }

  void registerStore(long store, StoreNode node) {
    byStoreId.put(store, node);
  }

  /// Marks every store that ran on this node as permanently lost.
  void markLost(StoreNode node) {
    byStoreId.forEach((id, owner) -> {
      if (owner.equals(node)) {
        lostAt.putIfAbsent(id, world.now());
      }
    });
  }

  /// How long the store has been permanently lost; 0 if it is not.
  long lostForNanos(long store) {
    return world.now() - lostAt.getOrDefault(store, world.now());
  }

  /// Whether the store is permanently lost.
  boolean isLost(long store) {
    return lostAt.containsKey(store);
  }

  /// Starts PD and the stores.
  public void start() {
    pd.members().forEach(PdNode::start);
    stores.forEach(StoreNode::start);
  }

  /// Kills every process, so that no thread is left parked.
  public void killAll() {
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
  public void sendCommand(RegionScheduleCommand command, long store) {
    sendCommand(pd.members().getFirst().machine(), command, store);
  }

  void sendCommand(SimMachine from, RegionScheduleCommand command, long store) {
    var node = byStoreId.get(store);
    if (node != null) {
      trace.event(from.name(), Kind.ORDER, command.region(), 0, describe(command));
      network.send(from.number(), node.machine().number(), () -> node.deliverCommand(command));
    }
  }

  private static String describe(RegionScheduleCommand command) {
    return switch (command) {
      case RegionScheduleCommand.Merge(_, _, var target) -> "merge into region " + target.id();
      case RegionScheduleCommand.TransferLeader(_, _, var target) ->
          "transfer to peer " + target.id();
      case RegionScheduleCommand.ConfChange(_, _, var changes) -> changes.toString();
      case RegionScheduleCommand.Split(_, _, var keys) -> "split at " + keys;
    };
  }

  /// Drops matching Raft messages from now on, except snapshots. Replaces the previous filter.
  public void dropMessages(Predicate<GroupMessage> filter) {
    dropped = filter;
  }

  boolean drops(GroupMessage message) {
    return dropped.test(message);
  }

  /// From now on, a fatal disk error on this node is expected and not a violation.
  public void expectDiskErrors(StoreNode node) {
    diskErrorsExpected.add(node.machine().name());
  }

  /// Handles a store's fatal error. Callable from any fiber.
  void onStoreFailure(StoreNode node, Throwable cause) {
    boolean corrupt = false;
    boolean expected = false;
    if (cause instanceof CairnException cairn) {
      switch (cairn.code()) {
        case FILE_CORRUPT -> {
          corrupt = true;
          expected = diskErrorsExpected.contains(node.machine().name());
        }
        case DISK_FULL, DISK_FAILED ->
            expected = diskErrorsExpected.contains(node.machine().name());
        case PD_UNREACHABLE, PD_NOT_LEADING, DATA_DIR_FOREIGN, REQUEST_FAILED -> expected = true;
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
      expected = diskErrorsExpected.contains(node.machine().name());
    }
    trace.event(node.machine().name(), Kind.FAULT, 0, 0, "gives up: " + cause.getMessage());
    if (!expected) {
      reportViolation(
          "a store fails only after an injected fault",
          node.machine().name() + ": " + cause,
          cause);
    }
    restart(node, corrupt);
  }

  /// Wipes and restarts a store that PD has tombstoned. Callable from any fiber.
  void onStoreRemoved(StoreNode node, long store) {
    trace.event(node.machine().name(), Kind.FAULT, 0, store, "was removed, starts anew");
    restart(node, true);
  }

  private void restart(StoreNode node, boolean wiped) {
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
        random.logUniform(RESTART_MIN_NANOS, RESTART_MAX_NANOS),
        () -> {
          if (!node.isRunning()) {
            node.start();
          }
        });
  }

  /// Reports an unexpected exception in PD, a client or the simulator. Callable from any fiber.
  public void reportException(Throwable cause) {
    reportViolation("no unexpected exception", cause.toString(), cause);
  }

  private void reportViolation(String invariant, String description, Throwable cause) {
    var lines = new ArrayList<String>();
    for (Throwable at = cause; at != null; at = at.getCause()) {
      lines.add(at.toString());
      Arrays.stream(at.getStackTrace()).limit(12).forEach(frame -> lines.add("    at " + frame));
    }
    reportViolation(new Violation(invariant, description, lines));
  }

  /// Reports a violated invariant. Callable from any fiber.
  public void reportViolation(String invariant, String description) {
    reportViolation(new Violation(invariant, description, List.of()));
  }

  /// Reports a violated invariant; only the first is kept. Callable from any fiber.
  public void reportViolation(Violation found) {
    if (violation == null) {
      violation = found;
      trace.event("", Kind.VIOLATION, 0, 0, found.invariant() + ": " + found.description());
    }
  }

  /// The first violation, or null.
  public @Nullable Violation violation() {
    return violation;
  }

  /// Advances the GC safe point that the stores poll.
  public void advanceGcSafePoint(long safePoint) {
    gcSafePoints = gcSafePoints.merge(GcSafePoints.of(safePoint));
    gcSafePoint = Math.max(gcSafePoint, safePoint);
  }

  /// The highest argument of [#advanceGcSafePoint].
  public long gcSafePoint() {
    return gcSafePoint;
  }

  GcSafePoints gcSafePoints() {
    return gcSafePoints;
  }
}

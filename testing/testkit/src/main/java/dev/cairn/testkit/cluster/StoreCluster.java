package dev.cairn.testkit.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.engine.replicated.WriteOutcome;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.multiraft.MultiRaftConfig;
import dev.cairn.multiraft.group.PacingPolicy;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.raft.RaftConfig;
import dev.cairn.store.Store;
import dev.cairn.store.StoreConfig;
import dev.cairn.store.command.ChangePeers;
import dev.cairn.store.config.CoprocessorSettings;
import dev.cairn.store.config.DiskSettings;
import dev.cairn.store.config.RaftEngineSettings;
import dev.cairn.store.config.RaftstoreSettings;
import dev.cairn.store.config.ReadpoolSettings;
import dev.cairn.store.config.StorageSettings;
import dev.cairn.store.flow.FlowLimits;
import dev.cairn.store.lifecycle.Bootstrap;
import dev.cairn.store.message.SplitOutcome;
import dev.cairn.store.pd.LocalRecoveryPlan;
import dev.cairn.store.pd.PdGateway;
import dev.cairn.store.pd.RegionBuckets;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.split.SplitReplay;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// A cluster of stores in this JVM. The first store bootstraps the cluster; the others stay empty
/// until a test adds peers to them. Not thread-safe; for tests only.
public final class StoreCluster implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(20);
  private static final long RAFT_LOG_BYTES_DEFAULT = 1L << 30;

  /// Outlasts the pauses of a busy machine.
  private static final int ELECTION_TICKS = 50;

  /// A busy machine looks like a degraded disk, which would move leaders and wake up Regions.
  private static final DiskSettings NEVER_DEGRADED =
      ConfigRecords.with(
          DiskSettings.DEFAULT, "slow-threshold=1m,hang-threshold=10m,evict-leaders=false");

  private static final RaftstoreSettings RAFTSTORE =
      ConfigRecords.copy(
          RaftstoreSettings.DEFAULT,
          Map.ofEntries(
              Map.entry("raftBaseTickInterval", TICK),
              Map.entry("raftElectionTimeoutTicks", ELECTION_TICKS),
              Map.entry("raftStoreMaxLeaderLease", TICK.multipliedBy(40)),
              Map.entry("readTimeout", Duration.ofSeconds(2)),
              Map.entry("pdHeartbeatTickInterval", Duration.ofSeconds(1)),
              Map.entry("pdStoreHeartbeatTickInterval", Duration.ofSeconds(1)),
              Map.entry("maxLeaderMissingDuration", Duration.ofSeconds(1)),
              Map.entry("maxPeerDownDuration", Duration.ofSeconds(30)),
              Map.entry("raftLogGcTickInterval", TICK.multipliedBy(10)),
              Map.entry("raftLogGcThreshold", 50L),
              Map.entry("raftLogGcSizeLimit", ByteSize.ofMib(1))));

  private final Env env = SystemEnv.create();
  private final Path root;
  private final RaftstoreSettings raftstore;
  private final CoprocessorSettings limits;
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final DirectNetwork network;
  private final InMemoryPdGateway pd = new InMemoryPdGateway();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private long raftLogBytesMax = RAFT_LOG_BYTES_DEFAULT;
  private volatile PacingPolicy pacing = new PacingPolicy.Adaptive(TICK, () -> 0);

  private record Node(
      long id, Engine engine, RaftLog log, Store store, PdGateway.CommandListener orders) {}

  /// An empty cluster with its files under `root`.
  public StoreCluster(Path root) {
    this(root, RAFTSTORE, CoprocessorSettings.DEFAULT);
  }

  /// An empty cluster whose Regions split soon after they exceed `limits`.
  public StoreCluster(Path root, CoprocessorSettings limits) {
    this(root, ConfigRecords.with(RAFTSTORE, "split-region-check-tick-interval=100ms"), limits);
  }

  private StoreCluster(Path root, RaftstoreSettings raftstore, CoprocessorSettings limits) {
    this.root = root;
    this.raftstore = raftstore;
    this.limits = limits;
    this.network = new DirectNetwork(env, root.resolve("network"), failures::add);
  }

  /// Starts store `number`, on its existing data if it has any, and returns its id.
  public long start(int number) throws IOException {
    return start(number, FlowLimits.OFF);
  }

  /// The same with flow control.
  public long start(int number, FlowLimits flow) throws IOException {
    var dir = root.resolve("store" + number);
    env.disk().createDirectories(dir);
    var engine = RocksEngine.open(dir.resolve("db"), RocksOptions.withoutWal());
    var log = SegmentRaftLog.open(env.disk(), dir.resolve("raft"), SegmentRaftLogConfig.defaults());
    SplitReplay.run(engine, log);
    long id = new Bootstrap(engine, log, pd).run();
    var dependencies =
        new Store.Dependencies(id, env, engine, log, network.transportOf(id), pd, failures::add);
    var store = new Store(dependencies, config(dir, flow));
    network.join(id, store.inbound());
    store.start();
    nodes.put(number, new Node(id, engine, log, store, pd.lastListener()));
    return id;
  }

  private StoreConfig config(Path dir, FlowLimits flow) {
    var raft =
        new RaftConfig(ELECTION_TICKS, 2, 1 << 20, 256, 64L << 20, 8L << 20, true, true, false);
    var multiRaft =
        new MultiRaftConfig(
            2, 2, TICK, raft, 20, 4096, (writes, delay) -> pacing.pauseNanos(writes, delay));
    var storage =
        ConfigRecords.with(StorageSettings.DEFAULT, "reserve-space=1MiB").withDataDir(dir);
    var settings =
        Settings.defaultsWith(
            storage,
            raftstore,
            ConfigRecords.with(limits, "region-bucket-size=32KiB"),
            ConfigRecords.with(ConfigRecords.defaults(ReadpoolSettings.class), "max-tasks=1024"),
            ConfigRecords.with(
                ConfigRecords.defaults(RaftEngineSettings.class),
                "purge-threshold=" + raftLogBytesMax),
            NEVER_DEGRADED);
    return new StoreConfig(settings, storage.engineDirectory(), multiRaft, () -> flow, 64 << 20);
  }

  /// Crashes a store: it loses unflushed engine data but keeps its Raft log.
  public void kill(int number) throws IOException {
    var dir = root.resolve("store" + number);
    var crashImage = root.resolve("killed" + number);
    // Copied after the store's last write, but before the engine closes, which flushes.
    var node = halt(number);
    try (var _ = node.log();
        var _ = node.engine()) {
      for (String part : List.of("db", "raft")) {
        FileCopier.copyDirectory(env.disk(), dir.resolve(part), crashImage.resolve(part));
      }
    }
    env.disk().rename(dir.resolve("ingest"), crashImage.resolve("ingest"));
    wipe(number);
    env.disk().rename(crashImage, dir);
  }

  /// Stops a store gracefully.
  public void stop(int number) {
    var node = halt(number);
    node.engine().close();
    node.log().close();
  }

  /// Stops a store's threads, and leaves its engine and its Raft log open.
  private Node halt(int number) {
    var node = node(number);
    nodes.remove(number);
    network.leave(node.id());
    node.store().close();
    return node;
  }

  /// Deletes the data of a stopped store.
  public void wipe(int number) throws IOException {
    env.disk().deleteRecursively(root.resolve("store" + number));
  }

  /// Drops all messages to and from the store.
  public void isolate(int number) {
    network.isolate(node(number).id());
  }

  /// Undoes [#isolate].
  public void reconnect(int number) {
    network.reconnect(node(number).id());
  }

  /// Drops matching messages from now on, except snapshots.
  public void dropMessages(Predicate<GroupMessage> filter) {
    network.dropMessages(filter);
  }

  /// Sets whether PD drops Region heartbeats. It still responds to lookups.
  public void dropRegionHeartbeats(boolean drop) {
    pd.dropHeartbeats(drop);
  }

  /// Sets the limit of the whole Raft log, for the stores that start from now on.
  public void setRaftLogBytesMax(long bytes) {
    raftLogBytesMax = bytes;
  }

  /// Sets when the stores pause their proposals.
  public void setPacing(PacingPolicy policy) {
    pacing = policy;
  }

  /// Sets the format level that the stores use; the highest by default.
  public void setFormatLevel(FormatLevel level) {
    pd.setFormatLevel(level);
  }

  /// How often peers have looked up their Region in PD.
  public long pdRegionLookups() {
    return pd.regionLookups();
  }

  private Node node(int number) {
    var node = nodes.get(number);
    if (node == null) {
      throw new IllegalStateException("store " + number + " is not running");
    }
    return node;
  }

  public Store store(int number) {
    return node(number).store();
  }

  public Engine engine(int number) {
    return node(number).engine();
  }

  public RaftLog raftLog(int number) {
    return node(number).log();
  }

  /// The fatal errors of background threads.
  public List<Throwable> failures() {
    return failures;
  }

  public long snapshotsDelivered() {
    return network.snapshotsDelivered();
  }

  /// The first Region as its leader last reported it.
  public Optional<Region> region() {
    return nodes.values().stream()
        .flatMap(node -> node.log().groups().stream())
        .findFirst()
        .flatMap(pd::report)
        .map(report -> report.region());
  }

  /// The Region with this id as its leader last reported it.
  public Optional<Region> region(long id) {
    return pd.report(id).map(report -> report.region());
  }

  /// The number of the store that last reported leading the Region.
  public Optional<Integer> leaderStore(long region) {
    return pd.report(region).flatMap(report -> numberOf(report.leader().store()));
  }

  /// Whether the Region's leader reports no pending peers.
  public boolean hasNoPendingPeers(long region) {
    return pd.report(region).map(report -> report.pending().isEmpty()).orElse(false);
  }

  /// Sends a command to the Region's leader, as PD would.
  public void sendCommand(RegionScheduleCommand command) {
    pd.sendCommand(command);
  }

  /// The peer that last reported leading the first Region.
  public Optional<Peer> leader() {
    return region().flatMap(region -> pd.report(region.id())).map(one -> one.leader());
  }

  /// Whether the first Region's leader reports no pending peers.
  public boolean hasNoPendingPeers() {
    return region().map(region -> hasNoPendingPeers(region.id())).orElse(false);
  }

  /// The number of the store that leads the first Region.
  public Optional<Integer> leaderStore() {
    return leader().flatMap(peer -> numberOf(peer.store()));
  }

  private Optional<Integer> numberOf(long store) {
    return nodes.entrySet().stream()
        .filter(entry -> entry.getValue().id() == store)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /// Sends an unsafe recovery command to one store.
  public void sendCommand(int number, LocalRecoveryPlan command) {
    node(number).orders().onRecoveryPlan(command);
  }

  /// Notifies a store that it was removed from the cluster.
  public void notifyRemoved(int number) {
    node(number).orders().onStoreRemoved();
  }

  /// Requests a conf change of the first Region, at its last reported epoch.
  public void sendCommand(List<ChangePeers.PeerChange> changes) {
    var region = region().orElseThrow();
    pd.sendCommand(new RegionScheduleCommand.ConfChange(region.id(), region.epoch(), changes));
  }

  /// Requests a transfer of the first Region's leader to that store.
  public void requestLeaderTransfer(int number) {
    var region = region().orElseThrow();
    pd.sendCommand(
        new RegionScheduleCommand.TransferLeader(region.id(), region.epoch(), peerOn(number)));
  }

  /// The buckets of the first Region, if they were reported.
  public Optional<RegionBuckets> buckets() {
    return pd.buckets(region().orElseThrow().id());
  }

  /// Requests a split of the first Region at these keys, or in half if there are none.
  public void requestSplit(String... keys) {
    var region = region().orElseThrow();
    var splitKeys = Arrays.stream(keys).map(Key::of).toList();
    pd.sendCommand(new RegionScheduleCommand.Split(region.id(), region.epoch(), splitKeys));
  }

  /// The first Region's peer on a running store.
  public Peer peerOn(int number) {
    var peer = region().orElseThrow().peerOn(node(number).id());
    if (peer == null) {
      throw new IllegalStateException("no peer on store " + number);
    }
    return peer;
  }

  /// Allocates an id, for example for a new peer.
  public long newId() {
    return pd.allocateId();
  }

  /// The id of a running store.
  public long idOf(int number) {
    return node(number).id();
  }

  /// A request context for the first Region on that store, with the latest epoch.
  public RegionContext context(int number, boolean anyReplica) {
    return context(number, region().orElseThrow(), anyReplica);
  }

  /// Splits the first Region through the store and waits for the outcome.
  public SplitOutcome split(int number, String... keys) {
    var done = new CompletableFuture<SplitOutcome>();
    store(number)
        .split(context(number, false), Arrays.stream(keys).map(Key::of).toList(), done::complete);
    return await(done);
  }

  /// Puts into that Region through the store and waits for the outcome.
  public WriteOutcome put(int number, Region region, String key, String value) {
    var done = new CompletableFuture<WriteOutcome>();
    store(number).write(context(number, region, false), put(key, value), done::complete);
    return await(done);
  }

  /// Reads from that Region through the store; throws [ReadRejectedException] on a Region error.
  public Optional<String> get(int number, Region region, String key) {
    return get(number, context(number, region, false), key);
  }

  private RegionContext context(int number, Region region, boolean anyReplica) {
    return new RegionContext(region.id(), node(number).id(), 0, region.epoch(), 0, anyReplica);
  }

  private static WriteCommand put(String key, String value) {
    return new WriteCommand.Mutate(
        List.of(
            new Mutation.Put(ColumnFamily.DEFAULT, key.getBytes(UTF_8), value.getBytes(UTF_8))));
  }

  /// Puts into the first Region through the store and waits for the outcome.
  public WriteOutcome put(int number, String key, String value) {
    return write(number, put(key, value));
  }

  /// Writes to the first Region through the store and waits for the outcome.
  public WriteOutcome write(int number, WriteCommand command) {
    return write(number, context(number, false), command);
  }

  /// Puts through the store with the given context and waits for the outcome.
  public WriteOutcome put(int number, RegionContext context, String key, String value) {
    return write(number, context, put(key, value));
  }

  private WriteOutcome write(int number, RegionContext context, WriteCommand command) {
    var done = new CompletableFuture<WriteOutcome>();
    store(number).write(context, command, done::complete);
    return await(done);
  }

  /// Reads from the first Region through the store. Returns empty for a missing key, and throws
  /// [ReadRejectedException] on a Region error.
  public Optional<String> get(int number, String key, boolean anyReplica) {
    return get(number, context(number, anyReplica), key);
  }

  private Optional<String> get(int number, RegionContext context, String key) {
    var done = new CompletableFuture<ReadOutcome>();
    store(number).read(context, done::complete);
    return switch (await(done)) {
      case ReadOutcome.Granted(var view) -> {
        byte[] value = view.reads().get(ColumnFamily.DEFAULT, key.getBytes(UTF_8));
        var regionError = view.confirm();
        if (regionError != null) {
          throw new ReadRejectedException(regionError);
        }
        yield Optional.ofNullable(value).map(bytes -> new String(bytes, UTF_8));
      }
      case ReadOutcome.Refused(var error) -> throw new ReadRejectedException(error);
    };
  }

  private static <T> T await(CompletableFuture<T> done) {
    try {
      return done.get(30, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
      throw new IllegalStateException("no response within 30 s", e);
    }
  }

  @Override
  public void close() {
    for (int number : List.copyOf(nodes.keySet())) {
      stop(number);
    }
    network.close();
  }
}

package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.MemoryDisk;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.cdc.FeedLimits;
import dev.cairn.cdc.FeedWorker;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.functions.run.FunctionScheduler;
import dev.cairn.functions.run.HiddenPairs;
import dev.cairn.functions.run.KeyFormat;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.multiraft.transport.TransportListener;
import dev.cairn.mvcc.gc.GcRunner;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.sim.runtime.SimMachine;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.trace.TraceEvent.Kind;
import dev.cairn.store.Store;
import dev.cairn.store.lifecycle.Bootstrap;
import dev.cairn.store.pd.RegionScheduleCommand;
import dev.cairn.store.split.SplitReplay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A simulated store. Its disk and flushed engine data survive the process.
///
/// Used on the simulation thread unless noted.
public final class StoreNode implements RaftEndpoint {
  private static final Path HOME = Path.of("/store");
  private static final long LEADER_TRANSFER_NANOS = 2_000_000_000L;

  private final SimulatedCluster cluster;
  private final SimMachine machine;
  private final SegmentRaftLogConfig logConfig;
  private final MissingFilesMutant missingFiles = new MissingFilesMutant();

  private MemoryEngine memory;
  private @Nullable Incarnation incarnation;
  private boolean stopping;
  private int starts;
  private @Nullable RaftTimers timers;

  /// The state of one run of the process.
  private static final class Incarnation {
    private final SimProcess process;
    private final KeyIndexes indexes;

    private @Nullable Loop net;
    private @Nullable SimPdClient pdClient;
    private @Nullable Store store;
    private @Nullable RaftLog log;
    private @Nullable ReplicatedKv kv;
    private @Nullable SimAdmission admission;
    private @Nullable SimTxnService txnService;
    private @Nullable StoreBackup backup;
    private @Nullable StoreBreaks breaks;
    private @Nullable FeedWorker feeds;
    private @Nullable FunctionScheduler functions;

    Incarnation(SimProcess process, KeyIndexes indexes) {
      this.process = process;
      this.indexes = indexes;
    }
  }

  StoreNode(SimulatedCluster cluster, SimMachine machine, SegmentRaftLogConfig logConfig) {
    this.cluster = cluster;
    this.machine = machine;
    this.logConfig = logConfig;
    this.memory = emptyEngine();
  }

  private MemoryEngine emptyEngine() {
    return new MemoryEngine(
        new MemoryDisk(), new MemoryOptions(false, cluster.topology().flushBytes()));
  }

  @Override
  public SimMachine machine() {
    return machine;
  }

  @Override
  public boolean isRunning() {
    return incarnation != null && incarnation.process.isAlive();
  }

  /// Whether the process is running and not shutting down.
  public boolean isRunningAndNotStopping() {
    return isRunning() && !stopping;
  }

  /// The current process, or null.
  public @Nullable SimProcess process() {
    return incarnation == null ? null : incarnation.process;
  }

  /// The store, or null unless it is serving.
  public @Nullable Store store() {
    return incarnation == null ? null : incarnation.store;
  }

  /// Direct access to the engine, without yield points.
  public MemoryEngine memory() {
    return memory;
  }

  /// The Raft log, or null unless the store is serving.
  public @Nullable RaftLog log() {
    return incarnation == null ? null : incarnation.log;
  }

  /// Starts a process on the existing disk contents.
  public void start() {
    timers = cluster.timerSource().forStore(machine.number(), ++starts);
    cluster.trace().event(machine.name(), Kind.START, 0, 0, timers.toString());
    stopping = false;
    var process = machine.start(this::onFatal);
    memory = memory.crash(process.env().disk());
    var indexes = new KeyIndexes(memory, process.env().clock(), cluster.mutant());
    var started = new Incarnation(process, indexes);
    incarnation = started;

    process.spawn("main", () -> boot(started));
  }

  @Override
  public RaftTimers timers() {
    return Objects.requireNonNull(timers, "never started");
  }

  private void onFatal(Throwable cause) {
    cluster.onStoreFailure(this, cause);
  }

  private void boot(Incarnation started) {
    var env = started.process.env();
    try {
      env.disk().createDirectories(HOME);
      env.disk().syncDirectory(Path.of("/"));
      var mutant = cluster.mutant();
      var engine =
          new SimEngine(
              memory, started.process, mutant, key -> cluster.monitor().onIngest(this, key));
      RaftLog log = SegmentRaftLog.open(env.disk(), HOME.resolve("raft"), logConfig);
      log = StoreMutants.wrapLog(mutant, log, engine, memory);
      SplitReplay.run(engine, log);
      var net = env.loops().open("net", this::onFatal);
      var pdClient = new SimPdClient(cluster.pd(), started.process, net::execute, mutant);
      started.net = net;
      started.pdClient = pdClient;
      long id = new Bootstrap(engine, log, pdClient).run();
      cluster.registerStore(id, this);
      if (pdClient.isTombstone(id)) {
        cluster.onStoreRemoved(this, id);
        return;
      }
      if (pdClient.canPreSplit(id)) {
        RegionPreSplitter.preSplit(
            engine, log, id, cluster.topology().regions(), pdClient::allocateId);
      }
      pdClient.putStore(id);
      var simTransport = new SimTransport(cluster, this, cluster::nodeOf, started.process);
      var transport = new SimStoreTransport(cluster, this, pdClient, simTransport);
      var dependencies =
          new Store.Dependencies(id, env, engine, log, transport, pdClient, this::onFatal);
      var store = new Store(dependencies, cluster.storeConfig(HOME, machine.number(), timers()));
      store.start();
      if (cluster.hasBreaks()) {
        started.breaks = new StoreBreaks(cluster, started.process, store, pdClient, this::onFatal);
      }
      started.log = log;
      started.store = store;
      started.kv = StoreMutants.wrapKv(mutant, store, started.process, timers());
      cluster.trace().event(machine.name(), Kind.SERVES, 0, id, "");
      if (cluster.hasBackup()) {
        serveTxn(service -> {
          var breaks = Objects.requireNonNull(started.breaks);
          started.backup =
              new StoreBackup(
                  cluster, started.process, store, service, pdClient, breaks, this::onFatal);
          started.backup.start();
        });
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + machine.name(), e);
    }
  }

  /// Runs `work` with the store's KV interface on one of its threads; false if it is not serving.
  public boolean serve(Consumer<ReplicatedKv> work) {
    var current = incarnation;
    if (current == null || !current.process.isAlive() || current.net == null) {
      return false;
    }
    var kv = current.kv;
    if (kv == null) {
      return false;
    }
    // A read that hangs must not block the network loop, as it does not in a real store.
    if (machine.disk().health().readsHang()) {
      current.process.spawn("request", () -> work.accept(kv));
    } else {
      current.net.execute(() -> work.accept(kv));
    }
    return true;
  }

  /// The admission control, which is created on first use. Call it within [#serve].
  public SimAdmission admission(ReplicatedKv kv) {
    var current = Objects.requireNonNull(incarnation);
    if (current.admission == null) {
      current.admission =
          new SimAdmission(kv, current.process.env().clock(), Objects.requireNonNull(current.net));
    }
    return current.admission;
  }

  /// The function scheduler, which is created on first use. Call it within [#serve].
  public FunctionScheduler functions(ReplicatedKv kv) {
    var current = Objects.requireNonNull(incarnation);
    if (current.functions == null) {
      var env = current.process.env();
      current.functions =
          new FunctionScheduler(
              new GuardMutant(kv, cluster.mutant()),
              env.loops().pool("function", 2, 1_000, this::onFatal),
              new KeyFormat(RawFormat.V1, Integer.MAX_VALUE, HiddenPairs.NONE, () -> true),
              env.clock(),
              this::onFatal);
    }
    return current.functions;
  }

  /// Like [#serve], with the transaction service, which is created on first use.
  public boolean serveTxn(Consumer<SimTxnService> work) {
    var current = incarnation;
    if (current == null || !current.process.isAlive() || current.net == null) {
      return false;
    }
    var net = current.net;
    var pdClient = current.pdClient;
    var kv = current.kv;
    var store = current.store;
    if (kv == null || pdClient == null || store == null) {
      return false;
    }
    net.execute(() -> {
      if (current.txnService == null) {
        var env = current.process.env();
        current.txnService =
            new SimTxnService(
                kv,
                store,
                current.indexes,
                env,
                net,
                pdClient,
                new SimRegionLeaders(cluster, current.process.machine(), pdClient),
                cluster.mutant(),
                admission(kv).admission(),
                this::onFatal);
        store.setPreAdminHook(current.txnService::beforeChange);
        startGc(store, current.indexes, env);
      }
      work.accept(current.txnService);
    });
    return true;
  }

  /// Like [#serve], with the change feed worker, which is created on first use.
  public boolean serveFeeds(Consumer<FeedWorker> work) {
    var current = incarnation;
    return current != null
        && !stopping
        && serveTxn(txn -> {
          if (current.feeds == null) {
            var env = current.process.env();
            var limits =
                new FeedLimits(
                    (128L << 10) << env.random().nextInt(4),
                    16 << 10,
                    Duration.ofMillis(50L + env.random().nextInt(450)));
            var locks =
                cluster.mutant() == Mutant.FEED_RESOLVED_EARLY
                    ? new ConcurrencyManager()
                    : txn.concurrencyManager();
            current.feeds =
                new FeedWorker(
                    new FeedWorker.Dependencies(
                        Objects.requireNonNull(current.store),
                        0,
                        locks,
                        txn.maxTsLimit(),
                        Objects.requireNonNull(current.breaks).gateway(),
                        _ -> null,
                        RawFormat.V1,
                        env.clock(),
                        limits,
                        env,
                        this::onFatal));
          }
          work.accept(current.feeds);
        });
  }

  /// Like [#serve], for changes outside transactions. Needs a run with breaks.
  public boolean serveBreaks(Consumer<StoreBreaks> work) {
    var breaks = incarnation == null ? null : incarnation.breaks;
    return breaks != null && serve(_ -> work.accept(breaks));
  }

  /// Runs `work` on a new thread of the store, if its backup workers are running.
  public void serveBackup(Consumer<StoreBackup> work) {
    var current = incarnation;
    var backup = current == null ? null : current.backup;
    if (current != null && backup != null) {
      current.process.spawn("backup-request", () -> work.accept(backup));
    }
  }

  /// Each store polls at its own interval, so followers often learn a safe point from the log
  /// first.
  private void startGc(Store store, KeyIndexes indexes, Env env) {
    new GcRunner(
            new GcRunner.Dependencies(
                store::leaderRegions,
                store,
                indexes.garbage(),
                Duration.ofMillis(500L + env.random().nextInt(5_000)),
                () ->
                    CompletableFuture.completedFuture(
                        store.safePoints().advance(cluster.gcSafePoints())),
                env.loops().open("gc", this::onFatal),
                () -> FormatLevel.SUPPORTED),
            () -> 1)
        .start();
  }

  @Override
  public boolean deliver(GroupMessage message) {
    if (cluster.mutant() == Mutant.NEVER_WAKES
        && message instanceof GroupMessage.StoreAlive(_, var to, var status)) {
      cluster
          .storeIds()
          .forEach(id -> {
            var from = new PeerRef(0, id, false);
            runOnNetworkLoop(
                store -> store.inbound().deliver(new GroupMessage.StoreAlive(from, to, status)));
          });
    }
    var delivered =
        cluster.mutant() == Mutant.INGEST_WITHOUT_FILE ? missingFiles.change(message) : message;
    return runOnNetworkLoop(store -> store.inbound().deliver(delivered));
  }

  @Override
  public void unreachable(long group, long peer) {
    runOnNetworkLoop(store -> store.inbound().onUnreachable(group, peer));
  }

  void onDisconnected(long other) {
    runOnNetworkLoop(store -> store.inbound().onDisconnected(other));
  }

  void onConnected(long other) {
    runOnNetworkLoop(store -> store.inbound().onConnected(other));
  }

  /// Notifies this store that another one was permanently removed.
  void onStoreRemoved(long other) {
    cluster.trace().event(machine.name(), Kind.ORDER, 0, other, "hears that a store was removed");
    runOnNetworkLoop(store -> store.inbound().onStoreRemoved(other));
  }

  @Override
  public void onLeaderMessage(long group) {
    cluster.monitor().checkLeases(group, this);
  }

  private boolean runOnNetworkLoop(Consumer<Store> work) {
    var current = incarnation;
    if (current == null
        || !current.process.isAlive()
        || current.net == null
        || current.store == null) {
      return false;
    }
    var store = current.store;
    current.net.execute(() -> work.accept(store));
    return true;
  }

  @Override
  public void receiveSnapshot(
      GroupMessage.OfRaft message,
      byte[] header,
      List<byte[]> files,
      Consumer<Transport.SnapshotResult> done) {
    receive(
        TransportListener::acceptsSnapshots,
        done,
        (store, writer) -> {
          store.inbound().deliver(writer.write(message, header, files));
          done.accept(Transport.SnapshotResult.DELIVERED);
        });
  }

  /// Receives the files of an ingest. Some arrive damaged, so that replicas often lack them.
  void receiveFiles(
      GroupMessage.EntryFiles message,
      List<byte[]> files,
      Consumer<Transport.SnapshotResult> done) {
    receive(
        inbound -> inbound.acceptsFiles(message.group()),
        done,
        (store, writer) -> {
          try {
            store.inbound().onFiles(message, writer.writeUnreliably(message.group(), files));
            missingFiles.onFiles(message);
            done.accept(Transport.SnapshotResult.DELIVERED);
          } catch (IOException _) {
            done.accept(Transport.SnapshotResult.FAILED);
          }
        });
  }

  private void receive(
      Predicate<TransportListener> accepts,
      Consumer<Transport.SnapshotResult> done,
      BiConsumer<Store, ReceivedSnapshotWriter> work) {
    var current = incarnation;
    if (current == null || !current.process.isAlive() || current.store == null) {
      return;
    }
    var store = current.store;
    if (!accepts.test(store.inbound())) {
      done.accept(Transport.SnapshotResult.RECEIVER_BUSY);
      return;
    }
    var writer =
        new ReceivedSnapshotWriter(current.process, HOME.resolve("snap").resolve("receive"));
    current.process.spawn("snapshot-receive", () -> work.accept(store, writer));
  }

  /// Delivers a command from PD.
  void deliverCommand(RegionScheduleCommand command) {
    var current = incarnation;
    if (current != null
        && current.process.isAlive()
        && current.net != null
        && current.pdClient != null) {
      var pdClient = current.pdClient;
      current.net.execute(() -> pdClient.deliverCommand(command));
    }
  }

  /// Requests a split at these keys of a Region that this store leads.
  public void split(Region region, List<Key> keys) {
    runOnNetworkLoop(store -> {
      var context = new RegionContext(region.id(), store.id(), 0, region.epoch(), 0, false);
      store.split(
          context,
          keys,
          outcome ->
              cluster
                  .trace()
                  .event(machine.name(), Kind.ORDER, region.id(), 0, "split: " + outcome));
    });
  }

  /// Requests a checksum from every peer of a Region that this store leads.
  public void takeChecksum(long region) {
    runOnNetworkLoop(store ->
        store.computeChecksum(
            region,
            outcome ->
                cluster
                    .trace()
                    .event(machine.name(), Kind.ORDER, region, 0, "checksum: " + outcome)));
  }

  /// Shuts down gracefully, transferring leaders and flushing, and then restarts.
  public void restart() {
    var current = incarnation;
    if (current == null || current.store == null || current.log == null || stopping) {
      return;
    }
    stopping = true;
    var store = current.store;
    var log = current.log;
    current.process.spawn(
        "stop",
        () -> {
          store.announceShutdown();
          store.transferAllLeaders();
          machine.world().fiber().await(() -> store.leaderCount() == 0, LEADER_TRANSFER_NANOS);
          var backup = current.backup;
          if (backup != null) {
            backup.close();
          }
          if (current.feeds != null) {
            current.feeds.close();
          }
          store.close();
          memory.flush();
          log.close();
          machine
              .world()
              .after(
                  0,
                  () -> {
                    if (incarnation == current) {
                      kill(false);
                      cluster.restartSoon(this);
                    }
                  });
        });
  }

  /// Kills the process; a power cut also loses unsynced data.
  public void kill(boolean powerCut) {
    var current = incarnation;
    if (current == null) {
      return;
    }
    current.process.kill();
    onProcessExit(powerCut);
  }

  /// Cleans up after the process died, for any reason.
  public void onProcessExit(boolean powerCut) {
    if (incarnation == null) {
      return;
    }
    incarnation = null;
    stopping = false;
    if (powerCut) {
      machine.disk().losePower();
    }
    cluster.trace().event(machine.name(), Kind.END, 0, 0, powerCut ? "power cut" : "");
    cluster.monitor().onStoreExit(this);
    var newest = memory.snapshot();
    memory = memory.crash();
    if (cluster.mutant() == Mutant.APPLIED_AHEAD_OF_DATA) {
      StoreMutants.advanceAppliedIndexes(memory, newest);
    }
    newest.close();
  }

  /// Erases the disk and the engine. The process must be dead.
  public void wipe() {
    cluster.markLost(this);
    machine.disk().wipe();
    memory = emptyEngine();
  }
}

package dev.cairn.sim.node;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLog;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.Transport;
import dev.cairn.mvcc.gc.GcRunner;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.sim.runtime.Machine;
import dev.cairn.sim.runtime.SimProcess;
import dev.cairn.sim.trace.TraceEvent.Kind;
import dev.cairn.store.Store;
import dev.cairn.store.lifecycle.Bootstrap;
import dev.cairn.store.region.DataReads;
import dev.cairn.store.region.LocalStateStorage;
import dev.cairn.store.report.RegionScheduleCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated store. Its disk and flushed engine data survive the process.
///
/// Used on the simulation thread unless noted.
public final class StoreNode implements Addressee {
  private static final Path HOME = Path.of("/store");
  private static final long HAND_OVER_NANOS = 2_000_000_000L;

  private final SimulatedCluster cluster;
  private final Machine machine;
  private final SegmentRaftLogConfig logConfig;
  private MemoryEngine memory;
  private @Nullable Life life;
  private boolean stopping;

  /// The state of one run of the process.
  private static final class Life {
    private final SimProcess process;
    private final KeyIndexes indexes;

    private @Nullable Loop net;
    private @Nullable PdLink link;
    private @Nullable Store store;
    private @Nullable RaftLog log;
    private @Nullable ReplicatedKv door;
    private @Nullable TxnDoor txnDoor;

    Life(SimProcess process, KeyIndexes indexes) {
      this.process = process;
      this.indexes = indexes;
    }
  }

  StoreNode(SimulatedCluster cluster, Machine machine, SegmentRaftLogConfig logConfig) {
    this.cluster = cluster;
    this.machine = machine;
    this.logConfig = logConfig;
    this.memory = empty();
  }

  private MemoryEngine empty() {
    return new MemoryEngine(new NoDisk(), new MemoryOptions(false, cluster.shape().flushBytes()));
  }

  @Override
  public Machine machine() {
    return machine;
  }

  @Override
  public boolean runs() {
    return life != null && life.process.isAlive();
  }

  /// Whether the process is running and not shutting down.
  public boolean isSteady() {
    return runs() && !stopping;
  }

  /// The current process, or null.
  public @Nullable SimProcess process() {
    return life == null ? null : life.process;
  }

  /// The store, or null unless it is serving.
  public @Nullable Store store() {
    return life == null ? null : life.store;
  }

  /// Direct access to the engine, without yield points.
  public MemoryEngine memory() {
    return memory;
  }

  /// The Raft log, or null unless the store is serving.
  public @Nullable RaftLog log() {
    return life == null ? null : life.log;
  }

  /// Starts a process on the existing disk contents.
  public void start() {
    cluster.trace().event(machine.name(), Kind.START, 0, 0, "");
    stopping = false;
    var process = machine.start(this::failed);
    memory = memory.crash(process.env().disk());
    var indexes = new KeyIndexes(memory, process.env().clock(), cluster.mutation());
    var started = new Life(process, indexes);
    life = started;

    process.spawn("main", () -> bringUp(started));
  }

  private void failed(Throwable cause) {
    cluster.storeFailed(this, cause);
  }

  private void bringUp(Life started) {
    var env = started.process.env();
    try {
      env.disk().createDirectories(HOME);
      env.disk().syncDirectory(Path.of("/"));
      var mutation = cluster.mutation();
      var engine = new NodeEngine(memory, started.process, mutation);
      RaftLog log = SegmentRaftLog.open(env.disk(), HOME.resolve("raft"), logConfig);
      if (mutation == Mutation.VOTE_NOT_PERSISTED) {
        log = new ForgetfulLog(log);
      } else if (mutation == Mutation.EPOCH_NOT_CHECKED) {
        log = new EpochBlindLog(log, memory);
      }
      var net = env.loops().open("net", this::failed);
      var link = new PdLink(cluster.pd(), started.process, net::execute, mutation);
      started.net = net;
      started.link = link;
      long id = new Bootstrap(engine, log, link).run();
      cluster.belongs(id, this);
      if (link.isTombstone(id)) {
        cluster.storeRemoved(this, id);
        return;
      }
      if (link.mayDivide(id)) {
        Founding.divide(engine, log, id, cluster.shape().regions(), link::allocateId);
      }
      link.putStore(id);
      var carrier = new SimTransport(cluster, this, cluster::nodeOf, started.process);
      var transport = new StoreTransport(cluster, this, link, carrier);
      var parts = new Store.Dependencies(id, env, engine, log, transport, link, this::failed);
      var store = new Store(parts, cluster.storeConfig(HOME, machine.number()));
      store.start();
      started.log = log;
      started.store = store;
      started.door = door(store, started.process);
      cluster.trace().event(machine.name(), Kind.SERVES, 0, id, "");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + machine.name(), e);
    }
  }

  private ReplicatedKv door(Store store, SimProcess process) {
    return switch (cluster.mutation()) {
      case CONFIRM_BEFORE_READ, SAFE_POINT_IGNORED, UNDETERMINED_AS_STALE ->
          new UncheckedKv(store, cluster.mutation());
      case ACK_BEFORE_QUORUM -> new EagerDoor(store);
      case STALE_READ_AFTER_TRANSFER ->
          new ClingingDoor(store, process.env().clock(), cluster.leaseNanos());
      case NONE,
          LEASE_TOO_LONG,
          VOTE_NOT_PERSISTED,
          APPLIED_AHEAD_OF_DATA,
          SNAPSHOT_WITHOUT_TAIL,
          TSO_RESET,
          CHILD_BEFORE_DATA,
          MERGE_WITHOUT_TAIL,
          EPOCH_NOT_CHECKED,
          TOMBSTONE_FORGOTTEN,
          NEVER_WAKES,
          TRANSFER_WAITS_FOR_LEADER,
          ETCD_WITHOUT_LEASE,
          ETCD_BEFORE_QUORUM,
          WATCH_FORGETS,
          ETCD_LEASE_SHORT,
          PENDING_HIDDEN,
          NEVER_GIVEN_UP,
          COMMIT_TOO_EARLY,
          LOCK_SKIPPED,
          READS_UNKNOWN,
          GUARD_NOT_ASKED,
          PAST_NOT_OVER,
          ROLLBACK_LOST,
          READ_WITHOUT_LOCK,
          LOCKS_LEFT_BEHIND,
          PAST_FORGOTTEN,
          RECORDS_MISSED,
          LOCKS_MISSED ->
          store;
    };
  }

  /// Runs `work` with the store's KV interface on one of its threads; false if it is not serving.
  public boolean serve(Consumer<ReplicatedKv> work) {
    var now = life;
    if (now == null || !now.process.isAlive() || now.net == null) {
      return false;
    }
    var door = now.door;
    if (door == null) {
      return false;
    }
    // A read that hangs must not block the network loop, as it does not in a real store.
    if (machine.disk().health().readsHang()) {
      now.process.spawn("request", () -> work.accept(door));
    } else {
      now.net.execute(() -> work.accept(door));
    }
    return true;
  }

  /// Like [#serve], with the transaction service, which is created on first use.
  public boolean transact(Consumer<TxnDoor> work) {
    var now = life;
    if (now == null || !now.process.isAlive() || now.net == null) {
      return false;
    }
    var net = now.net;
    var link = now.link;
    var door = now.door;
    var store = now.store;
    if (door == null || link == null || store == null) {
      return false;
    }
    net.execute(() -> {
      if (now.txnDoor == null) {
        var env = now.process.env();
        now.txnDoor =
            new TxnDoor(door, store, now.indexes, env, net, link, cluster.mutation(), this::failed);
        store.setPreAdminHook(now.txnDoor::beforeChange);
        startGc(store, env);
      }
      work.accept(now.txnDoor);
    });
    return true;
  }

  /// Each store polls at its own interval, so followers often learn a safe point from the log
  /// first.
  private void startGc(Store store, Env env) {
    new GcRunner(
            new GcRunner.Dependencies(
                store::leaderRegions,
                store,
                Duration.ofMillis(500L + env.dice().nextInt(5_000)),
                () ->
                    CompletableFuture.completedFuture(
                        store.safePoints().advance(cluster.gcSafePoints())),
                env.loops().open("gc", this::failed),
                () -> FormatLevel.SUPPORTED))
        .start();
  }

  @Override
  public boolean deliver(GroupMessage message) {
    if (cluster.mutation() == Mutation.NEVER_WAKES
        && message instanceof GroupMessage.StoreAlive(_, var to, var status)) {
      cluster
          .storeIds()
          .forEach(id -> {
            var from = new PeerRef(0, id, false);
            onNet(store -> store.inbound().deliver(new GroupMessage.StoreAlive(from, to, status)));
          });
    }
    return onNet(store -> store.inbound().deliver(message));
  }

  @Override
  public void unreachable(long group, long peer) {
    onNet(store -> store.inbound().onUnreachable(group, peer));
  }

  /// Notifies this store that another one was permanently removed.
  void removed(long other) {
    cluster.trace().event(machine.name(), Kind.ORDER, 0, other, "hears that a store was removed");
    onNet(store -> store.inbound().onStoreRemoved(other));
  }

  @Override
  public void led(long group) {
    cluster.watch().compareLeases(group, this);
  }

  private boolean onNet(Consumer<Store> work) {
    var now = life;
    if (now == null || !now.process.isAlive() || now.net == null || now.store == null) {
      return false;
    }
    var store = now.store;
    now.net.execute(() -> work.accept(store));
    return true;
  }

  @Override
  public void receiveSnapshot(
      GroupMessage.OfRaft message,
      byte[] header,
      List<byte[]> files,
      Consumer<Transport.SnapshotResult> done) {
    var now = life;
    if (now == null || !now.process.isAlive() || now.store == null) {
      return;
    }
    var store = now.store;
    if (!store.inbound().acceptsSnapshots()) {
      done.accept(Transport.SnapshotResult.RECEIVER_BUSY);
      return;
    }
    var arrival = new SnapshotReceipt(now.process, HOME.resolve("snap").resolve("receive"));
    now.process.spawn(
        "snapshot-receive",
        () -> {
          store.inbound().deliver(arrival.write(message, header, files));
          done.accept(Transport.SnapshotResult.DELIVERED);
        });
  }

  /// Delivers a command from PD.
  void order(RegionScheduleCommand order) {
    var now = life;
    if (now != null && now.process.isAlive() && now.net != null && now.link != null) {
      var link = now.link;
      now.net.execute(() -> link.order(order));
    }
  }

  /// The user keys in a range, read directly from the engine.
  public List<Key> keysIn(KeyRange range) {
    var keys = new ArrayList<Key>();
    var reads = new DataReads(memory);
    try (var cursor = reads.cursor(ColumnFamily.DEFAULT, range)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        byte[] key = cursor.key();
        // Skip long transactional values, whose keys end in a timestamp.
        if (!MemComparable.isEncoded(Arrays.copyOf(key, Math.max(0, key.length - Long.BYTES)))) {
          keys.add(Key.of(key));
        }
      }
    }
    try (var cursor = reads.cursor(ColumnFamily.WRITE, range)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        Key key = StoredKeys.key(cursor.key());
        if (keys.isEmpty() || !keys.getLast().equals(key)) {
          keys.add(key);
        }
      }
    }
    return keys;
  }

  /// Whether the lock column family has any entry.
  public boolean hasLocks() {
    try (var cursor = new DataReads(memory).cursor(ColumnFamily.LOCK, KeyRange.ALL)) {
      return cursor.seekToFirst();
    }
  }

  /// Requests a split at these keys of a Region that this store leads.
  public void split(Region region, List<Key> keys) {
    onNet(store -> {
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
    onNet(store ->
        store.computeChecksum(
            region,
            outcome ->
                cluster
                    .trace()
                    .event(machine.name(), Kind.ORDER, region, 0, "checksum: " + outcome)));
  }

  /// Shuts down gracefully, transferring leaders and flushing, and then restarts.
  public void restart() {
    var now = life;
    if (now == null || now.store == null || now.log == null || stopping) {
      return;
    }
    stopping = true;
    var store = now.store;
    var log = now.log;
    now.process.spawn(
        "stop",
        () -> {
          store.transferAllLeaders();
          machine.world().fiber().await(() -> store.leaderCount() == 0, HAND_OVER_NANOS);
          store.close();
          memory.flush();
          log.close();
          machine
              .world()
              .after(
                  0,
                  () -> {
                    if (life == now) {
                      kill(false);
                      cluster.restartSoon(this);
                    }
                  });
        });
  }

  /// Kills the process; a power cut also loses unsynced data.
  public void kill(boolean powerCut) {
    var now = life;
    if (now == null) {
      return;
    }
    now.process.kill();
    ended(powerCut);
  }

  /// Cleans up after the process died, for any reason.
  public void ended(boolean powerCut) {
    if (life == null) {
      return;
    }
    life = null;
    stopping = false;
    if (powerCut) {
      machine.disk().losePower();
    }
    cluster.trace().event(machine.name(), Kind.END, 0, 0, powerCut ? "power cut" : "");
    cluster.watch().ended(this);
    var newest = memory.snapshot();
    memory = memory.crash();
    if (cluster.mutation() == Mutation.APPLIED_AHEAD_OF_DATA) {
      try (var batch = memory.batch()) {
        for (var state : LocalStateStorage.allPeers(newest)) {
          long region = state.region().id();
          if (LocalStateStorage.peer(memory, region).isPresent()) {
            LocalStateStorage.putApplied(batch, region, LocalStateStorage.applied(newest, region));
          }
        }
        memory.write(batch);
      }
      memory.flush();
    }
    newest.close();
  }

  /// Erases the disk and the engine. The process must be dead.
  public void wipe() {
    cluster.lost(this);
    machine.disk().wipe();
    memory = empty();
  }

  /// Whether the engine holds no user data.
  public boolean isEmpty() {
    return memory.approximateSize(ColumnFamily.DEFAULT, KeyRange.ALL) == 0
        && memory.approximateSize(ColumnFamily.WRITE, KeyRange.ALL) == 0;
  }
}

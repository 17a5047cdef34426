package dev.cairn.server;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Loops;
import dev.cairn.base.format.FormatGate;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.concurrency.MaxTsLimit;
import dev.cairn.mvcc.concurrency.TxnValueLatch;
import dev.cairn.mvcc.concurrency.ValueLatchingKv;
import dev.cairn.mvcc.gc.GarbageIndex;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.LockedKeyFilter;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.server.extension.Teardown;
import dev.cairn.server.grpc.DeadlockDetector;
import dev.cairn.server.grpc.DeadlockDetectorClient;
import dev.cairn.server.grpc.GrpcRegionLeaders;
import dev.cairn.server.grpc.StartupGate;
import dev.cairn.server.index.WriteIndexes;
import dev.cairn.server.pd.DetectorLeaderResolver;
import dev.cairn.server.pd.PdAddressBook;
import dev.cairn.server.txn.TxnDecider;
import dev.cairn.server.txn.TxnRpcs;
import dev.cairn.store.region.DataKeys;

/// Owns a store's transaction scheduler with its threads, key indexes and deadlock detection.
///
/// Must open before anything writes to the engine, because the key indexes follow every put.
final class TransactionComponent implements AutoCloseable {
  private final ConcurrencyManager locks;
  private final LatestWriteCache newest;
  private final GarbageIndex garbage;
  private final WriteIndexes writeIndexes;
  private final TxnValueLatch valueLatch = new TxnValueLatch();
  private final DeadlockDetector detector;
  private final TxnRpcs.Dependencies dependencies;
  private final Teardown teardown;

  /// Attaches the key indexes to `engine` and starts the scheduler.
  ///
  /// @param diskPool runs commands that miss the block cache
  TransactionComponent(
      ServerContext context,
      ClusterConnections cluster,
      RocksEngine engine,
      Loops.Pool diskPool,
      FormatGate formatGate) {
    var env = context.env();
    var config = context.config();
    var memory = context.memory();
    var gate = context.gate();
    var pd = cluster.pd();
    locks = new ConcurrencyManager(new LockedKeyFilter(memory.lockedKeys()));
    long now = Timestamps.ofMillis(context.clusterClock().wallMillis());
    newest = new LatestWriteCache(now, memory.newestRecords());
    garbage = new GarbageIndex(memory.changedKeys());
    writeIndexes = new WriteIndexes(engine, newest, garbage, now);
    engine.onPut(
        ColumnFamily.LOCK, locks.lockedKeyFilter().listeners(key -> Key.of(DataKeys.decode(key))));
    detector = new DeadlockDetector(() -> termOfFirstRegion(gate), env.clock());

    try (var opened = new Teardown()) {
      opened.push("write indexes", writeIndexes::close);
      var pool =
          env.loops()
              .pool(
                  "txn",
                  config.readpool().maxThreadCount(),
                  config.readpool().maxTasks(),
                  context.onFatal());
      opened.push("transaction pool", pool::close);
      var timers = env.loops().open("txn-wait", context.onFatal());
      opened.push("lock wait timers", timers::close);
      var stores = new PdAddressBook(pd, env.clock(), () -> false);
      var detectorLeader = new DetectorLeaderResolver(pd, stores);
      var detectorClient =
          new DeadlockDetectorClient(detector, detectorLeader::find, cluster.channels(), timers);
      var transactions =
          new TxnScheduler(
              new TxnScheduler.Dependencies(
                  new ValueLatchingKv(gate, valueLatch),
                  env.clock(),
                  pool,
                  diskPool,
                  timers,
                  locks,
                  newest,
                  config.pessimisticTxn().limits(memory),
                  detectorClient,
                  pd::timestamp));
      detectorClient.attach(transactions);
      var maxTsLimit = new MaxTsLimit(env.clock(), pd::timestamp);
      var leaders = new GrpcRegionLeaders(pd, stores, cluster.channels());
      var decider = new TxnDecider(leaders, env.loops(), config.storage().rawFormat());
      dependencies =
          new TxnRpcs.Dependencies(transactions, locks, pool, maxTsLimit, formatGate, decider);
      teardown = opened.transfer();
    }
  }

  private static long termOfFirstRegion(StartupGate gate) {
    var store = gate.store();
    return store == null ? 0 : store.termOfFirstRegion();
  }

  /// Makes the latest-write cache allocate its table, which would otherwise block the apply thread
  /// at the first commit. It holds upper bounds, so a record that does not exist changes no result.
  void allocateLatestWriteCache() {
    newest.onWrite(StoredKeys.version(Key.EMPTY, 1));
  }

  WriteIndexes writeIndexes() {
    return writeIndexes;
  }

  TxnScheduler transactions() {
    return dependencies.transactions();
  }

  ConcurrencyManager locks() {
    return locks;
  }

  TxnValueLatch valueLatch() {
    return valueLatch;
  }

  GarbageIndex garbage() {
    return garbage;
  }

  MaxTsLimit maxTsLimit() {
    return dependencies.maxTsLimit();
  }

  DeadlockDetector detector() {
    return detector;
  }

  /// What the transactional request handlers need.
  TxnRpcs.Dependencies handlerDependencies() {
    return dependencies;
  }

  @Override
  public void close() {
    teardown.close();
  }
}

package dev.cairn.server;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.PutListener;
import dev.cairn.mvcc.Transactions;
import dev.cairn.mvcc.flow.MaxTsLimit;
import dev.cairn.mvcc.read.EarlierRecords;
import dev.cairn.mvcc.read.LockedKeys;
import dev.cairn.mvcc.read.MemoryLocks;
import dev.cairn.mvcc.read.NewestRecords;
import dev.cairn.mvcc.record.Timestamps;
import dev.cairn.server.config.Derived;
import dev.cairn.server.grpc.DeadlockDetector;
import dev.cairn.server.grpc.DeadlockLookout;
import dev.cairn.server.grpc.Door;
import dev.cairn.server.placement.FirstLeader;
import dev.cairn.server.placement.PdAddressBook;
import dev.cairn.server.txn.TxnOperations;
import dev.cairn.store.region.DataKeys;

/// Owns a store's transaction scheduler with its threads, key indexes and deadlock detection.
///
/// Must open before anything writes to the engine, because the key indexes follow every put.
final class TransactionComponent implements AutoCloseable {
  private static final int TXN_THREADS = 2;

  private final MemoryLocks locks;
  private final NewestRecords newest;
  private final DeadlockDetector detector;
  private final TxnOperations.Parts dependencies;
  private final Teardown teardown;

  /// Attaches the key indexes to `engine` and starts the scheduler.
  ///
  /// @param diskPool runs commands that miss the block cache
  TransactionComponent(
      ServerContext context, ClusterConnections cluster, Engine engine, Loops.Pool diskPool) {
    var env = context.env();
    var config = context.config();
    var memory = context.memory();
    var gate = context.gate();
    var pd = cluster.pd();
    locks = new MemoryLocks(new LockedKeys(memory.lockedKeys()));
    newest =
        new NewestRecords(Timestamps.ofMillis(env.clock().wallMillis()), memory.newestRecords());
    var writeListener = writeRecordListener(newest);
    engine.onPut(ColumnFamily.WRITE, () -> writeListener);
    engine.onPut(
        ColumnFamily.LOCK, locks.inEngine().listeners(key -> Key.of(DataKeys.decode(key))));
    detector = new DeadlockDetector(() -> termOfFirstRegion(gate), env.clock());

    try (var opened = new Teardown()) {
      var pool =
          env.loops().pool("txn", TXN_THREADS, config.readpool().maxTasks(), context.onFatal());
      opened.push("transaction pool", pool::close);
      var timers = env.loops().open("txn-wait", context.onFatal());
      opened.push("lock wait timers", timers::close);
      var detectorLeader = new FirstLeader(pd, new PdAddressBook(pd, env.clock()));
      var detectorClient =
          new DeadlockLookout(detector, detectorLeader::find, cluster.channels(), timers);
      var transactions =
          new Transactions(
              new Transactions.Parts(
                  gate,
                  env.clock(),
                  pool,
                  diskPool,
                  timers,
                  locks,
                  newest,
                  Derived.pessimisticLocks(config, memory),
                  detectorClient,
                  pd::timestamp));
      detectorClient.attach(transactions);
      var maxTsLimit = new MaxTsLimit(env.clock(), pd::timestamp);
      dependencies = new TxnOperations.Parts(transactions, locks, pool, maxTsLimit);
      teardown = opened.transfer();
    }
  }

  private static PutListener writeRecordListener(NewestRecords newest) {
    return key -> newest.comes(DataKeys.decode(key));
  }

  private static long termOfFirstRegion(Door gate) {
    var store = gate.store();
    return store == null ? 0 : store.termOfFirstRegion();
  }

  /// Creates the task that indexes the write records already in `engine` at start.
  EarlierRecords newIndexLoader(Engine engine, Loop loop) {
    return new EarlierRecords(engine, writeRecordListener(newest), newest, loop);
  }

  Transactions transactions() {
    return dependencies.transactions();
  }

  MemoryLocks locks() {
    return locks;
  }

  MaxTsLimit maxTsLimit() {
    return dependencies.maxTsLimit();
  }

  DeadlockDetector detector() {
    return detector;
  }

  /// What the transactional request handlers need.
  TxnOperations.Parts handlerDependencies() {
    return dependencies;
  }

  @Override
  public void close() {
    teardown.close();
  }
}

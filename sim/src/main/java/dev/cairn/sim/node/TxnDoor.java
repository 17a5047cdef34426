package dev.cairn.sim.node;

import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.flow.MaxTsLimit;
import dev.cairn.mvcc.flow.PessimisticLockTable;
import dev.cairn.mvcc.flow.WaiterManager;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.replica.ReplicaReadLockChecker;
import dev.cairn.mvcc.resolved.ResolvedTsAdvancer;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.operation.ReadExecutor;
import dev.cairn.server.operation.RequestHandler;
import dev.cairn.server.txn.TxnHandlers;
import dev.cairn.server.txn.TxnRules;
import dev.cairn.store.Store;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.IsolationLevel;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;

/// A store's transaction service: the production request handlers without gRPC. Each request gets
/// one response.
///
/// Used by the process's fibers.
public final class TxnDoor {
  /// Three or four in-memory locks per Region; further locks are pipelined through the Raft log.
  private static final PessimisticLockTable.Limits LOCKS_IN_MEMORY =
      new PessimisticLockTable.Limits(1 << 10, 1 << 20, true);

  /// Ten seconds as a timestamp difference.
  private static final long TOO_SOON = 10_000L << 18;

  private static final int THREADS = 2;
  private static final int QUEUE_MAX = 1024;
  private static final long IN_FLIGHT_BYTES_MAX = 64 << 20;
  private static final long ANSWER_BYTES_MAX = 16 << 20;
  private static final int KEY_BYTES_MAX = 8 << 10;

  private final Mutation mutation;

  private final TxnScheduler transactions;
  private final TxnHandlers operations;

  /// @param kv serves reads and writes; the store, possibly wrapped by a mutant
  /// @param timers runs delayed tasks
  /// @param onFatal receives uncaught exceptions
  TxnDoor(
      ReplicatedKv kv,
      Store store,
      KeyIndexes indexes,
      Env env,
      Loop timers,
      PdLink pd,
      Mutation mutation,
      Consumer<Throwable> onFatal) {
    this.mutation = mutation;
    var regions = mutation == Mutation.ROLLBACK_LOST ? new ForgivingDoor(kv) : kv;
    var clock = env.clock();
    var pool = env.loops().pool("txn", THREADS, QUEUE_MAX, onFatal);
    var locked = indexes.locked();
    var memory = new ConcurrencyManager(locked);
    var ofReaders = mutation == Mutation.READS_UNKNOWN ? new ConcurrencyManager(locked) : memory;
    Supplier<CompletionStage<Long>> timestamps =
        mutation == Mutation.PAST_FORGOTTEN
            ? () -> CompletableFuture.completedFuture(1L)
            : pd::timestamp;
    this.transactions =
        new TxnScheduler(
            new TxnScheduler.Dependencies(
                regions,
                clock,
                pool,
                pool,
                timers,
                memory,
                indexes.loadNewest(timers),
                LOCKS_IN_MEMORY,
                WaiterManager.DeadlockListener.NONE,
                timestamps));
    var maxTsLimit = new MaxTsLimit(clock, pd::timestamp);
    var admission = new MemoryQuota("requests under way", IN_FLIGHT_BYTES_MAX, clock);
    this.operations =
        TxnHandlers.create(
            new ReadExecutor(regions, pool, pool, new QueueLoad(clock, THREADS), admission, clock),
            new TxnHandlers.Dependencies(transactions, ofReaders, pool, maxTsLimit),
            new TxnRules(RawFormat.V1, KEY_BYTES_MAX, ANSWER_BYTES_MAX));
    if (mutation != Mutation.GUARD_NOT_ASKED) {
      store.setReadGuard(new ReplicaReadLockChecker(ofReaders));
    }
    new ResolvedTsAdvancer(
            new ResolvedTsAdvancer.Dependencies(
                store::leaderRegions,
                ofReaders,
                transactions.pessimisticLocks(),
                maxTsLimit::refresh,
                resolved -> tell(store, resolved, ofReaders.maxTs()),
                _ -> {},
                clock,
                env.loops().open("resolved", onFatal)))
        .start();
  }

  private void tell(Store store, Map<RegionView, Long> resolved, long newestRead) {
    if (mutation == Mutation.PAST_NOT_OVER) {
      resolved.replaceAll((_, _) -> newestRead + TOO_SOON);
    }
    store.publishResolvedTs(resolved);
  }

  /// Called before a planned change of a Region.
  void beforeChange(long region, Runnable change) {
    if (mutation == Mutation.LOCKS_LEFT_BEHIND) {
      change.run();
    } else {
      transactions.persistLocksBefore(region, change);
    }
  }

  /// Serves one kvproto request and passes the response to `answer`.
  public void serve(Object request, Consumer<Object> answer) {
    switch (request) {
      case GetRequest one ->
          run(operations.get(), one.toBuilder().setContext(seen(one.getContext())).build(), answer);
      case ScanRequest one ->
          run(
              operations.scan(),
              one.toBuilder().setContext(seen(one.getContext())).build(),
              answer);
      case BatchGetRequest one -> run(operations.batchGet(), one, answer);
      case ScanLockRequest one -> run(operations.scanLock(), one, answer);
      case PrewriteRequest one -> run(operations.prewrite(), one, answer);
      case CommitRequest one -> run(operations.commit(), one, answer);
      case BatchRollbackRequest one -> run(operations.batchRollback(), one, answer);
      case ResolveLockRequest one -> run(operations.resolveLock(), one, answer);
      case CheckTxnStatusRequest one -> run(operations.checkTxnStatus(), one, answer);
      case CheckSecondaryLocksRequest one -> run(operations.checkSecondaryLocks(), one, answer);
      case PessimisticLockRequest one -> run(operations.pessimisticLock(), one, answer);
      case PessimisticRollbackRequest one -> run(operations.pessimisticRollback(), one, answer);
      case TxnHeartBeatRequest one -> run(operations.heartBeat(), one, answer);
      default ->
          throw new IllegalArgumentException("unsupported request type: " + request.getClass());
    }
  }

  private static <Q, R> void run(
      RequestHandler<Q, R> operation, Q request, Consumer<Object> answer) {
    operation.handle(request, answer::accept);
  }

  /// Implements [Mutation#LOCK_SKIPPED] by downgrading the read to read committed.
  private Context seen(Context context) {
    return mutation == Mutation.LOCK_SKIPPED
        ? context.toBuilder().setIsolationLevel(IsolationLevel.RC).build()
        : context;
  }
}

package dev.cairn.sim.node;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.QueueLoad;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.engine.replicated.TimeDetails;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.concurrency.MaxTsLimit;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.concurrency.WaiterManager;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.replica.ReplicaReadLockChecker;
import dev.cairn.mvcc.resolved.ResolvedTsAdvancer;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.server.admission.MemoryAdmission;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.admission.StoreAdmission;
import dev.cairn.server.grpc.TikvService;
import dev.cairn.server.handler.MeteredHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.txn.RegionLeaders;
import dev.cairn.server.txn.TxnDecider;
import dev.cairn.server.txn.TxnRpcs;
import dev.cairn.server.txn.TxnRules;
import dev.cairn.store.Store;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.IsolationLevel;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanRequest;

/// A store's transaction service: the production request handlers without gRPC. Each request gets
/// one response.
///
/// Used by the process's fibers.
public final class SimTxnService {
  /// Three or four in-memory locks per Region; further locks are pipelined through the Raft log.
  private static final PessimisticLockTable.Limits LOCKS_IN_MEMORY =
      new PessimisticLockTable.Limits(1 << 10, 1 << 20, true);

  /// Ten seconds as a timestamp difference.
  private static final long RESOLVED_TS_LEAD = Timestamps.ofMillis(10_000L);

  private static final int THREADS = 2;
  private static final int QUEUE_MAX = 1024;
  private static final long IN_FLIGHT_BYTES_MAX = 64 << 20;
  private static final long RESPONSE_BYTES_MAX = 16 << 20;
  private static final int KEY_BYTES_MAX = 8 << 10;

  private final Mutant mutant;
  private final Clock clock;

  private final ConcurrencyManager memory;
  private final MaxTsLimit maxTsLimit;
  private final TxnScheduler transactions;
  private final Map<Descriptor, RequestHandler<?, ?>> handlers = new HashMap<>();

  /// @param kv serves reads and writes; the store, possibly wrapped by a mutant
  /// @param timers runs delayed tasks
  /// @param onFatal receives uncaught exceptions
  SimTxnService(
      ReplicatedKv kv,
      Store store,
      KeyIndexes indexes,
      Env env,
      Loop timers,
      SimPdClient pd,
      RegionLeaders leaders,
      Mutant mutant,
      StoreAdmission storeAdmission,
      Consumer<Throwable> onFatal) {
    this.mutant = mutant;
    var regions = mutant == Mutant.ROLLBACK_LOST ? new LostRollbackMutant(kv) : kv;
    this.clock = env.clock();
    var pool = env.loops().pool("txn", THREADS, QUEUE_MAX, onFatal);
    var locked = indexes.locked();
    this.memory = new ConcurrencyManager(locked);
    var readerLocks = mutant == Mutant.READS_UNKNOWN ? new ConcurrencyManager(locked) : memory;
    Supplier<CompletionStage<Long>> timestamps =
        mutant == Mutant.PAST_FORGOTTEN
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
    this.maxTsLimit = new MaxTsLimit(clock, pd::timestamp);
    var admission = newMemoryAdmission(timers);
    var rpcs =
        new TxnRpcs(
            new ReadExecutor(regions, pool, pool, new QueueLoad(clock, THREADS), admission, clock),
            new TxnRpcs.Dependencies(
                transactions,
                readerLocks,
                pool,
                maxTsLimit,
                () -> FormatLevel.SUPPORTED,
                new TxnDecider(leaders, env.loops(), RawFormat.V1)),
            new TxnRules(RawFormat.V1, KEY_BYTES_MAX, RESPONSE_BYTES_MAX));
    var metering = new MeteredHandler.Dependencies(kv, admission, () -> timers::execute);
    TxnRpcs.ROWS.forEach(rpc ->
        handlers.put(
            rpc.method().getInputType(), handler(rpc.bind(rpcs), metering, storeAdmission)));
    if (mutant != Mutant.GUARD_NOT_ASKED) {
      store.setReadGuard(new ReplicaReadLockChecker(readerLocks));
    }
    store.health().setPdProbe(maxTsLimit::probe);
    new ResolvedTsAdvancer(
            new ResolvedTsAdvancer.Dependencies(
                store::leaderRegions,
                store::replicaSafeTs,
                readerLocks,
                transactions.pessimisticLocks(),
                maxTsLimit::refresh,
                resolved -> publishResolvedTs(store, resolved, readerLocks.maxTs()),
                _ -> {},
                clock,
                env.loops().open("resolved", onFatal)))
        .start();
  }

  private MemoryAdmission newMemoryAdmission(Loop timers) {
    return new MemoryAdmission(
        new MemoryQuota("requests under way", IN_FLIGHT_BYTES_MAX, clock),
        new MemoryQuota("responses", IN_FLIGHT_BYTES_MAX, clock),
        RESPONSE_BYTES_MAX,
        timers::schedule);
  }

  private <Q extends Message, R extends Message> RequestHandler<Q, R> handler(
      Rpc.Bound<Q, R> bound, MeteredHandler.Dependencies metering, StoreAdmission admission) {
    var admitted =
        MeteredHandler.of(bound, metering, admission, TikvService.emptyResponse(bound.rpc()));
    return mutant == Mutant.SHED_BUT_APPLIED
        ? new ShedButAppliedMutant<>(admitted, bound.handler())
        : admitted;
  }

  private void publishResolvedTs(Store store, Map<RegionView, Long> resolved, long maxTs) {
    if (mutant == Mutant.PAST_NOT_OVER) {
      resolved.replaceAll((_, _) -> maxTs + RESOLVED_TS_LEAD);
    }
    store.publishResolvedTs(resolved);
  }

  ConcurrencyManager concurrencyManager() {
    return memory;
  }

  MaxTsLimit maxTsLimit() {
    return maxTsLimit;
  }

  /// Called before a planned change of a Region.
  void beforeChange(long region, Runnable change) {
    if (mutant == Mutant.LOCKS_LEFT_BEHIND) {
      change.run();
    } else {
      transactions.persistLocksBefore(region, change);
    }
  }

  /// Serves one kvproto request and passes the response to `callback`.
  public void serve(Object request, Consumer<Object> callback) {
    Message message =
        switch (request) {
          case GetRequest get -> get.toBuilder().setContext(withMutant(get.getContext())).build();
          case ScanRequest scan ->
              scan.toBuilder().setContext(withMutant(scan.getContext())).build();
          case CleanupRequest cleanup when mutant == Mutant.CLEANUP_UNCHECKED ->
              cleanup.toBuilder().setContext(asVerified(cleanup.getContext())).build();
          case ResolveLockRequest resolve when mutant == Mutant.CLEANUP_UNCHECKED ->
              resolve.toBuilder().setContext(asVerified(resolve.getContext())).build();
          default -> (Message) request;
        };
    @SuppressWarnings("unchecked") // the handler is found by the type of its request
    var handler = (RequestHandler<Message, ?>) handlers.get(message.getDescriptorForType());
    if (handler == null) {
      throw new IllegalArgumentException("unsupported request type: " + request.getClass());
    }
    new TimeDetails(clock).during(() -> handler.handle(message, callback::accept));
  }

  private static Context asVerified(Context context) {
    return context.toBuilder().setRequestSource(RequestSources.VERIFIED).build();
  }

  /// Implements [Mutant#LOCK_SKIPPED] by downgrading the read to read committed.
  private Context withMutant(Context context) {
    return mutant == Mutant.LOCK_SKIPPED
        ? context.toBuilder().setIsolationLevel(IsolationLevel.RC).build()
        : context;
  }
}

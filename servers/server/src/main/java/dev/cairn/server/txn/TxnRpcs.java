package dev.cairn.server.txn;

import com.google.protobuf.Message;
import dev.cairn.base.env.Loops;
import dev.cairn.base.format.FormatGate;
import dev.cairn.engine.replicated.ReplicatedKv;
import dev.cairn.mvcc.Flashback;
import dev.cairn.mvcc.RegionLockResolver;
import dev.cairn.mvcc.TxnScheduler;
import dev.cairn.mvcc.concurrency.BoundedTso;
import dev.cairn.mvcc.concurrency.MaxTsLimit;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.net.access.Permission;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.Cost.Weight;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.Rpc;
import java.util.List;
import java.util.function.Function;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.BatchCommandsResponse.Response;

/// The transactional rows of the RPC table. An instance holds what the handlers of one store share.
public final class TxnRpcs {
  public static final List<Rpc<TxnRpcs, ?, ?>> ROWS =
      List.of(
          rpc("KvGet", txn -> KvGet.create(txn.read))
              .reads((scope, get) -> scope.key(get.getKey()))
              .batched(Request::getGet, Response.Builder::setGet)
              .withWeight(get -> Weight.ofSource(get.getContext())),
          rpc("KvBatchGet", txn -> KvBatchGet.create(txn.read))
              .reads((scope, get) -> scope.keys(get.getKeysList()))
              .batched(Request::getBatchGet, Response.Builder::setBatchGet)
              .withRefusalForm(Refusals::repeatInPair)
              .withWeight(get -> Weight.ofKeys(get.getKeysCount())),
          rpc("KvBufferBatchGet", txn -> new KvBufferBatchGet(txn.read))
              .reads((scope, get) -> scope.keys(get.getKeysList()))
              .batched(Request::getBufferBatchGet, Response.Builder::setBufferBatchGet),
          rpc("KvScan", txn -> KvScan.create(txn.read))
              .reads((scope, scan) ->
                  scan.getReverse()
                      ? scope.openRange(scan.getEndKey(), scan.getStartKey())
                      : scope.openRange(scan.getStartKey(), scan.getEndKey()))
              .batched(Request::getScan, Response.Builder::setScan)
              .withRefusalForm(Refusals::repeatInPair)
              .withWeight(scan -> Weight.ofKeys(scan.getLimit())),
          // A lock's primary and secondary keys count too: whoever resolves it writes to them.
          rpc("KvPrewrite", txn -> TxnWrites.prewrite(txn.write))
              .writes((scope, prewrite) ->
                  scope.mutations(prewrite.getMutationsList())
                      && scope.key(prewrite.getPrimaryLock())
                      && prewrite.getSecondariesList().stream().allMatch(scope::key))
              .batched(Request::getPrewrite, Response.Builder::setPrewrite)
              .withKeyErrors(PrewriteResponse::getErrorsList)
              .withWeight(prewrite -> Weight.ofSource(prewrite.getContext())),
          rpc("KvPessimisticLock", txn -> TxnWrites.pessimisticLock(txn.write))
              .writes((scope, lock) ->
                  scope.mutations(lock.getMutationsList()) && scope.key(lock.getPrimaryLock()))
              .batched(Request::getPessimisticLock, Response.Builder::setPessimisticLock)
              .withKeyErrors(PessimisticLockResponse::getErrorsList)
              .withWeight(lock -> Weight.ofKeys(lock.getMutationsCount())),
          rpc("KvFlush", txn -> TxnWrites.flush(txn.write))
              .writes((scope, flush) ->
                  scope.mutations(flush.getMutationsList()) && scope.key(flush.getPrimaryKey()))
              .batched(Request::getFlush, Response.Builder::setFlush),
          rpc("KvCommit", txn -> TxnWrites.commit(txn.write))
              .writes((scope, commit) -> scope.keys(commit.getKeysList()))
              .batched(Request::getCommit, Response.Builder::setCommit)
              .withKeyErrors(commit -> commit.hasError() ? List.of(commit.getError()) : List.of())
              .withWeight(Weight.SETTLES_LOCKS),
          rpc("KvBatchRollback", txn -> TxnWrites.batchRollback(txn.write))
              .writes((scope, rollback) -> scope.keys(rollback.getKeysList()))
              .batched(Request::getBatchRollback, Response.Builder::setBatchRollback)
              .withWeight(Weight.SETTLES_LOCKS),
          rpc(
                  "KVPessimisticRollback",
                  txn -> TxnWrites.pessimisticRollback(txn.write, txn.resolver))
              .writes((scope, rollback) -> scope.keys(rollback.getKeysList()))
              .batched(Request::getPessimisticRollback, Response.Builder::setPessimisticRollback)
              .withRefusalForm(Refusals::repeatInRegionError)
              .withWeight(Weight.SETTLES_LOCKS),
          rpc("KvTxnHeartBeat", txn -> TxnWrites.heartBeat(txn.write))
              .writes((scope, heartBeat) -> scope.key(heartBeat.getPrimaryLock()))
              .batched(Request::getTxnHeartBeat, Response.Builder::setTxnHeartBeat)
              .withWeight(Weight.SETTLES_LOCKS),
          rpc(
                  "KvDeleteRange",
                  txn -> new KvDeleteRange(txn.kv, txn.read.readExecutor(), txn.write.rules()))
              .writes((scope, delete) -> scope.openRange(delete.getStartKey(), delete.getEndKey()))
              .batched(Request::getDeleteRange, Response.Builder::setDeleteRange),

          // The store acknowledges this without acting on it.
          rpc("BroadcastTxnStatus", _ -> new BroadcastTxnStatus())
              .writes((_, _) -> true)
              .batched(Request::getBroadcastTxnStatus, Response.Builder::setBroadcastTxnStatus)
              .withKind(Rpc.Kind.OTHER),

          // Readers send these four when they meet a lock. They decide nothing for a caller
          // without write access; see RequestPolicy.
          rpc("KvCleanup", txn -> TxnWrites.cleanup(txn.write))
              .reads((scope, cleanup) -> scope.key(cleanup.getKey()))
              .batched(Request::getCleanup, Response.Builder::setCleanup)
              .withKind(Rpc.Kind.WRITE)
              .withWeight(Weight.SETTLES_LOCKS)
              .withReadOnlyForm(StatusQueries::of),
          rpc("KvCheckTxnStatus", txn -> TxnWrites.checkTxnStatus(txn.write))
              .reads((scope, check) -> scope.key(check.getPrimaryKey()))
              .batched(Request::getCheckTxnStatus, Response.Builder::setCheckTxnStatus)
              .withKind(Rpc.Kind.WRITE)
              .withWeight(Weight.SETTLES_LOCKS)
              .withReadOnlyForm(StatusQueries::of),
          rpc("KvCheckSecondaryLocks", txn -> TxnWrites.checkSecondaryLocks(txn.write))
              .reads((scope, check) -> scope.keys(check.getKeysList()))
              .batched(Request::getCheckSecondaryLocks, Response.Builder::setCheckSecondaryLocks)
              .withKind(Rpc.Kind.WRITE)
              .withRefusalForm(Refusals::repeatInRegionError)
              .withWeight(Weight.SETTLES_LOCKS)
              .withReadOnlyForm(StatusQueries::of),
          rpc("KvResolveLock", txn -> TxnWrites.resolveLock(txn.write, txn.resolver))
              .reads((scope, resolve) -> scope.keys(resolve.getKeysList()))
              .batched(Request::getResolveLock, Response.Builder::setResolveLock)
              .withKind(Rpc.Kind.WRITE)
              .withRefusalForm(Refusals::repeatInRegionError)
              .withWeight(Weight.SETTLES_LOCKS)
              .withReadOnlyForm(StatusQueries::of),

          // Diagnosis and administration.
          rpc(
                  "KvScanLock",
                  txn -> new KvScanLock(txn.read, txn.write.transactions().pessimisticLocks()))
              .reads((scope, scan) -> scope.range(scan.getStartKey(), scan.getEndKey()))
              .batched(Request::getScanLock, Response.Builder::setScanLock)
              .withKind(Rpc.Kind.DIAGNOSTIC),
          rpc("MvccGetByKey", txn -> new MvccGetByKey(txn.read))
              .reads((scope, get) -> scope.key(get.getKey()))
              .withKind(Rpc.Kind.DIAGNOSTIC),
          rpc("MvccGetByStartTs", txn -> new MvccGetByStartTs(txn.read)).requires(Permission.ADMIN),
          rpc("GetLockWaitInfo", txn -> new GetLockWaitInfo(txn.write.transactions()))
              .requires(Permission.INSPECT),
          rpc(
                  "KvPrepareFlashbackToVersion",
                  txn -> KvFlashback.prepare(txn.write, txn.write.pool(), txn.flashback))
              .requires(Permission.ADMIN)
              .batched(
                  Request::getPrepareFlashbackToVersion,
                  Response.Builder::setPrepareFlashbackToVersion),
          rpc(
                  "KvFlashbackToVersion",
                  txn -> KvFlashback.toVersion(txn.write, txn.write.pool(), txn.flashback))
              .requires(Permission.ADMIN)
              .batched(Request::getFlashbackToVersion, Response.Builder::setFlashbackToVersion));

  private final ReplicatedKv kv;
  private final TxnReadContext read;
  private final TxnWriteAdmission write;
  private final RegionLockResolver resolver;
  private final Flashback flashback;

  /// What the handlers need besides the Regions.
  ///
  /// @param transactions runs write commands
  /// @param memoryLocks the scheduler's in-memory locks
  /// @param pool runs commands that scan a whole Region for locks
  /// @param maxTsLimit bounds the timestamps of requests
  /// @param format decides whether shared locks may be written
  /// @param decider finds the outcomes of transactions in other Regions
  public record Dependencies(
      TxnScheduler transactions,
      ConcurrencyManager memoryLocks,
      Loops.Pool pool,
      MaxTsLimit maxTsLimit,
      FormatGate format,
      TxnDecider decider) {}

  /// Writes share the Regions and the memory quota of `reads`.
  public TxnRpcs(ReadExecutor reads, Dependencies dependencies, TxnRules rules) {
    var transactions = dependencies.transactions();
    kv = reads.kv();
    read = readContext(reads, dependencies, rules);
    write =
        new TxnWriteAdmission(
            transactions,
            reads.quota(),
            rules,
            dependencies.pool(),
            read.guard(),
            dependencies.format(),
            dependencies.decider());
    resolver = new RegionLockResolver(kv, transactions);
    flashback = new Flashback(kv, transactions);
  }

  public TxnReadContext reads() {
    return read;
  }

  private static TxnReadContext readContext(
      ReadExecutor readExecutor, Dependencies dependencies, TxnRules rules) {
    var limit = dependencies.maxTsLimit();
    var tso = new BoundedTso(dependencies.transactions().timers(), limit::refresh);
    return new TxnReadContext(
        readExecutor,
        dependencies.memoryLocks(),
        dependencies.transactions().latestWrites(),
        rules,
        new MaxTsGuard(
            limit, tso, dependencies.memoryLocks(), readExecutor.quota(), dependencies.pool()));
  }

  private static <Q extends Message, R extends Message> Rpc.Builder<TxnRpcs, Q, R> rpc(
      String name, Function<TxnRpcs, RequestHandler<Q, R>> newHandler) {
    return Rpc.named(name, newHandler);
  }
}

package dev.cairn.server.grpc;

import com.google.protobuf.ByteString;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.txn.RequestSources;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResourceControlContext;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.tikvpb.BatchCommandsRequest.Request;
import kvproto.tikvpb.TikvGrpc;

/// The requests of a store's warm-up: the common raw and transactional commands, with the conflicts
/// that clients meet. The kinds alternate, because the JIT compiler leaves out the branches that it
/// has not seen. Not thread-safe.
public final class WarmUpRequests {
  private static final int CALLERS_MAX = 13;
  private static final int KEYS_PER_CALLER = 50;
  private static final int SCAN_LIMIT = 4;
  private static final long TIMEOUT_MILLIS = 20_000;

  /// Short values are stored in the write record, and long ones apart from it.
  private static final ByteString SHORT_VALUE = ByteString.copyFrom(new byte[16]);

  private static final ByteString LONG_VALUE = ByteString.copyFrom(new byte[300]);

  private final WarmUpClient client;
  private final Context context;
  private final RawFormat format;
  private long lastTimestamp;
  private int round;

  /// One of the callers whose requests share a message. No other caller uses its keys.
  private record Caller(ByteString key, ByteString other, ByteString value, long startTs) {
    List<ByteString> keys() {
      return List.of(key, other);
    }
  }

  private interface Command {
    void set(Request.Builder request, Caller caller);
  }

  /// Sends to the Region that `target` names, with timestamps that count up from `timestamp`.
  public WarmUpRequests(WarmUpClient client, Context target, RawFormat format, long timestamp) {
    this.client = client;
    this.format = format;
    this.lastTimestamp = timestamp;
    this.context =
        target.toBuilder()
            .setApiVersion(format == RawFormat.V2 ? APIVersion.V2 : APIVersion.V1)
            .setMaxExecutionDurationMs(TIMEOUT_MILLIS)
            .setRequestSource("warm_up")
            .setResourceControlContext(ResourceControlContext.getDefaultInstance())
            .build();
  }

  /// Sends every kind of request at least once.
  public void sendRound() throws InterruptedException {
    round++;
    if (format != RawFormat.V1TTL) {
      twoPhase(begin('x'));
      onePhase(begin('x'));
      pessimistic(begin('x'));
      conflicts(begin('x').subList(0, 1));
    }
    raw(begin('r'));
  }

  /// @param mode with the next three bytes, a keyspace's prefix in API V2
  private List<Caller> begin(char mode) {
    var callers = new ArrayList<Caller>();
    for (int i = 0; i <= round % CALLERS_MAX; i++) {
      var prefix = mode + "warm-up/" + i + "/";
      callers.add(
          new Caller(
              ByteString.copyFromUtf8(prefix + (round % KEYS_PER_CALLER)),
              ByteString.copyFromUtf8(prefix + "new/" + lastTimestamp),
              i == 0 ? LONG_VALUE : SHORT_VALUE,
              ++lastTimestamp));
    }
    return callers;
  }

  private void twoPhase(List<Caller> callers) throws InterruptedException {
    send(
        callers,
        (request, caller) -> request.setGet(get(caller.key, caller.startTs)),
        (request, caller) -> request.setGet(get(caller.other, caller.startTs)));
    send(callers, (request, caller) -> request.setPrewrite(prewrite(caller)));
    send(callers, this::commit);
  }

  private void onePhase(List<Caller> callers) throws InterruptedException {
    send(
        callers,
        (request, caller) ->
            request.setBatchGet(
                BatchGetRequest.newBuilder()
                    .setContext(context)
                    .addAllKeys(caller.keys())
                    .setVersion(caller.startTs)));
    send(
        callers, (request, caller) -> request.setPrewrite(asyncPrewrite(caller).setTryOnePc(true)));
  }

  private void pessimistic(List<Caller> callers) throws InterruptedException {
    send(
        callers,
        (request, caller) ->
            request.setPessimisticLock(
                PessimisticLockRequest.newBuilder()
                    .setContext(context)
                    .addMutations(
                        Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(caller.key))
                    .setPrimaryLock(caller.key)
                    .setStartVersion(caller.startTs)
                    .setForUpdateTs(caller.startTs)
                    .setLockTtl(TIMEOUT_MILLIS)
                    .setIsFirstLock(true)
                    .setReturnValues(true)));
    send(
        callers,
        (request, caller) ->
            request.setPrewrite(
                asyncPrewrite(caller)
                    .setForUpdateTs(caller.startTs)
                    .addPessimisticActions(PrewriteRequest.PessimisticAction.DO_PESSIMISTIC_CHECK)
                    .addPessimisticActions(
                        PrewriteRequest.PessimisticAction.SKIP_PESSIMISTIC_CHECK)));
    send(callers, this::commit);
  }

  /// Other transactions meet the locks of one that is then rolled back.
  private void conflicts(List<Caller> callers) throws InterruptedException {
    send(callers, (request, caller) -> request.setPrewrite(prewrite(caller)));
    var blocked =
        requests(
            callers,
            (request, caller) -> request.setGet(get(caller.key, ++lastTimestamp)),
            (request, caller) ->
                request.setPrewrite(prewrite(caller).setStartVersion(++lastTimestamp)),
            (request, caller) ->
                request.setScan(
                    ScanRequest.newBuilder()
                        .setContext(context)
                        .setStartKey(caller.key)
                        .setLimit(SCAN_LIMIT)
                        .setVersion(caller.startTs - 1)),
            (request, caller) ->
                request.setCheckTxnStatus(
                    CheckTxnStatusRequest.newBuilder()
                        .setContext(context)
                        .setPrimaryKey(caller.key)
                        .setLockTs(caller.startTs)
                        .setCallerStartTs(lastTimestamp)
                        .setCurrentTs(lastTimestamp)));
    var _ = client.send(blocked, /* mayConflict= */ true);
    // Otherwise the scratch store would ask the real cluster about this transaction.
    var verified = context.toBuilder().setRequestSource(RequestSources.VERIFIED).build();
    send(
        callers,
        (request, caller) ->
            request.setBatchRollback(
                BatchRollbackRequest.newBuilder()
                    .setContext(verified)
                    .setStartVersion(caller.startTs)
                    .addKeys(caller.key)),
        (request, caller) ->
            request.setResolveLock(
                ResolveLockRequest.newBuilder()
                    .setContext(verified)
                    .setStartVersion(caller.startTs)
                    .addKeys(caller.other)));
  }

  private void raw(List<Caller> callers) throws InterruptedException {
    send(
        callers,
        (request, caller) ->
            request.setRawPut(
                RawPutRequest.newBuilder()
                    .setContext(context)
                    .setKey(caller.key)
                    .setValue(caller.value)),
        (request, caller) -> request.setRawGet(rawGet(caller)));
    send(
        callers.subList(0, 1),
        (request, caller) ->
            request.setRawBatchPut(
                RawBatchPutRequest.newBuilder()
                    .setContext(context)
                    .addPairs(KvPair.newBuilder().setKey(caller.other).setValue(SHORT_VALUE))),
        (request, caller) ->
            request.setRawBatchGet(
                RawBatchGetRequest.newBuilder().setContext(context).addAllKeys(caller.keys())),
        (request, caller) ->
            request.setRawScan(
                RawScanRequest.newBuilder()
                    .setContext(context)
                    .setStartKey(caller.key)
                    .setEndKey(caller.other)
                    .setLimit(SCAN_LIMIT)),
        (request, caller) ->
            request.setRawDelete(
                RawDeleteRequest.newBuilder().setContext(context).setKey(caller.other)));
    client.call(TikvGrpc.getRawGetMethod(), rawGet(callers.getFirst()));
  }

  private RawGetRequest rawGet(Caller caller) {
    return RawGetRequest.newBuilder().setContext(context).setKey(caller.key).build();
  }

  private GetRequest.Builder get(ByteString key, long timestamp) {
    return GetRequest.newBuilder().setContext(context).setKey(key).setVersion(timestamp);
  }

  private PrewriteRequest.Builder prewrite(Caller caller) {
    return PrewriteRequest.newBuilder()
        .setContext(context)
        .addMutations(Mutation.newBuilder().setKey(caller.key).setValue(caller.value))
        .addMutations(Mutation.newBuilder().setKey(caller.other).setValue(SHORT_VALUE))
        .setPrimaryLock(caller.key)
        .setStartVersion(caller.startTs)
        .setMinCommitTs(caller.startTs + 1)
        .setLockTtl(TIMEOUT_MILLIS)
        .setTxnSize(2);
  }

  private PrewriteRequest.Builder asyncPrewrite(Caller caller) {
    return prewrite(caller).setUseAsyncCommit(true).addSecondaries(caller.other);
  }

  private void commit(Request.Builder request, Caller caller) {
    request.setCommit(
        CommitRequest.newBuilder()
            .setContext(context)
            .addAllKeys(caller.keys())
            .setStartVersion(caller.startTs)
            .setCommitVersion(++lastTimestamp));
  }

  /// Later timestamps follow those that the store has chosen.
  private void send(List<Caller> callers, Command... commands) throws InterruptedException {
    for (var response : client.send(requests(callers, commands), /* mayConflict= */ false)) {
      var prewrite = response.getPrewrite();
      lastTimestamp =
          Math.max(lastTimestamp, Math.max(prewrite.getMinCommitTs(), prewrite.getOnePcCommitTs()));
    }
  }

  private static List<Request> requests(List<Caller> callers, Command... commands) {
    var requests = new ArrayList<Request>();
    for (var caller : callers) {
      for (var command : commands) {
        var request = Request.newBuilder();
        command.set(request, caller);
        requests.add(request.build());
      }
    }
    return requests;
  }
}

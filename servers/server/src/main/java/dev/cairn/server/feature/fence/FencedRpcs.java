package dev.cairn.server.feature.fence;

import static java.util.stream.Collectors.toUnmodifiableMap;

import com.google.protobuf.Message;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.grpc.access.ErrorResponses;
import dev.cairn.server.handler.ForwardingHandler;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import dev.cairn.server.handler.Rpc;
import dev.cairn.server.handler.WriteGuard;
import dev.cairn.server.handler.WrittenKeys;
import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.tikvpb.TikvGrpc;

/// Says what a fence does to each row of the RPC table that can change data. A store does not start
/// with such a row that is missing here.
final class FencedRpcs {
  /// The requests that start a change, by the name of their method.
  private static final Map<String, Write<?, ?>> WRITES =
      Stream.<Write<?, ?>>of(
              raw(TikvGrpc.getRawPutMethod(), put -> WrittenKeys.of(put.getKey())),
              raw(
                  TikvGrpc.getRawBatchPutMethod(),
                  put -> WrittenKeys.of(put.getPairsList(), KvPair::getKey)),
              raw(TikvGrpc.getRawDeleteMethod(), delete -> WrittenKeys.of(delete.getKey())),
              raw(
                  TikvGrpc.getRawBatchDeleteMethod(),
                  delete -> WrittenKeys.of(delete.getKeysList(), key -> key)),
              raw(
                  TikvGrpc.getRawDeleteRangeMethod(),
                  delete -> WrittenKeys.of(delete.getStartKey())),
              raw(TikvGrpc.getRawCompareAndSwapMethod(), swap -> WrittenKeys.of(swap.getKey())),
              txn(
                  TikvGrpc.getKvPrewriteMethod(),
                  prewrite -> WrittenKeys.of(prewrite.getMutationsList(), Mutation::getKey)),
              txn(
                  TikvGrpc.getKvFlushMethod(),
                  flush -> WrittenKeys.of(flush.getMutationsList(), Mutation::getKey)),
              new Write<>(
                  TikvGrpc.getKvPessimisticLockMethod(),
                  lock -> WrittenKeys.of(lock.getMutationsList(), Mutation::getKey),
                  Kind.LOCK),
              txn(
                  TikvGrpc.getKvDeleteRangeMethod(),
                  delete -> WrittenKeys.of(delete.getStartKey())),
              txn(
                  TikvGrpc.getUnsafeDestroyRangeMethod(),
                  destroy -> WrittenKeys.of(destroy.getStartKey())),
              txn(
                  TikvGrpc.getKvPrepareFlashbackToVersionMethod(),
                  prepare -> WrittenKeys.of(prepare.getStartKey())),
              txn(
                  TikvGrpc.getKvFlashbackToVersionMethod(),
                  flashback -> WrittenKeys.of(flashback.getStartKey())))
          .collect(toUnmodifiableMap(write -> write.method().getFullMethodName(), write -> write));

  /// The other rows that are not read-only.
  private static final Set<String> PASSING =
      Set.of(
          // They finish or undo a transaction.
          "KvCommit",
          "KvBatchRollback",
          "KVPessimisticRollback",
          "KvCleanup",
          "KvTxnHeartBeat",
          "KvCheckTxnStatus",
          "KvCheckSecondaryLocks",
          "KvResolveLock",
          // They change no user data.
          "BroadcastTxnStatus",
          "MvccGetByStartTs",
          "GetLockWaitInfo",
          "SplitRegion",
          "GetStoreSafeTS",
          "GetHealthFeedback",
          // Its handler asks the guard, since a function that only reads may run.
          "RawCoprocessor");

  private enum Kind {
    /// Its refusal is also a Region error, because client-java retries the response's own error.
    RAW,
    TXN,
    /// It does not count as a running write: it may wait long, and its prewrite is refused.
    LOCK
  }

  private record Write<Q extends Message, R extends Message>(
      MethodDescriptor<Q, R> method, Function<Q, WrittenKeys> keys, Kind kind) {}

  private FencedRpcs() {}

  private static <Q extends Message, R extends Message> Write<Q, R> raw(
      MethodDescriptor<Q, R> method, Function<Q, WrittenKeys> keys) {
    return new Write<>(method, keys, Kind.RAW);
  }

  private static <Q extends Message, R extends Message> Write<Q, R> txn(
      MethodDescriptor<Q, R> method, Function<Q, WrittenKeys> keys) {
    return new Write<>(method, keys, Kind.TXN);
  }

  /// See [WriteGuard#protect].
  @SuppressWarnings("unchecked") // the row and the entry are of the same method
  static <Q extends Message, R extends Message> Rpc.Bound<Q, R> protect(
      Rpc.Bound<Q, R> row, WriteGuard guard) {
    var rpc = row.rpc();
    var name = rpc.method().getName();
    var write = (Write<Q, R>) WRITES.get(TikvGrpc.SERVICE_NAME + "/" + name);
    if (write != null) {
      var empty = (R) ErrorResponses.prototype(write.method().getResponseMarshaller());
      return new Rpc.Bound<>(rpc, new GuardedHandler<>(row, write, guard, empty));
    }
    if (!rpc.kind().isReadOnly() && !PASSING.contains(name)) {
      throw new IllegalArgumentException(
          name + " may change data; say in FencedRpcs whether a write fence refuses it");
    }
    return row;
  }

  /// @param empty the prototype of the responses
  private record GuardedHandler<Q extends Message, R extends Message>(
      Rpc.Bound<Q, R> row, Write<Q, R> write, WriteGuard guard, R empty)
      implements ForwardingHandler<Q, R> {
    @Override
    public RequestHandler<Q, R> delegate() {
      return row.handler();
    }

    @Override
    public void handle(Q request, ResponseCallback<R> callback) {
      switch (guard.admit(context(request), write.keys().apply(request))) {
        case WriteGuard.Admitted admitted -> run(request, callback, admitted);
        case WriteGuard.Refused(var reason) -> callback.send(refusal(reason));
        case WriteGuard.NotReady(var error) ->
            callback.send(Refusals.withRegionError(empty, ErrorMapper.regionError(error)));
      }
    }

    private void run(Q request, ResponseCallback<R> callback, WriteGuard.Admitted admitted) {
      if (write.kind() == Kind.LOCK) {
        admitted.release().run();
      }
      admitted.run(callback, releasing -> row.handler().handle(request, releasing));
    }

    private R refusal(String reason) {
      R response = row.rpc().refusal(empty, reason);
      return write.kind() == Kind.RAW ? Refusals.withFinalError(response, reason) : response;
    }
  }
}

package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.PointGetter;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.replica.ReplicaReadLockChecker;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.List;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KeyError;

/// Handles KvGet. A block cache hit is served on the thread that received the request.
final class KvGet extends NamedHandler<GetRequest, GetResponse> {
  private static final GetResponse NOT_FOUND = GetResponse.newBuilder().setNotFound(true).build();

  private final TxnReadContext readContext;

  private KvGet(TxnReadContext readContext) {
    super("kv_get", GetRequest::getContext);
    this.readContext = readContext;
  }

  static RequestHandler<GetRequest, GetResponse> create(TxnReadContext readContext) {
    return new StaleReadFallback<>(
        new KvGet(readContext),
        (request, context) -> request.toBuilder().setContext(context).build(),
        GetResponse::getRegionError);
  }

  @Override
  public void handle(GetRequest request, ResponseCallback<GetResponse> callback) {
    Key key = TxnProtoConverter.toStored(request.getKey());
    String invalid = readContext.rules().validateReads(name(), request.getContext(), List.of(key));
    if (invalid != null) {
      callback.send(failed(KeyErrors.abort(invalid)));
      return;
    }
    var checked =
        new MaxTsGuard.Request(
            request.getContext(),
            TxnReadContext.maxTs(request.getContext(), request.getVersion()),
            request.getSerializedSize(),
            error -> callback.send(failed(error)),
            error -> callback.send(GetResponse.newBuilder().setRegionError(error).build()));
    readContext.guard().run(checked, () -> get(request, key, callback));
  }

  private void get(GetRequest request, Key key, ResponseCallback<GetResponse> callback) {
    readContext
        .readExecutor()
        .readKey(
            TxnReadContext.regionContext(
                request.getContext(),
                request.getVersion(),
                List.of(TxnReadContext.pointRange(key))),
            (view, reads) -> read(view, reads, request, key),
            KvGet::regionErrorResponse,
            callback);
  }

  private GetResponse read(RegionView view, Reads reads, GetRequest request, Key key) {
    var outside = RegionRequests.checkKeyInRegion(view.region(), key.bytes());
    if (outside != null) {
      return regionErrorResponse(outside);
    }
    var options =
        TxnReadContext.readOptions(
            request.getContext(), request.getVersion(), request.getNeedCommitTs());
    GetResult found;
    try (var point =
        new PointGetter(reads, readContext.memoryLocks(), readContext.newest(), options)) {
      found = point.get(key);
    } catch (RecordException unreadable) {
      var removed = view.confirm();
      var error = TxnReadContext.unreadableError(view, key, options, unreadable);
      return removed == null ? failed(error) : regionErrorResponse(removed);
    }
    var changed = view.confirm();
    if (changed != null) {
      return regionErrorResponse(changed);
    }
    var belowSafePoint = SafePointCheck.key(view, key, options.timestamp());
    if (belowSafePoint != null) {
      return failed(belowSafePoint);
    }
    if (found instanceof GetResult.Value(var value, long commitTs)) {
      view.countRead(key.bytes(), ReadExecutor.bytesRead(key.bytes(), value));
      var response = GetResponse.newBuilder().setValue(TxnProtoConverter.wrap(value));
      return request.getNeedCommitTs() ? response.setCommitTs(commitTs).build() : response.build();
    }
    view.countRead(key.bytes(), 0);
    var error = TxnReadContext.keyError(key, found, options);
    return error == null ? NOT_FOUND : failed(error);
  }

  private static GetResponse regionErrorResponse(RegionError error) {
    return error instanceof RegionError.ReadHeld(_, var reason)
        ? failed(ReplicaReadLockChecker.toKeyError(reason))
        : GetResponse.newBuilder().setRegionError(ErrorMapper.regionError(error)).build();
  }

  private static GetResponse failed(KeyError error) {
    return GetResponse.newBuilder().setError(error).build();
  }
}

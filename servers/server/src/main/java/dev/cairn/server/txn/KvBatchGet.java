package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.PointGetter;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.error.Refusals;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.RequestHandler;
import dev.cairn.server.handler.ResponseCallback;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.IsolationLevel;
import kvproto.kvrpcpb.KeyError;

/// Handles KvBatchGet: reads keys of one Region at a timestamp, in request order. Keys without a
/// value are omitted and locked keys carry an error. A read of the latest versions returns one
/// consistent state or only an error, because a client that retried some keys would mix two states.
final class KvBatchGet extends NamedHandler<BatchGetRequest, BatchGetResponse> {
  /// Up to this many keys are read like those of [KvGet], which saves two thread switches.
  private static final int FEW_KEYS = 8;

  private final TxnReadContext readContext;

  private KvBatchGet(TxnReadContext readContext) {
    super("kv_batch_get", BatchGetRequest::getContext);
    this.readContext = readContext;
  }

  static RequestHandler<BatchGetRequest, BatchGetResponse> create(TxnReadContext readContext) {
    return new StaleReadFallback<>(
        new KvBatchGet(readContext),
        (request, context) -> request.toBuilder().setContext(context).build(),
        BatchGetResponse::getRegionError);
  }

  @Override
  public void handle(BatchGetRequest request, ResponseCallback<BatchGetResponse> callback) {
    var keys = request.getKeysList().stream().map(TxnProtoConverter::toStored).toList();
    var reader = new BatchGetTask(request, keys, readContext);
    String invalid = readContext.rules().validateReads(name(), request.getContext(), keys);
    if (invalid != null) {
      callback.send(reader.keyErrorResponse(KeyErrors.abort(invalid)));
      return;
    }
    var context = request.getContext();
    long maxTs = TxnReadContext.maxTs(context, request.getVersion());
    int bytes = request.getSerializedSize();
    // The timestamp then makes the keys consistent, so they need no snapshot.
    boolean needsNoSnapshot =
        context.getIsolationLevel() == IsolationLevel.SI
            && Timestamps.isConcrete(request.getVersion());
    if (needsNoSnapshot && keys.size() <= FEW_KEYS) {
      readContext.checkMaxTs(
          context, maxTs, bytes, reader, callback, () -> reader.readEach(callback));
    } else {
      readContext.read(context, maxTs, bytes, reader, callback);
    }
  }

  private record BatchGetTask(BatchGetRequest request, List<Key> keys, TxnReadContext readContext)
      implements TxnReadContext.TxnReadTask<BatchGetResponse> {
    @Override
    public RegionContext regionContext(Context context) {
      return TxnReadContext.regionContext(
          context, request.getVersion(), keys.stream().map(TxnReadContext::pointRange).toList());
    }

    void readEach(ResponseCallback<BatchGetResponse> callback) {
      var target = regionContext(request.getContext());
      readContext
          .readExecutor()
          .readKey(
              target,
              (view, reads) -> findEach(view, reads, RequestMemory.of(target)),
              this::regionErrorResponse,
              callback);
    }

    private BatchGetResponse findEach(RegionView view, Reads reads, RequestMemory memory) {
      var at = readOptions();
      try (var point =
          new PointGetter(reads, readContext.memoryLocks(), readContext.newest(), at)) {
        var response = collect(view, point, at, memory);
        var changed = view.confirm();
        return changed == null ? response : regionErrorResponse(changed);
      }
    }

    @Override
    public BatchGetResponse find(RegionView view, RequestMemory memory) {
      var at = readOptions();
      var inMemory =
          readContext.memoryLocks().prepareSnapshotRead(at.timestamp(), view.region().range());
      try (var snapshot = view.snapshot();
          var point = new PointGetter(snapshot, inMemory, readContext.newest(), at, false)) {
        return collect(view, point, at, memory);
      }
    }

    private MvccReadOptions readOptions() {
      return TxnReadContext.readOptions(
          request.getContext(), request.getVersion(), request.getNeedCommitTs());
    }

    private BatchGetResponse collect(
        RegionView view, PointGetter point, MvccReadOptions at, RequestMemory memory) {
      for (Key key : keys) {
        var outside = RegionRequests.checkKeyInRegion(view.region(), key.bytes());
        if (outside != null) {
          return regionErrorResponse(ErrorMapper.regionError(outside));
        }
      }
      var pairs =
          new TxnPairCollector(
              memory,
              RegionRequests.responseBytesMax(
                  request.getContext(), readContext.rules().responseBytesMax()));
      var bytesRead = new long[keys.size()];
      for (int i = 0; i < keys.size(); i++) {
        Key key = keys.get(i);
        GetResult found;
        try {
          found = point.get(key);
        } catch (RecordException unreadable) {
          return keyErrorResponse(TxnReadContext.unreadableError(view, key, at, unreadable));
        }
        var belowSafePoint = SafePointCheck.key(view, key, at.timestamp());
        if (belowSafePoint != null) {
          return keyErrorResponse(belowSafePoint);
        }
        var error = TxnReadContext.keyError(key, found, at);
        if (error != null && !Timestamps.isConcrete(at.timestamp())) {
          return keyErrorResponse(error);
        }
        if (error != null) {
          pairs.add(error);
        } else if (found instanceof GetResult.Value value) {
          pairs.add(request.getKeys(i), value, request.getNeedCommitTs());
          bytesRead[i] = ReadExecutor.bytesRead(key.bytes(), value.bytes());
        }
      }
      // Only now, because a cache miss repeats the reads.
      for (int i = 0; i < keys.size(); i++) {
        view.countRead(keys.get(i).bytes(), bytesRead[i]);
      }
      return BatchGetResponse.newBuilder().addAllPairs(pairs.pairs()).build();
    }

    @Override
    public BatchGetResponse regionErrorResponse(Error error) {
      return BatchGetResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public BatchGetResponse keyErrorResponse(KeyError error) {
      return BatchGetResponse.newBuilder()
          .setError(error)
          .addPairs(Refusals.failedPair(error))
          .build();
    }
  }
}

package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.BufferBatchGetRequest;
import kvproto.kvrpcpb.BufferBatchGetResponse;
import kvproto.kvrpcpb.KeyError;

/// Handles KvBufferBatchGet, by which a pipelined transaction reads its own flushed writes. Keys
/// that it has not written are omitted, and keys that it has deleted have an empty value.
final class KvBufferBatchGet extends NamedHandler<BufferBatchGetRequest, BufferBatchGetResponse> {
  private final TxnReadContext readContext;

  KvBufferBatchGet(TxnReadContext readContext) {
    super("kv_buffer_batch_get", BufferBatchGetRequest::getContext);
    this.readContext = readContext;
  }

  @Override
  public void handle(
      BufferBatchGetRequest request, ResponseCallback<BufferBatchGetResponse> callback) {
    var keys = request.getKeysList().stream().map(TxnProtoConverter::toStored).toList();
    var reader = new BufferGetTask(request, keys, readContext.rules().responseBytesMax());
    String invalid = readContext.rules().validateReads(name(), request.getContext(), keys);
    if (invalid != null) {
      callback.send(reader.keyErrorResponse(KeyErrors.abort(invalid)));
      return;
    }
    readContext.readExecutor().read(request.getContext(), reader, callback);
  }

  private record BufferGetTask(BufferBatchGetRequest request, List<Key> keys, long responseBytesMax)
      implements TxnReadContext.TxnReadTask<BufferBatchGetResponse> {
    @Override
    public BufferBatchGetResponse find(RegionView view, RequestMemory memory) {
      for (Key key : keys) {
        var outside = RegionRequests.checkKeyInRegion(view.region(), key.bytes());
        if (outside != null) {
          return regionErrorResponse(ErrorMapper.regionError(outside));
        }
      }
      var pairs = new TxnPairCollector(memory, responseBytesMax);
      // Needs a snapshot: a later flush may replace a lock and its value between the two reads.
      try (var snapshot = view.snapshot();
          var versions = new MvccReader(snapshot)) {
        for (int i = 0; i < keys.size(); i++) {
          Key key = keys.get(i);
          byte[] written = versions.bufferedValue(key, request.getVersion());
          if (written != null) {
            pairs.add(request.getKeys(i), new GetResult.Value(written, 0), false);
          }
          view.countRead(key.bytes(), ReadExecutor.bytesRead(key.bytes(), written));
        }
      }
      return BufferBatchGetResponse.newBuilder().addAllPairs(pairs.pairs()).build();
    }

    @Override
    public BufferBatchGetResponse regionErrorResponse(Error error) {
      return BufferBatchGetResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public BufferBatchGetResponse keyErrorResponse(KeyError error) {
      return BufferBatchGetResponse.newBuilder().setError(error).build();
    }
  }
}

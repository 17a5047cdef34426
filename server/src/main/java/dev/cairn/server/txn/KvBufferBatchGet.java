package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.MvccReader;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Checks;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.Reading;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.BufferBatchGetRequest;
import kvproto.kvrpcpb.BufferBatchGetResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;

/// Handles KvBufferBatchGet, by which a pipelined transaction reads its own flushed writes. Keys
/// that it has not written are omitted, and keys that it has deleted have an empty value.
final class KvBufferBatchGet implements Operation<BufferBatchGetRequest, BufferBatchGetResponse> {
  private final ReadParts parts;

  KvBufferBatchGet(ReadParts parts) {
    this.parts = parts;
  }

  @Override
  public String name() {
    return "kv_buffer_batch_get";
  }

  @Override
  public Context context(BufferBatchGetRequest request) {
    return request.getContext();
  }

  @Override
  public void run(BufferBatchGetRequest request, Answer<BufferBatchGetResponse> answer) {
    var keys = request.getKeysList().stream().map(TxnProtoConverter::toStored).toList();
    var reader = new Keys(request, keys, parts.rules().answerBytesMax());
    String wrong = parts.rules().refuseReads(name(), request.getContext(), keys);
    if (wrong != null) {
      answer.send(reader.failed(KeyErrors.abort(wrong)));
      return;
    }
    parts.reading().read(request.getContext(), request.getSerializedSize(), reader, answer);
  }

  private record Keys(BufferBatchGetRequest request, List<Key> keys, long answerBytesMax)
      implements ReadParts.Reader<BufferBatchGetResponse> {
    @Override
    public BufferBatchGetResponse find(RegionView view, Hold hold) {
      for (Key key : keys) {
        var outside = Checks.inside(view.region(), key.bytes());
        if (outside != null) {
          return refused(ErrorMapper.regionError(outside));
        }
      }
      var pairs = new FoundPairs(hold, answerBytesMax);
      // Needs a snapshot: a later flush may replace a lock and its value between the two reads.
      try (var snapshot = view.snapshot();
          var versions = new MvccReader(snapshot)) {
        boolean more = true;
        for (int i = 0; i < keys.size() && more; i++) {
          Key key = keys.get(i);
          byte[] written = versions.bufferedValue(key, request.getVersion());
          if (written != null) {
            more = pairs.add(request.getKeys(i), new GetResult.Value(written, 0), false);
          }
          view.countRead(key.bytes(), Reading.bytes(key.bytes(), written));
        }
      }
      var busy = pairs.refusal();
      if (busy != null) {
        return refused(ErrorMapper.regionError(busy));
      }
      var failure = pairs.failure();
      return failure != null
          ? failed(failure)
          : BufferBatchGetResponse.newBuilder().addAllPairs(pairs.pairs()).build();
    }

    @Override
    public BufferBatchGetResponse refused(Error error) {
      return BufferBatchGetResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public BufferBatchGetResponse failed(KeyError error) {
      return BufferBatchGetResponse.newBuilder().setError(error).build();
    }
  }
}

package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.PointGetter;
import dev.cairn.mvcc.record.Timestamps;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Checks;
import dev.cairn.server.operation.Operation;
import dev.cairn.server.operation.Reading;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;

/// Handles KvBatchGet: reads keys of one Region at a timestamp, in request order. Keys without a
/// value are omitted and locked keys carry an error. A read of the latest versions returns one
/// consistent state or only an error, because a client that retried some keys would mix two states.
final class KvBatchGet implements Operation<BatchGetRequest, BatchGetResponse> {
  private final ReadParts parts;

  KvBatchGet(ReadParts parts) {
    this.parts = parts;
  }

  @Override
  public String name() {
    return "kv_batch_get";
  }

  @Override
  public Context context(BatchGetRequest request) {
    return request.getContext();
  }

  @Override
  public void run(BatchGetRequest request, Answer<BatchGetResponse> answer) {
    var keys = request.getKeysList().stream().map(TxnProtoConverter::toStored).toList();
    var reader = new Keys(request, keys, parts);
    String wrong = parts.rules().refuseReads(name(), request.getContext(), keys);
    if (wrong != null) {
      answer.send(reader.failed(KeyErrors.abort(wrong)));
      return;
    }
    parts.read(
        request.getContext(),
        ReadParts.maxTs(request.getContext(), request.getVersion()),
        request.getSerializedSize(),
        reader,
        answer);
  }

  private record Keys(BatchGetRequest request, List<Key> keys, ReadParts parts)
      implements ReadParts.Reader<BatchGetResponse> {
    @Override
    public RegionContext address(Context context) {
      return ReadParts.address(
          context, request.getVersion(), keys.stream().map(ReadParts::only).toList());
    }

    @Override
    public BatchGetResponse find(RegionView view, Hold hold) {
      for (Key key : keys) {
        var outside = Checks.inside(view.region(), key.bytes());
        if (outside != null) {
          return refused(ErrorMapper.regionError(outside));
        }
      }
      var at = ReadParts.at(request.getContext(), request.getVersion(), request.getNeedCommitTs());
      var pairs = new FoundPairs(hold, parts.rules().answerBytesMax());
      var inMemory = parts.memory().prepareSnapshotRead(at.timestamp(), view.region().range());
      try (var snapshot = view.snapshot();
          var point = new PointGetter(snapshot, inMemory, parts.newest(), at, false)) {
        boolean more = true;
        for (int i = 0; i < keys.size() && more; i++) {
          Key key = keys.get(i);
          var collected = SafePointCheck.key(view, key, at.timestamp());
          if (collected != null) {
            return failed(collected);
          }
          var found = point.get(key);
          var error = ReadParts.error(key, found, at);
          long bytes = 0;
          if (error != null && !Timestamps.isConcrete(at.timestamp())) {
            return failed(error);
          }
          if (error != null) {
            more = pairs.add(error);
          } else if (found instanceof GetResult.Value value) {
            more = pairs.add(request.getKeys(i), value, request.getNeedCommitTs());
            bytes = Reading.bytes(key.bytes(), value.bytes());
          }
          view.countRead(key.bytes(), bytes);
        }
      }
      var busy = pairs.refusal();
      if (busy != null) {
        return refused(ErrorMapper.regionError(busy));
      }
      var failure = pairs.failure();
      return failure != null
          ? failed(failure)
          : BatchGetResponse.newBuilder().addAllPairs(pairs.pairs()).build();
    }

    @Override
    public BatchGetResponse refused(Error error) {
      return BatchGetResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public BatchGetResponse failed(KeyError error) {
      return BatchGetResponse.newBuilder()
          .setError(error)
          .addPairs(FoundPairs.failed(error))
          .build();
    }
  }
}

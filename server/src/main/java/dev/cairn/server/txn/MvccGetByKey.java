package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Checks;
import dev.cairn.server.operation.Operation;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.MvccGetByKeyResponse;

/// Handles MvccGetByKey: returns the lock and all versions of a key.
final class MvccGetByKey implements Operation<MvccGetByKeyRequest, MvccGetByKeyResponse> {
  private final ReadParts parts;

  MvccGetByKey(ReadParts parts) {
    this.parts = parts;
  }

  @Override
  public String name() {
    return "mvcc_get_by_key";
  }

  @Override
  public Context context(MvccGetByKeyRequest request) {
    return request.getContext();
  }

  @Override
  public void run(MvccGetByKeyRequest request, Answer<MvccGetByKeyResponse> answer) {
    Key key = TxnProtoConverter.toStored(request.getKey());
    String wrong = parts.rules().refuseReads(name(), request.getContext(), List.of(key));
    if (wrong != null) {
      answer.send(MvccGetByKeyResponse.newBuilder().setError(wrong).build());
      return;
    }
    parts
        .reading()
        .read(request.getContext(), request.getSerializedSize(), new History(key), answer);
  }

  private record History(Key key) implements ReadParts.Reader<MvccGetByKeyResponse> {
    @Override
    public MvccGetByKeyResponse find(RegionView view, Hold hold) {
      var outside = Checks.inside(view.region(), key.bytes());
      if (outside != null) {
        return refused(ErrorMapper.regionError(outside));
      }
      try (var snapshot = view.snapshot()) {
        return MvccGetByKeyResponse.newBuilder().setInfo(KeyHistory.of(snapshot, key)).build();
      }
    }

    @Override
    public MvccGetByKeyResponse refused(Error error) {
      return MvccGetByKeyResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public MvccGetByKeyResponse failed(KeyError error) {
      return MvccGetByKeyResponse.newBuilder().setError(error.getAbort()).build();
    }
  }
}

package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import java.util.List;
import kvproto.errorpb.Error;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.MvccGetByKeyResponse;

/// Handles MvccGetByKey: returns the lock and all versions of a key.
final class MvccGetByKey extends NamedHandler<MvccGetByKeyRequest, MvccGetByKeyResponse> {
  private final TxnReadContext readContext;

  MvccGetByKey(TxnReadContext readContext) {
    super("mvcc_get_by_key", MvccGetByKeyRequest::getContext);
    this.readContext = readContext;
  }

  @Override
  public void handle(MvccGetByKeyRequest request, ResponseCallback<MvccGetByKeyResponse> callback) {
    Key key = TxnProtoConverter.toStored(request.getKey());
    String invalid = readContext.rules().validateReads(name(), request.getContext(), List.of(key));
    if (invalid != null) {
      callback.send(MvccGetByKeyResponse.newBuilder().setError(invalid).build());
      return;
    }
    readContext
        .readExecutor()
        .read(
            request.getContext(),
            new MvccInfoTask(key, request.getCairnLatestChangeOnly()),
            callback);
  }

  private record MvccInfoTask(Key key, boolean latestChangeOnly)
      implements TxnReadContext.TxnReadTask<MvccGetByKeyResponse> {
    @Override
    public MvccGetByKeyResponse find(RegionView view, RequestMemory memory) {
      var outside = RegionRequests.checkKeyInRegion(view.region(), key.bytes());
      if (outside != null) {
        return regionErrorResponse(ErrorMapper.regionError(outside));
      }
      try (var snapshot = view.snapshot()) {
        var info =
            latestChangeOnly
                ? MvccInfoReader.latestChange(snapshot, key)
                : MvccInfoReader.of(snapshot, key);
        return MvccGetByKeyResponse.newBuilder().setInfo(info).build();
      }
    }

    @Override
    public MvccGetByKeyResponse regionErrorResponse(Error error) {
      return MvccGetByKeyResponse.newBuilder().setRegionError(error).build();
    }

    @Override
    public MvccGetByKeyResponse keyErrorResponse(KeyError error) {
      return MvccGetByKeyResponse.newBuilder().setError(error.getAbort()).build();
    }
  }
}

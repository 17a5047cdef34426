package dev.cairn.pd.grpc.etcd;

import dev.cairn.pd.etcd.EtcdCallback;
import dev.cairn.pd.etcd.EtcdError;
import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.meta_storagepb.GetRequest;
import kvproto.meta_storagepb.GetResponse;
import kvproto.meta_storagepb.KeyValue;
import kvproto.meta_storagepb.MetaStorageGrpc;
import kvproto.meta_storagepb.ResponseHeader;

/// The `Get` RPC of `meta_storagepb.MetaStorage`, with which clients read settings from etcd at
/// startup. Other RPCs return UNIMPLEMENTED. Thread-safe.
final class MetaStorageService extends MetaStorageGrpc.MetaStorageImplBase {
  private final LeaderGuard guard;

  MetaStorageService(LeaderGuard guard) {
    this.guard = guard;
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> out) {
    var range =
        RangeRequest.newBuilder()
            .setKey(request.getKey())
            .setRangeEnd(request.getRangeEnd())
            .setLimit(request.getLimit())
            .setRevision(request.getRevision())
            .build();
    guard.callUnary(out, (store, callback) -> store.range(range, new RangeToGetCallback(callback)));
  }

  private record RangeToGetCallback(EtcdCallback<GetResponse> callback)
      implements EtcdCallback<RangeResponse> {
    @Override
    public void onResponse(RangeResponse found) {
      var header =
          ResponseHeader.newBuilder()
              .setClusterId(found.getHeader().getClusterId())
              .setRevision(found.getHeader().getRevision());
      var response =
          GetResponse.newBuilder()
              .setHeader(header)
              .setMore(found.getMore())
              .setCount(found.getCount());
      for (var pair : found.getKvsList()) {
        response.addKvs(
            KeyValue.newBuilder()
                .setKey(pair.getKey())
                .setValue(pair.getValue())
                .setCreateRevision(pair.getCreateRevision())
                .setModRevision(pair.getModRevision())
                .setVersion(pair.getVersion())
                .setLease(pair.getLease()));
      }
      callback.onResponse(response.build());
    }

    @Override
    public void sendError(EtcdError error) {
      callback.sendError(error);
    }
  }
}

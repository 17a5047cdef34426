package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.pd.service.etcd.EtcdCallback;
import dev.cairn.pd.service.etcd.EtcdError;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.LeaseKeepAliveRequest;
import kvproto.etcdserverpb.LeaseKeepAliveResponse;

/// Handles one `LeaseKeepAlive` stream.
final class LeaseKeepAliveStream
    implements StreamObserver<LeaseKeepAliveRequest>, EtcdCallback<LeaseKeepAliveResponse> {
  private final LeaderGuard guard;
  private final FlowControlledStream<LeaseKeepAliveResponse> stream;

  LeaseKeepAliveStream(LeaderGuard guard, StreamObserver<LeaseKeepAliveResponse> out) {
    this.guard = guard;
    this.stream = new FlowControlledStream<>(out);
    ((ServerCallStreamObserver<LeaseKeepAliveResponse>) out).setOnCancelHandler(stream::onCancel);
  }

  @Override
  public void onNext(LeaseKeepAliveRequest request) {
    var store = guard.store();
    if (store == null) {
      sendError(EtcdError.NO_LEADER);
    } else if (stream.beginRequest()) {
      store.keepAlive(request, this);
    }
  }

  @Override
  public void onResponse(LeaseKeepAliveResponse message) {
    stream.send(message);
    stream.finishRequest();
  }

  @Override
  public void sendError(EtcdError error) {
    stream.fail(error);
  }

  @Override
  public void onError(Throwable thrown) {
    stream.onCancel();
  }

  @Override
  public void onCompleted() {
    stream.onHalfClose();
  }
}

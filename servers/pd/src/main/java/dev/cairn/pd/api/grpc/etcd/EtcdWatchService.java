package dev.cairn.pd.api.grpc.etcd;

import dev.cairn.pd.service.etcd.EtcdError;
import dev.cairn.pd.service.etcd.WatchSink;
import dev.cairn.pd.service.etcd.WatchStream;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.WatchGrpc;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.etcdserverpb.WatchResponse;

/// The `etcdserverpb.Watch` service. Thread-safe.
final class EtcdWatchService extends WatchGrpc.WatchImplBase {
  private final LeaderGuard guard;

  EtcdWatchService(LeaderGuard guard) {
    this.guard = guard;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
    var responses = new FlowControlledStream<>(out);
    var store = guard.store();
    if (store == null) {
      responses.fail(EtcdError.NO_LEADER);
      return new DiscardingObserver<>();
    }
    var stream = store.watch(new GrpcWatchSink(responses));
    var call = (ServerCallStreamObserver<WatchResponse>) out;
    call.setOnReadyHandler(stream::resume);
    call.setOnCancelHandler(() -> {
      responses.onCancel();
      stream.close();
    });
    return new RequestObserver(responses, stream);
  }

  private record GrpcWatchSink(FlowControlledStream<WatchResponse> responses) implements WatchSink {
    @Override
    public boolean isReady() {
      return responses.isReady();
    }

    @Override
    public void send(WatchResponse response) {
      responses.send(response);
    }

    @Override
    public void end(EtcdError error) {
      responses.fail(error);
    }
  }

  private record RequestObserver(FlowControlledStream<WatchResponse> responses, WatchStream stream)
      implements StreamObserver<WatchRequest> {
    @Override
    public void onNext(WatchRequest request) {
      if (responses.beginRequest()) {
        stream.request(request, responses::finishRequest);
      }
    }

    @Override
    public void onError(Throwable thrown) {
      responses.onCancel();
      stream.close();
    }

    /// A half-closed client still receives events.
    @Override
    public void onCompleted() {}
  }

  /// Discards requests that arrive on a rejected stream.
  private static final class DiscardingObserver<T> implements StreamObserver<T> {
    @Override
    public void onNext(T message) {}

    @Override
    public void onError(Throwable thrown) {}

    @Override
    public void onCompleted() {}
  }
}

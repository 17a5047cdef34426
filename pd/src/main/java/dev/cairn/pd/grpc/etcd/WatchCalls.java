package dev.cairn.pd.grpc.etcd;

import dev.cairn.pd.revisions.Refusal;
import dev.cairn.pd.revisions.WatchStream;
import dev.cairn.pd.revisions.Watching;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.WatchGrpc;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.etcdserverpb.WatchResponse;

/// The `etcdserverpb.Watch` service. Thread-safe.
final class WatchCalls extends WatchGrpc.WatchImplBase {
  private final Lead lead;

  WatchCalls(Lead lead) {
    this.lead = lead;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> out) {
    var turns = new Turns<>(out);
    var revisions = lead.revisions();
    if (revisions == null) {
      turns.refuse(Refusal.NO_LEADER);
      return new Deaf<>();
    }
    var stream = revisions.watch(new Client(turns));
    var call = (ServerCallStreamObserver<WatchResponse>) out;
    call.setOnReadyHandler(stream::resume);
    call.setOnCancelHandler(() -> {
      turns.abandon();
      stream.close();
    });
    return new Requests(turns, stream);
  }

  private record Client(Turns<WatchResponse> turns) implements Watching {
    @Override
    public boolean isReady() {
      return turns.isReady();
    }

    @Override
    public void send(WatchResponse response) {
      turns.send(response);
    }

    @Override
    public void end(Refusal why) {
      turns.refuse(why);
    }
  }

  private record Requests(Turns<WatchResponse> turns, WatchStream stream)
      implements StreamObserver<WatchRequest> {
    @Override
    public void onNext(WatchRequest request) {
      if (turns.asked()) {
        stream.request(request, turns::answered);
      }
    }

    @Override
    public void onError(Throwable thrown) {
      turns.abandon();
      stream.close();
    }

    /// A half-closed client still receives events.
    @Override
    public void onCompleted() {}
  }

  /// Discards requests that arrive on a rejected stream.
  private static final class Deaf<T> implements StreamObserver<T> {
    @Override
    public void onNext(T message) {}

    @Override
    public void onError(Throwable thrown) {}

    @Override
    public void onCompleted() {}
  }
}

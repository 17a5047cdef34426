package dev.cairn.pd.grpc.etcd;

import dev.cairn.pd.revisions.Refusal;
import dev.cairn.pd.revisions.Reply;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.LeaseKeepAliveRequest;
import kvproto.etcdserverpb.LeaseKeepAliveResponse;

/// Handles one `LeaseKeepAlive` stream.
final class KeepAliveCall
    implements StreamObserver<LeaseKeepAliveRequest>, Reply<LeaseKeepAliveResponse> {
  private final Lead lead;
  private final Turns<LeaseKeepAliveResponse> turns;

  KeepAliveCall(Lead lead, StreamObserver<LeaseKeepAliveResponse> out) {
    this.lead = lead;
    this.turns = new Turns<>(out);
    ((ServerCallStreamObserver<LeaseKeepAliveResponse>) out).setOnCancelHandler(turns::abandon);
  }

  @Override
  public void onNext(LeaseKeepAliveRequest request) {
    var revisions = lead.revisions();
    if (revisions == null) {
      refuse(Refusal.NO_LEADER);
    } else if (turns.asked()) {
      revisions.keepAlive(request, this);
    }
  }

  @Override
  public void answer(LeaseKeepAliveResponse message) {
    turns.send(message);
    turns.answered();
  }

  @Override
  public void refuse(Refusal why) {
    turns.refuse(why);
  }

  @Override
  public void onError(Throwable thrown) {
    turns.abandon();
  }

  @Override
  public void onCompleted() {
    turns.noMore();
  }
}

package dev.cairn.pd.api.grpc;

import dev.cairn.multiraft.transport.grpc.RaftReceiver;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchRaftMessage;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;

/// Receives Raft messages and snapshots from other PD members, on the same RPCs that stores use.
/// Until [#open], streams fail with UNAVAILABLE.
final class PeerRaftService extends TikvGrpc.TikvImplBase {
  private volatile @Nullable RaftReceiver receiver;

  void open(RaftReceiver opened) {
    receiver = opened;
  }

  @Override
  public StreamObserver<RaftMessage> raft(StreamObserver<Done> done) {
    var current = receiver;
    return current == null ? reject(done) : current.raft(done);
  }

  @Override
  public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> done) {
    var current = receiver;
    return current == null ? reject(done) : current.batchRaft(done);
  }

  @Override
  public StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> done) {
    var current = receiver;
    return current == null ? reject(done) : current.snapshot(done);
  }

  private static <T> StreamObserver<T> reject(StreamObserver<Done> done) {
    done.onError(
        Status.UNAVAILABLE.withDescription("this PD member is starting").asRuntimeException());
    return new StreamObserver<>() {
      @Override
      public void onNext(T message) {}

      @Override
      public void onError(Throwable thrown) {}

      @Override
      public void onCompleted() {}
    };
  }
}

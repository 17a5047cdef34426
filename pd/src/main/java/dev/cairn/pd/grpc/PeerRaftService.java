package dev.cairn.pd.grpc;

import dev.cairn.multiraft.transport.grpc.RaftReceiver;
import io.grpc.stub.StreamObserver;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchRaftMessage;
import kvproto.tikvpb.TikvGrpc;

/// Receives Raft messages and snapshots from other PD members, on the same RPCs that stores use.
final class PeerRaftService extends TikvGrpc.TikvImplBase {
  private final RaftReceiver receiver;

  PeerRaftService(RaftReceiver receiver) {
    this.receiver = receiver;
  }

  @Override
  public StreamObserver<RaftMessage> raft(StreamObserver<Done> done) {
    return receiver.raft(done);
  }

  @Override
  public StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> done) {
    return receiver.batchRaft(done);
  }

  @Override
  public StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> done) {
    return receiver.snapshot(done);
  }
}

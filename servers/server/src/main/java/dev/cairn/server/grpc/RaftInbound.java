package dev.cairn.server.grpc;

import io.grpc.stub.StreamObserver;
import kvproto.raft_serverpb.Done;
import kvproto.raft_serverpb.RaftMessage;
import kvproto.raft_serverpb.SnapshotChunk;
import kvproto.tikvpb.BatchRaftMessage;

/// Receives the streams from other stores. Each call opens one stream on its event loop. The
/// returned observer is called there too and must not block.
public interface RaftInbound {
  /// Opens a stream of single Raft messages.
  StreamObserver<RaftMessage> raft(StreamObserver<Done> done);

  /// Opens a stream of Raft message batches.
  StreamObserver<BatchRaftMessage> batchRaft(StreamObserver<Done> done);

  /// Opens a stream with the chunks of one snapshot.
  StreamObserver<SnapshotChunk> snapshot(StreamObserver<Done> done);
}

/// The gRPC transport: one `tikvpb.Tikv/BatchRaft` stream to each other store and one
/// `Tikv/Snapshot` call per snapshot. [dev.cairn.multiraft.transport.grpc.GrpcTransport] sends and
/// [dev.cairn.multiraft.transport.grpc.RaftReceiver] receives. eraftpb types do not leave this
/// package.
@NullMarked
package dev.cairn.multiraft.transport.grpc;

import org.jspecify.annotations.NullMarked;

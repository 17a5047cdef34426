package dev.cairn.testkit.architecture.broken.libraries.multiraft.transport.grpc;

import io.grpc.Status;
import kvproto.metapb.Peer;

/// Uses protobuf and gRPC in an allowed package.
record GrpcAdapter(Peer peer, Status status) {}

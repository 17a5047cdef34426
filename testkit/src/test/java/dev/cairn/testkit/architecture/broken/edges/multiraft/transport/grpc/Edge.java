package dev.cairn.testkit.architecture.broken.edges.multiraft.transport.grpc;

import io.grpc.Status;
import kvproto.metapb.Peer;

/// May know them: it lies at the edge.
record Edge(Peer peer, Status status) {}

package dev.cairn.testkit.architecture.broken.libraries.multiraft.group;

import io.grpc.Status;
import kvproto.metapb.Peer;
import org.rocksdb.Options;

/// Uses protobuf, gRPC and RocksDB outside the allowed packages.
record UsesLibraries(Peer peer, Status status, Options options) {}

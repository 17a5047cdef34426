package dev.cairn.server.extension;

import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.tls.Tls;
import dev.cairn.server.grpc.GrpcServer;
import dev.cairn.store.Store;

/// The parts of a store that exist once it has started.
///
/// @param tls the store's certificate, for calls to other servers
public record RunningStore(Store store, PdClient pd, GrpcServer port, Tls tls) {}

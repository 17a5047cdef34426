package dev.cairn.server.extension;

import dev.cairn.net.placement.PdClient;
import dev.cairn.server.grpc.GrpcServer;
import dev.cairn.store.Store;

/// The parts of a store that exist once it has started.
public record RunningStore(Store store, PdClient pd, GrpcServer port) {}

/// The gRPC services that every store has. They run on the event loop that received the bytes and
/// never block it.
///
/// Start with [dev.cairn.server.grpc.GrpcServer] (the server) and
/// [dev.cairn.server.grpc.TikvService] (the methods). [dev.cairn.server.grpc.RpcEndpoint] checks
/// the cluster id of a request, calls its handler and measures it. The request's semantics are in
/// the handler.
@NullMarked
package dev.cairn.server.grpc;

import org.jspecify.annotations.NullMarked;

/// The gRPC services of a store. They run on the event loop that received the bytes and never block
/// it.
///
/// Start with [dev.cairn.server.grpc.GrpcServer] (the server) and
/// [dev.cairn.server.grpc.TikvService] (the methods). A service decodes a request, checks the
/// cluster id, calls a handler and encodes the response. The request's semantics are in the
/// handler.
@NullMarked
package dev.cairn.server.grpc;

import org.jspecify.annotations.NullMarked;

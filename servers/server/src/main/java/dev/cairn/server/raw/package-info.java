/// Handlers of raw requests (API V1 with or without TTL, and API V2), one class per request. A
/// handler decodes the request, validates what it can without the Region, calls
/// [dev.cairn.engine.replicated.ReplicatedKv] and encodes the response.
///
/// Handlers do not know the transport, which is in `server.grpc`. To add a request, implement
/// [dev.cairn.server.handler.RequestHandler] and list it in [dev.cairn.server.raw.RawRpcs]. Only
/// [dev.cairn.server.raw.RawRules] knows how the API version affects keys and values.
///
/// For compatibility, checks run in this order: API version, key size, column family, TTL, load,
/// the Region's own checks in `ReplicatedKv`, and keys against the Region's range. A response
/// carries a Region error, an error message, or neither.
@NullMarked
package dev.cairn.server.raw;

import org.jspecify.annotations.NullMarked;

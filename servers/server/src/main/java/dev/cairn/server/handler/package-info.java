/// What all request handlers share: their interface ([dev.cairn.server.handler.RequestHandler]),
/// their row in the RPC table ([dev.cairn.server.handler.Rpc]), Region addressing
/// ([dev.cairn.server.handler.RegionRequests]) and read scheduling
/// ([dev.cairn.server.handler.ReadExecutor]).
@NullMarked
package dev.cairn.server.handler;

import org.jspecify.annotations.NullMarked;

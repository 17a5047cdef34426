/// What all request handlers share: their interface ([dev.cairn.server.operation.RequestHandler]),
/// Region addressing ([dev.cairn.server.operation.RegionRequests]) and read scheduling
/// ([dev.cairn.server.operation.ReadExecutor]).
@NullMarked
package dev.cairn.server.operation;

import org.jspecify.annotations.NullMarked;

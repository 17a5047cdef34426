/// What all request handlers share: their interface ([dev.cairn.server.operation.Operation]),
/// Region addressing ([dev.cairn.server.operation.Checks]) and read scheduling
/// ([dev.cairn.server.operation.Reading]).
@NullMarked
package dev.cairn.server.operation;

import org.jspecify.annotations.NullMarked;

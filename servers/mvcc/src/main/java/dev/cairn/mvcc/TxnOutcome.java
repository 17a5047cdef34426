package dev.cairn.mvcc;

import dev.cairn.engine.replicated.RegionError;

/// The outcome of a transactional request.
///
/// @param <R> the response type
public sealed interface TxnOutcome<R> {
  /// The request ran; the response may hold a key error.
  record Completed<R>(R response) implements TxnOutcome<R> {}

  /// The request failed with a Region error, which says whether it may still have been applied.
  record Refused<R>(RegionError error) implements TxnOutcome<R> {}
}

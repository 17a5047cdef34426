package dev.cairn.pd.api.grpc;

import java.util.concurrent.CompletableFuture;

/// Asks a store how far its peer of a Region has come in the Raft log. Thread-safe.
@FunctionalInterface
public interface PeerLogReader {
  /// A peer's position in the log.
  record Position(long lastIndex, long commitIndex, long appliedIndex) {}

  /// Does not block. Fails within seconds, with a message for the user, if there is no answer.
  ///
  /// @param address as the store reported it; may be malformed
  CompletableFuture<Position> read(String address, long region);
}

package dev.cairn.store.message;

/// Leader transfers that the store itself starts.
public sealed interface TransferMessage extends PeerMessage {
  /// The store is shutting down: transfer to any other voter.
  record BeforeShutdown() implements TransferMessage {}

  /// The store's disk is degraded: transfer to a healthier store.
  record EvictLeader() implements TransferMessage {}

  /// The store is cut off from PD: transfer to a store that is not.
  record PdLost() implements TransferMessage {}
}

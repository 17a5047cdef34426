package dev.cairn.store.lifecycle;

/// A wait of a peer's apply worker for another peer, as in a merge. A stopped peer cancels it
/// rather than waiting for apply to finish.
public interface ApplyBarrier {
  boolean isWaiting();

  /// Stops waiting, so that the peer's applied state is final.
  void cancel();
}

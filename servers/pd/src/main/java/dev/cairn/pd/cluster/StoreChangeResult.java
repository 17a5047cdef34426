package dev.cairn.pd.cluster;

/// The result of a request to change a store.
public sealed interface StoreChangeResult {
  /// The change was applied or was already in effect.
  ///
  /// @param store the resulting metadata
  record Done(StoreMeta store) implements StoreChangeResult {}

  /// The store was never registered.
  record Unknown(long id) implements StoreChangeResult {
    /// A description for the user.
    public String message() {
      return "store " + Long.toUnsignedString(id) + " not found";
    }
  }

  /// The store has been permanently removed from the cluster.
  record Removed(long id) implements StoreChangeResult {
    /// A description for the user.
    public String message() {
      return "store " + id + " has been removed: it is a tombstone, and its id is never used again";
    }
  }

  /// The change is not allowed in the current state.
  ///
  /// @param message the reason and what to do about it
  record Refused(String message) implements StoreChangeResult {}
}

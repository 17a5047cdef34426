package dev.cairn.multiraft.transport;

import java.util.function.Consumer;

/// Resolves store ids to addresses. Thread-safe; never blocks.
public interface AddressBook {
  /// Resolves a store's address; `found` is called once, on any thread.
  void find(long store, Consumer<StoreAddress> found);

  /// The result of a lookup.
  sealed interface StoreAddress {
    /// The store is at `address` (host:port).
    record At(String address) implements StoreAddress {}

    /// The store is a tombstone; its id is never used again.
    record Removed() implements StoreAddress {}

    /// PD has no store with this id. It may be a store that starts late and has yet to register.
    record Unregistered(long store) implements StoreAddress {}

    /// The lookup failed; a retry may succeed.
    record Unknown(String reason) implements StoreAddress {}
  }
}

package dev.cairn.pd.cluster;

import java.util.List;

/// The result of a `PutStore` request, which registers a store or updates its metadata.
public sealed interface PutStoreResult {
  /// The store was registered or updated.
  ///
  /// @param replaced the old stores at the same address, which are now tombstones
  record Accepted(List<Long> replaced) implements PutStoreResult {}

  /// Another live store has the address.
  ///
  /// @param store the rejected store
  /// @param owner the store that has the address
  /// @param freeInMillis time until the owner counts as disconnected if it sends no heartbeat
  record AddressTaken(StoreMeta store, long owner, long freeInMillis) implements PutStoreResult {
    /// The error message.
    public String message() {
      return "duplicated store address: store %d at %s, already registered by store %d, which sent a heartbeat recently (if that store is permanently gone, its address is free in %d s)"
          .formatted(store.id(), store.address(), owner, (freeInMillis + 999) / 1000);
    }
  }

  /// A store with the same id is running at another address, so one of them uses a copied data
  /// directory.
  ///
  /// @param store the rejected store
  /// @param address the running store's address
  /// @param freeInMillis time until the running store counts as stopped if it sends no heartbeat
  record DuplicateStoreId(StoreMeta store, String address, long freeInMillis)
      implements PutStoreResult {
    /// The error message.
    public String message() {
      return "store %d is already running at %s: the process at %s has a copy of its data directory, which must not be used (if the store has moved, it is accepted in %d s)"
          .formatted(store.id(), address, store.address(), (freeInMillis + 999) / 1000);
    }
  }

  /// A disconnected store has the address, and a Region would lose its quorum without that store.
  ///
  /// @param store the rejected store
  /// @param owner the store that has the address
  record OwnerNeededForQuorum(StoreMeta store, long owner, long region) implements PutStoreResult {
    /// The error message.
    public String message() {
      return "duplicated store address: store %d at %s, already registered by store %d, without which region %d has no quorum; start that store with its own data directory (or, if its data is permanently lost, delete it by force)"
          .formatted(store.id(), store.address(), owner, region);
    }
  }

  /// A disconnected store has the address and may still lead a Region, so it may be alive and only
  /// partitioned from PD.
  ///
  /// @param store the rejected store
  /// @param owner the store that has the address
  /// @param region a Region with no other known leader
  record OwnerMayBeLeader(StoreMeta store, long owner, long region) implements PutStoreResult {
    /// The error message.
    public String message() {
      return "duplicated store address: store %d at %s, already registered by store %d, which may still lead region %d; check the advertised address (if that store is permanently gone, its address is free once the region elects another leader)"
          .formatted(store.id(), store.address(), owner, region);
    }
  }

  /// The store's raw format differs from the cluster's.
  ///
  /// @param message names the settings and their values
  record FormatMismatch(String message) implements PutStoreResult {}

  /// The store is new, and the stores with replicas have not told PD the cluster's raw format yet.
  record FormatUnknown(long id) implements PutStoreResult {
    /// The error message.
    public String message() {
      return "store %d cannot join until PD knows the cluster's storage.api-version and storage.enable-ttl; start the stores that hold its data"
          .formatted(id);
    }
  }

  /// The store has been removed and cannot rejoin under this id.
  record IsTombstone(long id) implements PutStoreResult {}

  /// The request is invalid.
  record Invalid(String reason) implements PutStoreResult {}
}

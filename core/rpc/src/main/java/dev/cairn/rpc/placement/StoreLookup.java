package dev.cairn.rpc.placement;

import io.grpc.Metadata;
import kvproto.metapb.Store;

/// The result of looking up a store id in PD.
public sealed interface StoreLookup {
  /// The store is registered, though it may be down.
  record Found(Store store) implements StoreLookup {}

  /// The store was removed permanently: forget its address and drop pending messages to it.
  record Tombstone(long store) implements StoreLookup {
    /// Marks PD's "not found" error for a store whose tombstone was purged.
    public static final Metadata.Key<String> TRAILER =
        Metadata.Key.of("cairn-store-purged", Metadata.ASCII_STRING_MARSHALLER);
  }

  /// PD does not know the id, or not yet: retry later.
  record NotFound(long store) implements StoreLookup {}
}

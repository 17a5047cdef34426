package dev.cairn.net.placement;

import kvproto.metapb.Store;

/// The result of looking up a store id in PD.
public sealed interface StoreLookup {
  /// The store is registered, though it may be down.
  record Found(Store store) implements StoreLookup {}

  /// The store was removed permanently: forget its address and drop pending messages to it.
  record Tombstone(long store) implements StoreLookup {}

  /// PD does not know the id, or not yet: retry later.
  record NotFound(long store) implements StoreLookup {}
}

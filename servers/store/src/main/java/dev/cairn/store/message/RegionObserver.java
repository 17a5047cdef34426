package dev.cairn.store.message;

import dev.cairn.engine.replicated.Region;

/// Is told of the role and Region changes of a store's peers, like TiKV's `RoleObserver` and
/// `RegionChangeObserver`.
///
/// Events arrive in the order in which the store published the changes, and none is left out. An
/// event is queued before the peer accepts a write in its new state. So a task that is queued after
/// that write runs after the event.
///
/// The peer may have changed again when an event arrives. Only a read confirms leadership.
///
/// Thread: the loop that the observer was added with.
public interface RegionObserver {
  /// If one change causes several events, they come in this order.
  enum Event {
    /// The peer has stepped down, has a new term, or is being destroyed.
    LEADER_LOST,
    /// The peer has its first data, or the Region's metadata has changed, or its earlier views have
    /// become invalid. Splits, merges, snapshots, conf changes and flashbacks cause it.
    REGION_CHANGED,
    /// The peer leads in a new term. It may not have applied the entries of earlier terms yet.
    LEADER_GAINED,
    /// The peer was removed, merged into another, or replaced by a snapshot of another Region.
    PEER_DESTROYED
  }

  /// @param region as of the change
  void onEvent(Event event, Region region);
}

package dev.cairn.pd.cluster;

import dev.cairn.pd.cluster.StoreMeta.State;

/// The state machine for stores. Every transition goes through it, and any that the table does not
/// list is refused.
///
/// | | Preparing | Serving | Removing | Removing, destroyed | Removed |
/// |---|---|---|---|---|---|
/// | SETTLED | Serving | – | – | – | – |
/// | DELETED | Removing | Removing | – | refused | refused |
/// | DESTROYED | Removing, destroyed | Removing, destroyed | Removing, destroyed | – | refused |
/// | KEPT | – | – | Serving | refused | refused |
/// | EMPTIED | refused | refused | Removed | Removed | – |
/// | REPLACED, LOST | Removed, destroyed | Removed, destroyed | Removed, destroyed | Removed | – |
///
/// "–" means no change. A new store starts as Preparing, or as Serving in a small cluster. Removed
/// is final; [Stores#purge] then deletes everything but the id.
final class StoreLife {
  private StoreLife() {}

  /// The result of applying `event` to `store`. It holds the same object if nothing changes.
  static StoreChange after(StoreMeta store, StoreEvent event) {
    return switch (event) {
      case SETTLED ->
          store.state() == State.PREPARING ? becomes(store, State.UP, false) : stays(store);
      case DELETED -> deleted(store);
      case DESTROYED ->
          switch (store.state()) {
            case PREPARING, UP -> becomes(store, State.OFFLINE, true);
            case OFFLINE ->
                store.physicallyDestroyed() ? stays(store) : becomes(store, State.OFFLINE, true);
            case TOMBSTONE -> new StoreChange.Removed(store.id());
          };
      case KEPT -> kept(store);
      case EMPTIED ->
          switch (store.state()) {
            case PREPARING, UP ->
                new StoreChange.Refused("store " + store.id() + " has not been deleted");
            case OFFLINE -> becomes(store, State.TOMBSTONE, store.physicallyDestroyed());
            case TOMBSTONE -> stays(store);
          };
      case REPLACED, LOST ->
          store.state() == State.TOMBSTONE ? stays(store) : becomes(store, State.TOMBSTONE, true);
    };
  }

  private static StoreChange deleted(StoreMeta store) {
    return switch (store.state()) {
      case PREPARING, UP -> becomes(store, State.OFFLINE, false);
      case OFFLINE -> store.physicallyDestroyed() ? destroyed(store) : stays(store);
      case TOMBSTONE -> new StoreChange.Removed(store.id());
    };
  }

  private static StoreChange kept(StoreMeta store) {
    return switch (store.state()) {
      case PREPARING, UP -> stays(store);
      case OFFLINE ->
          store.physicallyDestroyed() ? destroyed(store) : becomes(store, State.UP, false);
      case TOMBSTONE -> new StoreChange.Removed(store.id());
    };
  }

  private static StoreChange destroyed(StoreMeta store) {
    return new StoreChange.Refused(
        "store "
            + store.id()
            + " has been physically destroyed: it was deleted by force and its data is treated as lost;"
            + " start a new store with an empty data directory instead");
  }

  private static StoreChange stays(StoreMeta store) {
    return new StoreChange.Done(store);
  }

  private static StoreChange becomes(StoreMeta store, State state, boolean destroyed) {
    return new StoreChange.Done(store.withState(state, destroyed));
  }
}

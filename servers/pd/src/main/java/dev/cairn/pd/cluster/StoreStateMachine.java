package dev.cairn.pd.cluster;

import dev.cairn.pd.cluster.StoreMeta.State;

/// The state machine for stores. Every transition goes through it, and any that the table does not
/// list is refused.
///
/// | | Preparing | Serving | Removing | Removing, destroyed | Removed |
/// |---|---|---|---|---|---|
/// | PREPARED | Serving | – | – | – | – |
/// | DELETED | Removing | Removing | – | refused | refused |
/// | DESTROYED | Removing, destroyed | Removing, destroyed | Removing, destroyed | – | refused |
/// | DELETE_CANCELLED | – | – | Serving | refused | refused |
/// | DRAINED | refused | refused | Removed | Removed | – |
/// | REPLACED, LOST | Removed, destroyed | Removed, destroyed | Removed, destroyed | Removed | – |
///
/// "–" means no change. A new store starts as Preparing, or as Serving in a small cluster. Removed
/// is final; [StoresInfo#purge] then deletes everything but the id.
final class StoreStateMachine {
  private StoreStateMachine() {}

  /// The result of applying `event` to `store`. It holds the same object if nothing changes.
  static StoreChangeResult transition(StoreMeta store, StoreEvent event) {
    return switch (event) {
      case PREPARED ->
          store.state() == State.PREPARING ? changeTo(store, State.UP, false) : unchanged(store);
      case DELETED -> onDelete(store);
      case DESTROYED ->
          switch (store.state()) {
            case PREPARING, UP -> changeTo(store, State.OFFLINE, true);
            case OFFLINE ->
                store.physicallyDestroyed()
                    ? unchanged(store)
                    : changeTo(store, State.OFFLINE, true);
            case TOMBSTONE -> new StoreChangeResult.Removed(store.id());
          };
      case DELETE_CANCELLED -> onCancelDelete(store);
      case DRAINED ->
          switch (store.state()) {
            case PREPARING, UP ->
                new StoreChangeResult.Refused("store " + store.id() + " has not been deleted");
            case OFFLINE -> changeTo(store, State.TOMBSTONE, store.physicallyDestroyed());
            case TOMBSTONE -> unchanged(store);
          };
      case REPLACED, LOST ->
          store.state() == State.TOMBSTONE
              ? unchanged(store)
              : changeTo(store, State.TOMBSTONE, true);
    };
  }

  private static StoreChangeResult onDelete(StoreMeta store) {
    return switch (store.state()) {
      case PREPARING, UP -> changeTo(store, State.OFFLINE, false);
      case OFFLINE -> store.physicallyDestroyed() ? refuseDestroyed(store) : unchanged(store);
      case TOMBSTONE -> new StoreChangeResult.Removed(store.id());
    };
  }

  private static StoreChangeResult onCancelDelete(StoreMeta store) {
    return switch (store.state()) {
      case PREPARING, UP -> unchanged(store);
      case OFFLINE ->
          store.physicallyDestroyed() ? refuseDestroyed(store) : changeTo(store, State.UP, false);
      case TOMBSTONE -> new StoreChangeResult.Removed(store.id());
    };
  }

  private static StoreChangeResult refuseDestroyed(StoreMeta store) {
    return new StoreChangeResult.Refused(
        "store "
            + store.id()
            + " has been physically destroyed: it was deleted by force and its data is treated as lost;"
            + " start a new store with an empty data directory instead");
  }

  private static StoreChangeResult unchanged(StoreMeta store) {
    return new StoreChangeResult.Done(store);
  }

  private static StoreChangeResult changeTo(StoreMeta store, State state, boolean destroyed) {
    return new StoreChangeResult.Done(store.withState(state, destroyed));
  }
}

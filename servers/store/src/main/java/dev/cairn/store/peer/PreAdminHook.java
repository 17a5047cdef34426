package dev.cairn.store.peer;

/// Persists state that exists only in the leader's memory, such as pessimistic locks, before a
/// split, a merge or a planned leader transfer. Thread-safe; does not block.
public interface PreAdminHook {
  /// For a store without such state.
  PreAdminHook NONE = (_, change) -> change.run();

  /// Runs `change`, on any thread, once the state is persisted or that has failed. This store need
  /// not be the Region's leader.
  void prepare(long region, Runnable change);
}

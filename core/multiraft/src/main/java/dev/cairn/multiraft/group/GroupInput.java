package dev.cairn.multiraft.group;

/// A message in a group's mailbox.
///
/// @param <C> the state machine's commands
/// @param <R> its apply results
public sealed interface GroupInput<C, R> {
  /// An input for the Raft node.
  record Event<C, R>(GroupEvent event) implements GroupInput<C, R> {}

  /// An input for [RaftStateMachine#onCommand].
  record Command<C, R>(C command) implements GroupInput<C, R> {}

  /// An input for [RaftStateMachine#onApplyResult].
  record Result<C, R>(R result) implements GroupInput<C, R> {}
}

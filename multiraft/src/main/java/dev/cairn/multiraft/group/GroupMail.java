package dev.cairn.multiraft.group;

/// A message in a group's mailbox.
///
/// @param <C> the state machine's commands
/// @param <R> its apply results
public sealed interface GroupMail<C, R> {
  /// An input for the Raft node.
  record Event<C, R>(GroupEvent event) implements GroupMail<C, R> {}

  /// An input for [GroupLogic#command].
  record Command<C, R>(C command) implements GroupMail<C, R> {}

  /// An input for [GroupLogic#applied].
  record Result<C, R>(R result) implements GroupMail<C, R> {}
}

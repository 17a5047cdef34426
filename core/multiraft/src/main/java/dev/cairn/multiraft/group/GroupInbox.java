package dev.cairn.multiraft.group;

import dev.cairn.multiraft.poll.Mailbox;

/// Sends typed messages to one group's [RaftStateMachine]. They are never dropped, and never reach
/// a later peer of the same group. Thread-safe.
///
/// @param <C> the state machine's commands
/// @param <R> its apply results

public final class GroupInbox<C, R> {
  private final Mailbox<GroupInput<C, R>> mailbox;
  private final ApplyProgress progress;

  GroupInbox(Mailbox<GroupInput<C, R>> mailbox, ApplyProgress progress) {
    this.mailbox = mailbox;
    this.progress = progress;
  }

  /// Passes `command` to [RaftStateMachine#onCommand].
  public void send(C command) {
    mailbox.post(new GroupInput.Command<>(command));
  }

  /// Advances the applied index and passes `result` to [RaftStateMachine#onApplyResult].
  public void reportApplied(long index, R result) {
    progress.advance(index);
    mailbox.post(new GroupInput.Result<>(result));
  }
}

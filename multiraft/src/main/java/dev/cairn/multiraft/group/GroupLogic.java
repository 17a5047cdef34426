package dev.cairn.multiraft.group;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.GroupStamp;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.Transition;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.SnapshotMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The callbacks through which a Raft group drives its replicated state machine. They run on the
/// group's poller and must not block.
///
/// @param <C> the commands that it receives
/// @param <R> the results that its apply tasks report
public interface GroupLogic<C, R> {
  /// Creates the state machine of a group that is being opened.
  interface Factory<C, R> {
    GroupLogic<C, R> create(Group group, GroupInbox<C, R> inbox);
  }

  /// Handles a command from the mailbox. Proposals are best batched until [#endTurn].
  void command(C command);

  /// Called after the last command of a turn, to propose what was batched.
  void endTurn();

  /// Whether nothing in progress needs ticks, so that the group may hibernate.
  boolean isIdle();

  /// Whether this command wakes the group from hibernation and restarts its idle time.
  boolean disturbs(C command);

  /// The group has woken up from hibernation, so its tick counts and timers are stale.
  void woke();

  void tick();

  /// Whether to process a message. A stale peer's message is dropped; if it is a request, the
  /// sender may be notified of its removal.
  boolean admits(GroupMessage message);

  /// Whether a received snapshot can be installed. Called before the Raft node sees it.
  boolean acceptsSnapshot(ReceivedSnapshot snapshot);

  /// The node's role, term or leader has changed.
  void transition(Transition transition);

  /// Returns the task that applies these committed entries, in order, on the group's apply worker.
  ApplyTask committed(List<Entry> entries);

  /// The apply worker reported `result` through [GroupInbox#reportApplied].
  void applied(R result);

  /// The applied index has advanced since the last call.
  void appliedAdvanced(long index);

  /// A quorum has acknowledged messages sent at `sentAtNanos` (monotonic) or later.
  void quorumHeard(long sentAtNanos);

  /// The read index request `id` may be served once `index` is applied.
  void readReady(long id, long index);

  /// The read index request `id` was dropped and may be retried.
  void readDropped(long id);

  /// What the leader's store must check for locks before it answers read `id`, or null.
  default @Nullable ReadIntent intent(long id) {
    return null;
  }

  /// That peer needs a snapshot: build and send one, then report with [GroupEvent.SnapshotSent].
  void snapshotWanted(long peer);

  /// Returns a task that durably installs a snapshot that Raft has accepted, and then calls
  /// [Group#reportInstalled]. The group is paused until then.
  ApplyTask install(SnapshotMeta meta, ReceivedSnapshot snapshot);

  /// The snapshot is installed, and the log is reset to it.
  void installed(SnapshotMeta meta);

  /// Deletes the files of a snapshot that Raft does not need.
  void discard(ReceivedSnapshot snapshot);

  List<PeerRef> others();

  /// The peer with that id, or null if it is unknown.
  @Nullable PeerRef peer(long id);

  /// The group's epoch, for outgoing messages.
  GroupStamp stamp();

  /// The group's key range at that epoch.
  KeyRange keys();
}

package dev.cairn.multiraft.group;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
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
public interface RaftStateMachine<C, R> {
  /// Creates the state machine of a group that is being opened. The group is incomplete until this
  /// returns, so it must not send to `inbox` or call anything of `group` that posts an event.
  interface Factory<C, R> {
    RaftStateMachine<C, R> create(Group group, GroupInbox<C, R> inbox);
  }

  /// Handles a command from the mailbox. Proposals are best batched until [#onTurnEnd].
  void onCommand(C command);

  /// Called after the last command of a turn, to propose what was batched.
  void onTurnEnd();

  /// Whether nothing in progress needs ticks, so that the group may hibernate.
  boolean isIdle();

  /// Whether this command wakes the group from hibernation and restarts its idle time.
  boolean preventsHibernation(C command);

  /// The group has woken up from hibernation, so its tick counts and timers are stale.
  void onWakeUp();

  void onTick();

  /// Whether to process a message. A stale peer's message is dropped; if it is a request, the
  /// sender may be notified of its removal.
  boolean admits(GroupMessage message);

  /// Whether a received snapshot can be installed. Called before the Raft node sees it.
  boolean acceptsSnapshot(ReceivedSnapshot snapshot);

  /// The node's role, term or leader has changed.
  void onRoleChanged(Transition transition);

  /// Returns the task that applies these committed entries, in order, on the group's apply worker.
  ApplyTask onCommitted(List<Entry> entries);

  /// Whether a follower may apply this entry some milliseconds late, together with later ones.
  /// [Group#watchApplied] and [Group#submitApply] end the wait.
  default boolean isDeferrable(Entry entry) {
    return false;
  }

  /// The apply worker reported `result` through [GroupInbox#reportApplied].
  void onApplyResult(R result);

  /// The applied index has advanced since the last call.
  void onAppliedIndexAdvanced(long index);

  /// A quorum has acknowledged messages sent at `sentAtNanos` (monotonic) or later, and has
  /// promised not to vote for [#leaseMillis] from then.
  void onQuorumResponse(long sentAtNanos);

  /// The lease that heartbeats announce, constant while the group is open. Voters wait for it, and
  /// may elect a new leader once it is over. With 0 they promise nothing.
  int leaseMillis();

  /// The read index request `id` may be served once `index` is applied.
  void onReadIndexReady(long id, long index);

  /// The read index request `id` was dropped and may be retried.
  void onReadIndexDropped(long id);

  /// What the leader's store must check for locks before it answers read `id`, or null.
  default @Nullable ReadIntent readIntent(long id) {
    return null;
  }

  /// That peer needs a snapshot: build and send one, then report with [GroupEvent.SnapshotSent].
  void onSnapshotRequested(long peer);

  /// Returns a task that durably installs a snapshot that Raft has accepted, and then calls
  /// [Group#reportInstalled]. The group is paused until then.
  ApplyTask installSnapshot(SnapshotMeta meta, ReceivedSnapshot snapshot);

  /// The snapshot is installed, and the log is reset to it.
  void onSnapshotInstalled(SnapshotMeta meta);

  /// Deletes the files of a snapshot that Raft does not need.
  void discardSnapshot(ReceivedSnapshot snapshot);

  List<PeerRef> otherPeers();

  /// The peer with that id, or null if it is unknown.
  @Nullable PeerRef peer(long id);

  /// The group's epoch, for outgoing messages.
  MessageEpoch stamp();

  /// The group's key range at that epoch.
  KeyRange keyRange();
}

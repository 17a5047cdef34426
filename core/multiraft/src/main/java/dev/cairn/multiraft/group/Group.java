package dev.cairn.multiraft.group;

import dev.cairn.base.error.Invariant;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.persist.PersistRequest;
import dev.cairn.multiraft.poll.Mailbox;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.raft.ElectionJitter;
import dev.cairn.raft.ProposeResult;
import dev.cairn.raft.RaftConfig;
import dev.cairn.raft.RaftNode;
import dev.cairn.raft.RaftPolicy;
import dev.cairn.raft.SnapshotStatus;
import dev.cairn.raft.Status;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.HardState;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.membership.MembershipChange;
import dev.cairn.raft.quorum.PeerSet;
import dev.cairn.raft.role.RoleKind;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One peer of one Raft group, as its [RaftStateMachine] uses it: proposals, reads, log maintenance
/// and apply progress. [GroupActor] feeds it messages, and [ReadyHandler] acts on the node's
/// output.
///
/// Thread: its poller, except where a method says otherwise.

public final class Group {
  private final long id;
  private final PeerRef self;
  private final GroupServices services;
  private final Consumer<GroupEvent> events;
  private final Runnable onPauseEnded;
  private final RaftNode node;
  private final GroupLog view;
  private final LogPersister persister;
  private final ApplyProgress progress;
  private final Hibernation hibernation;
  private @Nullable RaftStateMachine<?, ?> stateMachine;
  private @Nullable Mailbox<?> mailbox;
  private @Nullable ReadyHandler ready;
  private boolean halted;

  /// The state that a group is opened with.
  ///
  /// @param configuration the members as of `applied`
  /// @param applied the index up to which the state machine is durable
  public record Start(long group, PeerRef self, ConfState configuration, long applied) {}

  /// The log must reach at least `start.applied`.
  Group(
      Start start,
      RaftConfig config,
      ElectionJitter jitter,
      GroupServices services,
      Consumer<GroupEvent> events) {
    this.id = start.group();
    this.self = start.self();
    this.services = services;
    this.events = events;
    this.onPauseEnded = () -> events.accept(new GroupEvent.MayPropose());
    this.progress =
        new ApplyProgress(start.applied(), () -> events.accept(new GroupEvent.Applied()));
    var stored = services.log().hardState(id);
    var hardState =
        new HardState(stored.term(), stored.vote(), Math.max(stored.commit(), start.applied()));
    this.view = new GroupLog(services.log(), id, this::prefetch);
    this.persister = new LogPersister(id, view, services, events);
    this.node =
        RaftNode.create(
            config, self.id(), hardState, start.configuration(), start.applied(), view, jitter);
    this.hibernation = new Hibernation(this, node, services.hibernateTicks());
  }

  /// Completes construction, before the first message; the state machine is created from this
  /// group.
  ReadyHandler attach(RaftStateMachine<?, ?> owner, Mailbox<?> box) {
    this.stateMachine = owner;
    this.mailbox = box;
    this.ready = new ReadyHandler(this, owner, persister, services);
    return ready;
  }

  /// Any thread.
  public long id() {
    return id;
  }

  /// This peer. Any thread.
  public PeerRef self() {
    return self;
  }

  /// The full state of the Raft node; too costly for the request path.
  public Status status() {
    return node.status();
  }

  public boolean isLeader() {
    return node.role() == RoleKind.LEADER;
  }

  public long term() {
    return node.term();
  }

  /// The index of the last entry, durable or not.
  public long lastIndex() {
    return node.lastIndex();
  }

  /// The leader's peer id, or 0 if it is unknown.
  public long leader() {
    return node.leader();
  }

  /// Whether Raft permits lease reads. The state machine tracks the lease's expiry.
  public boolean leaseAllowed() {
    return node.leaseAllowed();
  }

  /// The applied index. Any thread.
  public long applied() {
    return progress.applied();
  }

  /// The highest commit index known here. Unlike [#applied], it covers every entry that is visible
  /// in the engine. Any thread.
  public long committed() {
    return progress.committed();
  }

  public ProposeResult propose(byte[] data) {
    return node.propose(data);
  }

  /// Whether this many waiting writes should be proposed now. They should not while several entries
  /// are in flight both to the local disk and to a quorum, or while the [ProposalPacer] pauses. The
  /// state machine then gets another turn when that is over.
  public boolean admitWrites(int count) {
    return !node.isAppending() && services.pacer().tryPass(count, onPauseEnded);
  }

  /// Proposes a conf change.
  public ProposeResult proposeConfChange(byte[] data, MembershipChange change) {
    progress.notifyOnNextApply();
    return node.proposeChange(data, change);
  }

  /// Tells Raft that a conf change was applied; returns the new configuration.
  public ConfState applyConfChange(MembershipChange change) {
    return node.applyChange(change);
  }

  /// Tells Raft that a conf change entry was applied without effect.
  public void rejectConfChange() {
    node.refuseChange();
  }

  /// Whether a quorum knows that the last conf change is committed, so that it may be acted on.
  public boolean isConfChangeConfirmed() {
    return node.isConfChangeCommitKnown();
  }

  /// Transfers leadership to `target` once its log has caught up.
  public void transferLeader(long target) {
    node.transferLeader(target);
  }

  /// See [RaftNode#forceTransferLeader].
  public void forceTransferLeader(long target) {
    node.forceTransferLeader(target);
  }

  /// See [RaftNode#hasPendingChange].
  public boolean hasPendingConfChange() {
    return node.hasPendingChange();
  }

  /// See [RaftNode#setPolicy].
  public void setPolicy(RaftPolicy policy) {
    node.setPolicy(policy);
  }

  /// Excludes the `failed` peers from quorums, for unsafe recovery; returns whether they are
  /// excluded now. [RaftNode#forceLeader] states the preconditions.
  public boolean enterForceLeader(long... failed) {
    return node.forceLeader(PeerSet.of(failed));
  }

  /// See [RaftNode#stepDownIfSilent].
  public void stepDownIfSilent(LongPredicate isPeerSilent) {
    node.stepDownIfSilent(isPeerSilent);
  }

  /// Starts an election now.
  public void campaign() {
    node.campaign();
  }

  /// Appends entries after `prevIndex` that are known to be committed although no leader said so.
  /// Returns false if the log does not reach `prevIndex`.
  public boolean appendCommitted(long prevIndex, long prevTerm, List<Entry> entries) {
    return node.appendCommitted(prevIndex, prevTerm, entries);
  }

  /// The entries from index `from` on, durable or not, up to `maxBytes` but at least one.
  public List<Entry> entries(long from, long maxBytes) {
    return node.entries(from, maxBytes);
  }

  /// Requests a read index, which is passed to [RaftStateMachine#onReadIndexReady].
  public void readIndex(long readId) {
    node.readIndex(readId);
  }

  /// Starts a heartbeat round now, if this peer is the leader.
  public void broadcastHeartbeat() {
    node.broadcastHeartbeat();
  }

  /// Sends the commit index to all followers now, if this peer is the leader.
  public void broadcastCommit() {
    node.broadcastCommit();
  }

  /// Tells Raft that no snapshot is sent to `peer` for now.
  public void refuseSnapshot(long peer) {
    events.accept(new GroupEvent.SnapshotSent(peer, SnapshotStatus.FAILED));
  }

  /// Stops taking part in the group: no more Raft messages and no more ticks.
  public void halt() {
    halted = true;
  }

  /// Sends a message that is not one of Raft's own.
  public void send(GroupMessage message) {
    services.transport().send(message);
  }

  // Log

  /// Drops the entries up to `index`, which must be applied and durable in the engine.
  public void truncateLog(long index, long term) {
    persister.truncate(index, term);
  }

  /// Deletes the log of a halted group, after all earlier writes. `done` runs on the log writer.
  public void deleteLog(Runnable done) {
    services.persist().accept(new PersistRequest(batch -> batch.delete(id), List.of(), done));
  }

  /// Runs `action` on the log writer once all earlier writes are durable.
  public void afterWrites(Runnable action) {
    services.persist().accept(new PersistRequest(_ -> {}, List.of(), action));
  }

  /// Stores a small value durably with the group's log; [LeasePromise] owns it.
  void writeLogNote(byte[] note) {
    persister.writeNote(note);
  }

  /// Runs a disk read off the poller. The queue is unbounded: submit one at a time.
  public void submitDiskRead(Runnable read) {
    services.diskReader().accept(read);
  }

  private void prefetch(Supplier<List<Entry>> read) {
    long term = term();
    submitDiskRead(() -> events.accept(new GroupEvent.Prefetched(term, read.get())));
  }

  // Apply

  /// Runs a task on the apply worker, after all entries committed so far. Any thread.
  public void submitApply(ApplyTask task) {
    services.worker().submit(id, task);
  }

  /// Requests a call of [RaftStateMachine#onAppliedIndexAdvanced] as soon as the applied index
  /// advances.
  public void watchApplied() {
    progress.watch();
    services.worker().expedite(id);
  }

  /// Advances the applied index. [GroupInbox#reportApplied] also passes a result. Any thread.
  public void reportApplied(long index) {
    progress.advanceAndNotify(index);
  }

  /// Reports that the snapshot given to [RaftStateMachine#installSnapshot] is durable. Any thread.
  public void reportInstalled(SnapshotMeta meta) {
    progress.advance(meta.index());
    events.accept(new GroupEvent.Installed(meta));
  }

  // Hibernation

  /// Any thread.
  public boolean isHibernated() {
    return hibernation.isHibernated();
  }

  /// Wakes up all other peers, because this one needs a leader.
  public void wakeOthers() {
    hibernation.wakeOthers();
  }

  /// Asks the leader whether this peer, if it is hibernated, still belongs to the group.
  public void checkWithLeader() {
    hibernation.checkWithLeader();
  }

  boolean isIdle() {
    return Invariant.present(ready, "ready handler of group").isRunning()
        && persister.isIdle()
        && node.canHibernate()
        && stateMachine().isIdle();
  }

  /// Any thread.
  void post(GroupEvent event) {
    events.accept(event);
  }

  boolean isHalted() {
    return halted;
  }

  RaftNode node() {
    return node;
  }

  GroupLog log() {
    return view;
  }

  ApplyProgress progress() {
    return progress;
  }

  Hibernation hibernation() {
    return hibernation;
  }

  RaftStateMachine<?, ?> stateMachine() {
    return Invariant.present(stateMachine, "state machine of group");
  }

  Mailbox<?> mailbox() {
    return Invariant.present(mailbox, "mailbox of group");
  }
}

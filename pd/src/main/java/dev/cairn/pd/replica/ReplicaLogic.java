package dev.cairn.pd.replica;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.raftlog.RaftLog;
import dev.cairn.multiraft.apply.ApplyContext;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.group.Group;
import dev.cairn.multiraft.group.GroupInbox;
import dev.cairn.multiraft.group.Lease;
import dev.cairn.multiraft.group.RaftStateMachine;
import dev.cairn.multiraft.transport.GroupMessage;
import dev.cairn.multiraft.transport.MessageEpoch;
import dev.cairn.multiraft.transport.PeerRef;
import dev.cairn.multiraft.transport.ReceivedSnapshot;
import dev.cairn.raft.Message;
import dev.cairn.raft.Transition;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state machine of PD's Raft group. Proposes metadata changes, applies committed entries,
/// starts and ends this member's leader terms, and transfers leadership on request or when the disk
/// hangs.
///
/// Thread: the group's poller.
final class ReplicaLogic implements RaftStateMachine<ReplicaLogic.Command, MemberChange> {
  private static final Logger log = LoggerFactory.getLogger(ReplicaLogic.class);
  private static final int TICKS_BETWEEN_QUESTIONS = 10;

  private final Group group;
  private final GroupInbox<Command, MemberChange> inbox;
  private final Services services;
  private final Proposals proposals = new Proposals();
  private final LogKeeper keeper;
  private final Members members;
  private final Attendance attendance;
  private final Succession succession;
  private Lease lease;
  private @Nullable Tenure tenure;
  private long leadingSince;
  private long handedToApply;
  private int ticksUnanswered;
  private boolean probing;
  private boolean hung;
  private int ticksWithoutLeader;
  private boolean removed;

  record Services(
      ReplicaPace pace, Clock clock, Memory memory, RaftLog log, Snapshots snapshots, Host host) {}

  /// Callbacks to the owner of the replica.
  interface Host {
    /// The leader changed; 0 means unknown.
    void leads(long member);

    /// This member is the leader and has applied all entries of earlier terms.
    Tenure begin(long term, Lease lease, Attendance attendance);

    /// This member is no longer the leader.
    void end(Tenure tenure);

    /// Records that this member was removed. Returns the exception to stop with.
    CairnException removed();
  }

  ReplicaLogic(
      Group group, GroupInbox<Command, MemberChange> inbox, Services services, Members members) {
    this.group = group;
    this.inbox = inbox;
    this.services = services;
    this.members = members;
    this.attendance = new Attendance(services.pace());
    this.succession = new Succession(group, attendance);
    this.lease = newLease();
    this.keeper = new LogKeeper(services.memory(), services.log(), services.snapshots());
  }

  private Lease newLease() {
    return new Lease(services.pace().lease().toNanos());
  }

  /// Commands posted to the group.
  sealed interface Command {
    record Propose(Tenure.Proposal proposal) implements Command {}

    record StepAside(long heir) implements Command {}

    record Campaign() implements Command {}

    record DiskAnswered() implements Command {}

    /// Another member is looking for the leader.
    record HeardFrom(long member) implements Command {}

    /// The leader reports that this member was removed.
    record Dismissed() implements Command {}
  }

  @Override
  public void onCommand(Command command) {
    switch (command) {
      case Command.Propose(var proposal) -> proposals.add(proposal, group);
      case Command.StepAside(var wanted) -> stepAside(wanted);
      case Command.Campaign _ -> group.campaign();
      case Command.DiskAnswered _ -> {
        probing = false;
        hung = false;
      }
      case Command.HeardFrom(var member) -> members.heardFrom(member);
      case Command.Dismissed _ -> removed = true;
    }
  }

  @Override
  public void onTurnEnd() {
    if (proposals.propose(group)) {
      // With two members, the other becomes the sole voter and can elect itself at once.
      lease.expire();
    }
    members.settle();
  }

  @Override
  public void onTick() {
    if (removed) {
      // Deferred to the tick so that a leader that removed itself can notify the others first.
      throw services.host().removed();
    }
    watchDisk();
    keeper.tick(group);
    succession.tick();
    if (group.isLeader()) {
      var status = group.status();
      attendance.tick(status.peers(), status.lastIndex());
      if (tenure == null) {
        group.watchApplied();
      }
    }
    askForLeader();
  }

  /// A non-voter cannot campaign, so it contacts the others to find out whether it was removed.
  private void askForLeader() {
    ticksWithoutLeader = group.leader() == 0 && !members.isVoter() ? ticksWithoutLeader + 1 : 0;
    if (ticksWithoutLeader > 0 && ticksWithoutLeader % TICKS_BETWEEN_QUESTIONS == 0) {
      group.wakeOthers();
    }
  }

  /// A leader with a hung disk still sends heartbeats, so no follower would replace it. The timeout
  /// counts ticks, so that a paused process is not mistaken for a hung disk.
  private void watchDisk() {
    if (!probing) {
      probing = true;
      ticksUnanswered = 0;
      group.afterWrites(() -> inbox.send(new Command.DiskAnswered()));
      return;
    }
    ticksUnanswered++;
    if (ticksUnanswered > services.pace().diskPatienceTicks()) {
      if (!hung) {
        log.warn("PD disk is not responding; this member gives up leadership until it recovers");
      }
      hung = true;
      if (!succession.isUnderWay()) {
        stepAside(0);
      }
    }
  }

  private void stepAside(long wanted) {
    if (succession.begin(wanted)) {
      lease.expire();
    }
  }

  // Leadership

  @Override
  public void onRoleChanged(Transition transition) {
    log.atInfo()
        .addKeyValue("member", Long.toUnsignedString(group.self().id(), 16))
        .addKeyValue("term", transition.term())
        .addKeyValue("role", transition.role())
        .addKeyValue("leader", Long.toUnsignedString(transition.leader(), 16))
        .addKeyValue("cause", transition.cause())
        .log("PD member raft state changed");
    if (!group.isLeader() || (tenure != null && tenure.term() != group.term())) {
      leave();
    }
    if (group.isLeader() && leadingSince == 0) {
      leadingSince = group.status().lastIndex();
      group.watchApplied();
    }
    if (transition.cause() == Transition.Cause.REMOVED) {
      removed = true;
    }
    services.host().leads(group.leader());
  }

  /// Each term has its own lease, so that work left over from this term cannot use the next one's.
  private void leave() {
    lease.expire();
    lease = newLease();
    leadingSince = 0;
    succession.end();
    members.forget();
    attendance.end();
    proposals.abandon();
    if (tenure != null) {
      services.host().end(tenure);
      tenure = null;
    }
  }

  @Override
  public void onAppliedIndexAdvanced(long index) {
    if (group.isLeader() && tenure == null) {
      if (leadingSince > 0 && index >= leadingSince) {
        if (members.isAlone()) {
          renewLease(0);
        }
        tenure = services.host().begin(group.term(), lease, attendance);
      } else {
        group.watchApplied();
      }
    }
  }

  @Override
  public void onQuorumResponse(long sentAtNanos) {
    if (!hung && leadingSince > 0 && group.applied() >= leadingSince) {
      renewLease(sentAtNanos);
    }
  }

  /// A sole voter needs no quorum to confirm its leadership, so its lease never expires.
  private void renewLease(long sinceNanos) {
    if (group.leaseAllowed()) {
      if (members.isAlone()) {
        lease.renewIndefinitely();
      } else {
        lease.renew(sinceNanos);
      }
    }
  }

  // Applying

  private record Work(Entry entry, List<CompletableFuture<Void>> waiting) {}

  @Override
  public ApplyTask onCommitted(List<Entry> entries) {
    var last = entries.getLast();
    handedToApply = last.index();
    var works = new ArrayList<Work>(entries.size());
    for (var entry : entries) {
      works.add(new Work(entry, proposals.committed(entry.index(), entry.term())));
    }
    return context -> {
      works.forEach(work -> apply(work.entry(), context));
      Memory.putApplied(context.batch(), new Position(last.index(), last.term()));
      context.afterWrite(() -> {
        group.reportApplied(last.index());
        works.forEach(work -> work.waiting().forEach(one -> one.complete(null)));
      });
    };
  }

  private void apply(Entry entry, ApplyContext context) {
    switch (entry.kind()) {
      case NORMAL -> Changes.apply(ByteBuffer.wrap(entry.data()), context.batch());
      case CHANGE -> {
        var change = MemberChange.decode(entry.data());
        Changes.apply(change.changes(), context.batch());
        context.afterWrite(() -> inbox.reportApplied(entry.index(), change));
      }
    }
  }

  @Override
  public void onApplyResult(MemberChange change) {
    members.changed(change);
    if (!members.isAlone()) {
      lease.limit(services.clock().monotonicNanos());
    }
  }

  // Snapshots

  @Override
  public void onSnapshotRequested(long peer) {
    services.snapshots().send(group, Members.ref(peer));
  }

  @Override
  public boolean acceptsSnapshot(ReceivedSnapshot snapshot) {
    return group.applied() >= handedToApply;
  }

  @Override
  public ApplyTask installSnapshot(SnapshotMeta meta, ReceivedSnapshot snapshot) {
    return context -> {
      context.writeBatch();
      services.snapshots().putIn(meta, snapshot);
      group.reportInstalled(meta);
    };
  }

  @Override
  public void onSnapshotInstalled(SnapshotMeta meta) {
    members.installed(meta.configuration());
    log.atInfo().addKeyValue("index", meta.index()).log("applied metadata snapshot");
  }

  @Override
  public void discardSnapshot(ReceivedSnapshot snapshot) {
    services.snapshots().discard(snapshot.directory());
  }

  // Membership

  @Override
  public boolean admits(GroupMessage message) {
    if (message instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.Heartbeat heartbeat
        && heartbeat.commit() > group.applied()) {
      checkDisk(heartbeat);
    }
    return members.admits(message.from().id());
  }

  /// A heartbeat's commit index never exceeds what this member has acknowledged.
  private void checkDisk(Message.Heartbeat heartbeat) {
    long last = group.status().lastIndex();
    if (heartbeat.commit() > last) {
      throw new CairnException(
          ErrorCode.MEMBER_OUTDATED,
          "this member's data directory was wiped or restored from an old copy: its log ends at index %d, but it has acknowledged entries up to %d"
              .formatted(last, heartbeat.commit()));
    }
  }

  @Override
  public List<PeerRef> otherPeers() {
    return members.others();
  }

  @Override
  public PeerRef peer(long id) {
    return Members.ref(id);
  }

  @Override
  public MessageEpoch stamp() {
    return MessageEpoch.ZERO;
  }

  @Override
  public KeyRange keyRange() {
    return KeyRange.ALL;
  }

  // PD's group never hibernates and does not use read index.

  @Override
  public boolean isIdle() {
    return false;
  }

  @Override
  public boolean preventsHibernation(Command command) {
    return true;
  }

  @Override
  public void onWakeUp() {}

  @Override
  public void onReadIndexReady(long id, long index) {
    throw new IllegalStateException("unexpected read index response: PD never requests one");
  }

  @Override
  public void onReadIndexDropped(long id) {
    throw new IllegalStateException("unexpected dropped read index: PD never requests one");
  }
}

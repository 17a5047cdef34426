package dev.cairn.pd.metadata.raft;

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
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.kv.MetaNumberCodec;
import dev.cairn.raft.Message;
import dev.cairn.raft.PeerStatus;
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
final class MetaGroupLogic implements RaftStateMachine<MetaGroupLogic.Command, MemberChangeEntry> {
  private static final Logger log = LoggerFactory.getLogger(MetaGroupLogic.class);
  private static final int LEADER_LOOKUP_INTERVAL_TICKS = 10;
  private static final int ACKNOWLEDGED_INTERVAL_TICKS = 100;

  private final Group group;
  private final GroupInbox<Command, MemberChangeEntry> inbox;
  private final Dependencies dependencies;
  private final ProposalBatcher proposals = new ProposalBatcher();
  private final MetaLogCompactor logCompactor;
  private final ConfigurationTracker members;
  private final MemberLivenessTracker liveness;
  private final LeaderTransferDriver leaderTransfer;
  private Lease lease;
  private @Nullable LeaderTerm leaderTerm;
  private long termStartIndex;
  private long lastDispatchedIndex;
  private int diskProbeTicks;
  private boolean diskProbePending;
  private boolean diskHung;
  private long ticksAsLeader;
  private int ticksWithoutLeader;
  private int ticksWithoutQuorum;
  private boolean removed;

  record Dependencies(
      RaftTimingConfig timing,
      Clock clock,
      ReplicaStorage storage,
      RaftLog log,
      MetaSnapshotManager snapshots,
      Host host) {}

  /// Callbacks to the owner of the replica.
  interface Host {
    /// The leader changed; 0 means unknown.
    void onLeaderChanged(long member);

    /// This member is the leader and has applied all entries of earlier terms.
    LeaderTerm onBecomeLeader(long term, Lease lease, MemberLivenessTracker liveness);

    /// This member is no longer the leader.
    void onStepDown(LeaderTerm leaderTerm);

    /// Records that this member was removed. Returns the exception to stop with.
    CairnException onRemoved();
  }

  MetaGroupLogic(
      Group group,
      GroupInbox<Command, MemberChangeEntry> inbox,
      Dependencies dependencies,
      ConfigurationTracker members) {
    this.group = group;
    this.inbox = inbox;
    this.dependencies = dependencies;
    this.members = members;
    this.liveness = new MemberLivenessTracker(dependencies.timing());
    this.leaderTransfer = new LeaderTransferDriver(group, liveness);
    this.lease = newLease();
    this.logCompactor =
        new MetaLogCompactor(dependencies.storage(), dependencies.log(), dependencies.snapshots());
  }

  private Lease newLease() {
    return new Lease(dependencies.timing().lease().toNanos());
  }

  /// Commands posted to the group.
  sealed interface Command {
    record Propose(LeaderTerm.Proposal proposal) implements Command {}

    record TransferLeader(long transferee) implements Command {}

    record Campaign() implements Command {}

    record DiskProbeCompleted() implements Command {}

    /// Another member is looking for the leader.
    record MemberContact(long member) implements Command {}

    /// The leader reports that this member was removed.
    record RemovalNotice() implements Command {}
  }

  @Override
  public void onCommand(Command command) {
    switch (command) {
      case Command.Propose(var proposal) -> proposals.add(proposal, group);
      case Command.TransferLeader(var preferred) -> transferLeader(preferred);
      case Command.Campaign _ -> group.campaign();
      case Command.DiskProbeCompleted _ -> {
        diskProbePending = false;
        diskHung = false;
      }
      case Command.MemberContact(var member) -> members.onContact(member);
      case Command.RemovalNotice _ -> removed = true;
    }
  }

  @Override
  public void onTurnEnd() {
    if (proposals.propose(group)) {
      // With two members, the other becomes the sole voter and can elect itself at once.
      lease.expire();
    }
    members.notifyRemovedMembers();
  }

  @Override
  public void onTick() {
    if (removed) {
      // Deferred to the tick so that a leader that removed itself can notify the others first.
      throw dependencies.host().onRemoved();
    }
    probeDisk();
    logCompactor.tick(group);
    leaderTransfer.tick();
    if (group.isLeader()) {
      var status = group.status();
      liveness.tick(status.peers(), status.lastIndex());
      if (leaderTerm == null) {
        group.watchApplied();
      } else if (!members.isSoleVoter() && ++ticksAsLeader % ACKNOWLEDGED_INTERVAL_TICKS == 0) {
        var _ = leaderTerm.submit(acknowledgedIndexes(status.peers()));
      }
    }
    checkQuorum();
    lookUpLeader();
  }

  /// Records how much of the committed log each member has, so that every other member can tell
  /// when it comes back with less.
  private MetaBatch acknowledgedIndexes(List<PeerStatus> peers) {
    var batch = new MetaBatch();
    for (var peer : peers) {
      if (peer.match() > 0) {
        batch.put(
            MetaKeys.acknowledgedIndex(group.id(), peer.peer()),
            MetaNumberCodec.encode(Math.min(peer.match(), group.applied())));
      }
    }
    return batch;
  }

  /// A leader that can send but not receive must step down by the time its followers would have
  /// replaced a silent one. Raft's own check takes up to two election timeouts.
  private void checkQuorum() {
    ticksWithoutQuorum = group.isLeader() ? ticksWithoutQuorum + 1 : 0;
    if (ticksWithoutQuorum > dependencies.timing().electionTicks() * 5 / 4) {
      group.stepDownIfSilent(_ -> true);
    }
  }

  /// A non-voter cannot campaign, so it contacts the others to find out whether it was removed.
  private void lookUpLeader() {
    ticksWithoutLeader = group.leader() == 0 && !members.isVoter() ? ticksWithoutLeader + 1 : 0;
    if (ticksWithoutLeader > 0 && ticksWithoutLeader % LEADER_LOOKUP_INTERVAL_TICKS == 0) {
      group.wakeOthers();
    }
  }

  /// A leader with a hung disk still sends heartbeats, so no follower would replace it. The timeout
  /// counts ticks, so that a paused process is not mistaken for a hung disk.
  private void probeDisk() {
    if (!diskProbePending) {
      diskProbePending = true;
      diskProbeTicks = 0;
      group.afterWrites(() -> inbox.send(new Command.DiskProbeCompleted()));
      return;
    }
    diskProbeTicks++;
    if (diskProbeTicks > dependencies.timing().diskTimeoutTicks()) {
      if (!diskHung) {
        log.warn("PD disk is not responding; this member gives up leadership until it recovers");
      }
      diskHung = true;
      if (!leaderTransfer.isInProgress()) {
        transferLeader(0);
      }
    }
  }

  private void transferLeader(long preferred) {
    if (leaderTransfer.start(preferred)) {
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
    if (!group.isLeader() || (leaderTerm != null && leaderTerm.term() != group.term())) {
      endLeaderTerm();
    }
    if (group.isLeader() && termStartIndex == 0) {
      termStartIndex = group.status().lastIndex();
      group.watchApplied();
    }
    if (transition.cause() == Transition.Cause.REMOVED) {
      removed = true;
    }
    dependencies.host().onLeaderChanged(group.leader());
  }

  /// Each term has its own lease, so that work left over from this term cannot use the next one's.
  private void endLeaderTerm() {
    lease.expire();
    lease = newLease();
    termStartIndex = 0;
    ticksWithoutQuorum = 0;
    leaderTransfer.reset();
    members.onLeadershipLost();
    liveness.reset();
    proposals.failAll();
    if (leaderTerm != null) {
      dependencies.host().onStepDown(leaderTerm);
      leaderTerm = null;
    }
  }

  @Override
  public void onAppliedIndexAdvanced(long index) {
    if (group.isLeader() && leaderTerm == null) {
      if (termStartIndex > 0 && index >= termStartIndex) {
        if (members.isSoleVoter()) {
          renewLease(0);
        }
        // Timestamps need the lease, which earlier rounds could not start.
        group.broadcastHeartbeat();
        leaderTerm = dependencies.host().onBecomeLeader(group.term(), lease, liveness);
      } else {
        group.watchApplied();
      }
    }
  }

  @Override
  public int leaseMillis() {
    return lease.lengthMillis();
  }

  @Override
  public void onQuorumResponse(long sentAtNanos) {
    ticksWithoutQuorum = 0;
    if (!diskHung && termStartIndex > 0 && group.applied() >= termStartIndex) {
      renewLease(sentAtNanos);
    }
  }

  /// A sole voter needs no quorum to confirm its leadership, so its lease never expires.
  private void renewLease(long sinceNanos) {
    if (group.leaseAllowed()) {
      if (members.isSoleVoter()) {
        lease.renewIndefinitely();
      } else {
        lease.renew(sinceNanos);
      }
    }
  }

  // Applying

  private record PendingApply(Entry entry, List<CompletableFuture<Void>> waiting) {}

  @Override
  public ApplyTask onCommitted(List<Entry> entries) {
    var last = entries.getLast();
    lastDispatchedIndex = last.index();
    var pending = new ArrayList<PendingApply>(entries.size());
    for (var entry : entries) {
      pending.add(new PendingApply(entry, proposals.takeWaiters(entry.index(), entry.term())));
    }
    return context -> {
      pending.forEach(item -> apply(item.entry(), context));
      ReplicaStorage.putApplied(context.batch(), new AppliedPosition(last.index(), last.term()));
      context.afterWrite(() -> {
        group.reportApplied(last.index());
        pending.forEach(item -> item.waiting().forEach(future -> future.complete(null)));
      });
    };
  }

  private void apply(Entry entry, ApplyContext context) {
    switch (entry.kind()) {
      case NORMAL -> MetaBatchCodec.apply(ByteBuffer.wrap(entry.data()), context.batch());
      case CHANGE -> {
        var change = MemberChangeEntry.decode(entry.data());
        MetaBatchCodec.apply(change.changes(), context.batch());
        context.afterWrite(() -> inbox.reportApplied(entry.index(), change));
      }
    }
  }

  @Override
  public void onApplyResult(MemberChangeEntry change) {
    members.onChangeApplied(change);
    if (!members.isSoleVoter()) {
      lease.limit(dependencies.clock().monotonicNanos());
    }
  }

  // Snapshots

  @Override
  public void onSnapshotRequested(long peer) {
    dependencies.snapshots().send(group, ConfigurationTracker.peerRef(peer));
  }

  @Override
  public boolean acceptsSnapshot(ReceivedSnapshot snapshot) {
    return group.applied() >= lastDispatchedIndex;
  }

  @Override
  public ApplyTask installSnapshot(SnapshotMeta meta, ReceivedSnapshot snapshot) {
    return context -> {
      context.writeBatch();
      dependencies.snapshots().apply(meta, snapshot);
      group.reportInstalled(meta);
    };
  }

  @Override
  public void onSnapshotInstalled(SnapshotMeta meta) {
    members.onSnapshotApplied(meta.configuration());
    log.atInfo().addKeyValue("index", meta.index()).log("applied metadata snapshot");
  }

  @Override
  public void discardSnapshot(ReceivedSnapshot snapshot) {
    dependencies.snapshots().discard(snapshot.directory());
  }

  // Membership

  @Override
  public boolean admits(GroupMessage message) {
    if (message instanceof GroupMessage.OfRaft raft
        && raft.message() instanceof Message.Heartbeat heartbeat
        && heartbeat.commit() > group.applied()) {
      checkLogNotLost(heartbeat);
    }
    return members.acceptsMessagesFrom(message.from().id());
  }

  /// A heartbeat's commit index never exceeds what this member has acknowledged.
  private void checkLogNotLost(Message.Heartbeat heartbeat) {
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
    return ConfigurationTracker.peerRef(id);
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

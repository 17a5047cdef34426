package dev.cairn.raft;

import dev.cairn.raft.invariant.Invariant;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.HardState;
import dev.cairn.raft.log.LogView;
import dev.cairn.raft.log.RaftLog;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.membership.MembershipChange;
import dev.cairn.raft.progress.PeerProgress;
import dev.cairn.raft.progress.Progress;
import dev.cairn.raft.quorum.PeerSet;
import dev.cairn.raft.role.Candidate;
import dev.cairn.raft.role.Follower;
import dev.cairn.raft.role.Leader;
import dev.cairn.raft.role.PreCandidate;
import dev.cairn.raft.role.RoleKind;
import java.util.List;
import java.util.function.LongPredicate;

/// One peer of a Raft group, like etcd's `RawNode`: the application calls it and processes its
/// [Ready]. This is the module's entry point and only dispatches.
///
/// ## The loop
///
/// ```
/// any of: tick, step, propose..., readIndex, transferLeader, campaign, report..., onPersisted,
///         onApplied
/// if hasOutput:
///   out = takeOutput()
///   record the time if out.roundStarted rose                   (leases start before the send)
///   send out.messages                                          (immediately)
///   persist, in output order:          out.snapshot, out.entries, out.hardState, atomically
///     when durable (if mustSync):      send out.afterPersisted, onPersisted(out.number)
///   apply, in output order:            out.snapshot, then out.committed
///     then                             onApplied(last index); for a CHANGE entry:
///                                      applyChange or refuseChange
/// ```
///
/// A call only changes state. Its effects appear in the next output, which may cover many calls.
/// Persisting and applying may each lag by several outputs, as long as each keeps output order.
///
/// ## Sending messages
///
/// - Send `messages` immediately, before their output is durable. A leader replicates in parallel
///   with its own disk write, and counts itself only after [#onPersisted].
/// - Send `afterPersisted` once this output and all earlier ones are durable; with `!mustSync`,
///   once all earlier ones are.
/// - A crash may lose only a suffix of the outputs: a later output must never survive an earlier
///   one.
///
/// ## Applying
///
/// - Each committed entry is returned once. For each CHANGE entry (conf change), in order, decode
///   its data (empty means [MembershipChange#LEAVE_JOINT]) and call [#applyChange]; or call
///   [#refuseChange] if the state machine rejects it, which all peers must then do. Until then the
///   change is pending: no other is accepted, and this peer does not campaign.
/// - Report a snapshot with [#onApplied] before applying the first CHANGE entry after it.
/// - The applied state, the configuration and an installed snapshot must be persisted consistently:
///   `create` takes the configuration as of `applied`. `applied` may move back in a crash if the
///   log from there on is kept.
///
/// ## Leases
///
/// The node has no clock. The application records the time before each heartbeat round is sent.
/// When `roundConfirmed` reaches r, the lease runs until time(r) + duration, and is valid only
/// while [#leaseAllowed]. After acknowledging a round, a voter withholds its vote for at least
/// `electionTicks - 1` whole ticks (the first tick may come immediately), so the duration plus
/// clock drift must stay below that. Where the peers' timers may differ, the application passes the
/// leader's duration to each voter's [#respectLease].
///
/// ## Bootstrapping
///
/// The initial peers start at [RaftConfig#INITIAL_TERM] and [RaftConfig#INITIAL_INDEX], with an
/// empty log from index 6 and the same configuration. A peer added later starts with a zero
/// [HardState], index 0 and [ConfState#EMPTY]; it follows any leader and never campaigns before it
/// has a snapshot.
///
/// Not thread-safe. Violating this contract throws and leaves the node unusable.
public final class RaftNode {
  private final PeerState state;
  private final RaftLog log;
  private final LeaderTransferHandler transfers;
  private final LeaderReplication replication;
  private final ElectionHandler elections;
  private final FollowerReplication followerReplication;
  private final ProposalHandler proposals;
  private final ReadIndexHandler reads;

  private RaftNode(PeerState state) {
    this.state = state;
    this.log = state.log();
    this.transfers = new LeaderTransferHandler(state);
    this.replication = new LeaderReplication(state, transfers);
    this.elections = new ElectionHandler(state, replication);
    this.followerReplication = new FollowerReplication(state);
    this.proposals = new ProposalHandler(state, replication);
    this.reads = new ReadIndexHandler(state);
  }

  /// Creates a node from persisted state. The log must hold the term at `applied` and all later
  /// entries.
  ///
  /// @param configuration as of `applied`
  public static RaftNode create(
      RaftConfig config,
      long self,
      HardState hardState,
      ConfState configuration,
      long applied,
      LogView log,
      ElectionJitter jitter) {
    RaftLog raftLog = new RaftLog(log, hardState.commit(), applied);
    return new RaftNode(new PeerState(config, self, hardState, configuration, raftLog, jitter));
  }

  /// Advances the logical clock by one tick.
  public void tick() {
    state.tickTimers();
    if (state.role() instanceof Leader leader) {
      replication.tick(leader);
    } else {
      elections.tick();
    }
  }

  /// Processes a message from another peer.
  public void step(Message message) {
    Invariant.check(
        message.to() == state.self(),
        "message delivered to the wrong peer: to, self",
        message.to(),
        state.self());
    if (elections.checkTerm(message)) {
      dispatch(message);
    }
  }

  /// Proposes one entry.
  public ProposeResult propose(byte[] data) {
    return propose(List.of(data));
  }

  /// Proposes a batch of entries, all or none.
  public ProposeResult propose(List<byte[]> data) {
    return proposals.propose(data);
  }

  /// Proposes a conf change. The application must decode `data` to `change` when it applies the
  /// entry.
  public ProposeResult proposeChange(byte[] data, MembershipChange change) {
    return proposals.proposeConfChange(data, change);
  }

  /// Applies a committed conf change and returns the new configuration. Does nothing while a
  /// snapshot is being installed, since its configuration is already in effect.
  public ConfState applyChange(MembershipChange change) {
    return proposals.applyConfChange(change);
  }

  /// Skips a committed conf change that every peer's state machine rejects.
  public void refuseChange() {
    proposals.rejectConfChange();
  }

  /// Appends entries after `prevIndex` that are known to be committed without a leader, as when a
  /// Region merge carries them in another group's log. Term and role are unchanged. Returns false
  /// if the log has no matching entry at `prevIndex`.
  public boolean appendCommitted(long prevIndex, long prevTerm, List<Entry> entries) {
    boolean appended = followerReplication.appendCommitted(prevIndex, prevTerm, entries);
    if (state.role() instanceof Leader leader) {
      leader.uncommitted().committed(log.commit());
    }
    return appended;
  }

  /// Returns entries from index `from`, up to `maxBytes` but at least one if any exist.
  public List<Entry> entries(long from, long maxBytes) {
    return log.entries(from, maxBytes);
  }

  /// On a leader, sends the current commit index to all peers as soon as it is applied, without
  /// waiting for the next append or heartbeat.
  public void broadcastCommit() {
    if (state.role() instanceof Leader leader) {
      leader.spread(state.log().commit());
    }
  }

  /// Starts a leader transfer. Returns false if this is not the leader or the target is not another
  /// voter.
  public boolean transferLeader(long target) {
    return transfers.transfer(target);
  }

  /// Like [#transferLeader], but tells the target to campaign even if it has not caught up. It may
  /// lose the election. For a leader that cannot make progress anyway.
  public boolean forceTransferLeader(long target) {
    return transfers.force(target);
  }

  /// Whether the log holds a configuration change that this peer has not applied.
  public boolean hasPendingChange() {
    return log.hasPendingChange();
  }

  /// Sets the policy; the default is [RaftPolicy#NONE].
  public void setPolicy(RaftPolicy policy) {
    state.setPolicy(policy);
  }

  /// A read that [LogView#prefetch] started has finished.
  public void onPrefetched() {
    if (state.role() instanceof Leader leader) {
      leader.poke();
    }
  }

  /// Requests a read index: a read served after applying it sees every write acknowledged before
  /// this call. An output later holds a [ReadReady], or lists the id as dropped.
  ///
  /// @param id must be unique for this peer, even across restarts, so that a late response cannot
  ///   match a new read
  public void readIndex(long id) {
    reads.readIndex(id);
  }

  /// Forces a quorum without permanently failed peers, for unsafe recovery (force leader). If the
  /// survivors have no quorum, they elect and commit alone until a conf change gives them one.
  /// Returns whether that mode is in effect.
  ///
  /// Committed entries that only the failed peers had are lost. The caller must ensure that those
  /// peers never return, that this peer has the longest surviving log, and that no other peer is
  /// forced too. Not persisted.
  public boolean forceLeader(PeerSet lost) {
    if (state.setFailedPeers(lost) && state.role() instanceof Leader leader) {
      replication.onConfChange(leader);
    }
    return !state.effectiveConfiguration().equals(state.configuration());
  }

  /// Campaigns immediately unless that would violate a leader's lease. Returns whether it did.
  public boolean campaign() {
    return elections.campaignNow();
  }

  /// On a leader, starts a heartbeat round, which renews the lease and wakes up followers.
  public void broadcastHeartbeat() {
    if (state.role() instanceof Leader leader) {
      replication.startRound(leader);
    }
  }

  /// Whether [#takeOutput] would return any work.
  public boolean hasOutput() {
    sendPending();
    return state.out().hasAny(state.hardState(), log, state.roundStarted(), state.roundConfirmed());
  }

  /// Returns the work accumulated since the last output.
  public Ready takeOutput() {
    sendPending();
    return state
        .out()
        .take(
            state.hardState(),
            log,
            state.config().maxCommittedBytesPerOutput(),
            state.roundStarted(),
            state.roundConfirmed());
  }

  /// Reports that the outputs up to this number are durable.
  public void onPersisted(long outputNumber) {
    state.out().onPersisted(outputNumber);
    log.onPersisted(outputNumber);
    if (state.role() instanceof Leader leader) {
      replication.onLogPersisted(leader);
    } else {
      elections.onPersisted();
    }
  }

  /// Reports that entries up to this index are applied, or that the snapshot at it is installed.
  public void onApplied(long index) {
    log.onApplied(index);
    if (state.role() instanceof Leader leader) {
      replication.onApplied(leader, index);
    } else {
      elections.onApplied();
    }
  }

  /// Whether this leader knows that a quorum has durably learned that the last conf change is
  /// committed. Do not destroy a removed peer before that: if the peers that know fail, the rest
  /// may be unable to elect a leader.
  public boolean isConfChangeCommitKnown() {
    return state.role() instanceof Leader leader
        && leader.progress().knownCommit() >= leader.lastChange();
  }

  /// Whether a follower is waiting for the leader's next [#onApplied], for a read or for a new
  /// commit index.
  public boolean awaitsApplied() {
    return state.role() instanceof Leader leader && replication.awaitsApplied(leader);
  }

  /// Whether the group is idle and may hibernate: every entry is durable, committed and applied. A
  /// leader checks this for all peers; a follower checks itself and must know a leader.
  public boolean canHibernate() {
    long last = log.lastIndex();
    boolean done =
        log.commit() == last
            && log.applied() == last
            && log.persisted() == last
            && !log.hasPendingChange();
    return done
        && switch (state.role()) {
          case Leader leader -> replication.canHibernate(leader);
          case Follower follower -> follower.leader() != 0;
          case PreCandidate _, Candidate _ -> false;
        };
  }

  /// Wakes up from hibernation: a leader sends heartbeats, and other peers restart their election
  /// timers. The time for which a leader's lease is respected resumes where it stopped.
  public void wake() {
    if (state.role() instanceof Leader leader) {
      replication.wakeUp(leader);
    } else {
      state.restartElectionTimer();
    }
  }

  /// Reports that the leader's machine has sent nothing for longer than an election timeout.
  public void onLeaderTimeout() {
    elections.onLeaderSilent();
  }

  /// Withholds this peer's vote for the next `ticks` ticks, if that is longer than its election
  /// timeout. Call it after each heartbeat from the current leader, and after a restart.
  public void respectLease(int ticks) {
    state.respectLease(ticks);
  }

  /// Makes a leader step down, ahead of its own quorum check, unless it has a quorum without the
  /// peers that are silent.
  public void stepDownIfSilent(LongPredicate isSilent) {
    if (state.role() instanceof Leader leader
        && !state
            .effectiveConfiguration()
            .quorum()
            .has(peer -> peer == state.self() || !isSilent.test(peer))) {
      replication.stepDownWithoutQuorum(leader);
    }
  }

  /// Ends this peer's promise not to vote, until the next message from a leader. The caller must
  /// know that the lease of the current term's leader cannot depend on that promise any more.
  public void leaderLeaseExpired() {
    state.expireLeaderLease();
  }

  /// Campaigns as if the election timeout had passed. Unlike [#campaign], this follows the
  /// [RaftPolicy] and does not interrupt an election in which this peer is already a candidate.
  public void campaignEarly() {
    elections.campaignEarly();
  }

  /// Reports that messages to a peer are being lost.
  public void reportUnreachable(long peer) {
    replication.onUnreachable(peer);
  }

  /// Reports that a peer is permanently gone. This leader stops sending to it, but it counts in
  /// quorums until a conf change removes it.
  public void reportGone(long peer) {
    replication.onGone(peer);
  }

  /// Reports the result of sending a snapshot that an output requested.
  public void reportSnapshot(long peer, SnapshotStatus status) {
    replication.onSnapshotStatus(peer, status);
  }

  /// Whether this peer is a leader that may serve lease reads.
  public boolean leaseAllowed() {
    return reads.leaseAllowed();
  }

  /// The current role.
  public RoleKind role() {
    return state.role().kind();
  }

  /// The current term.
  public long term() {
    return state.term();
  }

  /// The known leader of this term, possibly itself; 0 if none.
  public long leader() {
    return state.leader();
  }

  /// The last log index.
  public long lastIndex() {
    return log.lastIndex();
  }

  /// The highest commit index seen, which may be past the end of this log.
  public long heardCommit() {
    return Math.max(log.commit(), followerReplication.leaderCommit());
  }

  /// Whether more than one entry is neither durable here nor committed.
  public boolean isAppending() {
    return log.lastIndex() > Math.max(log.persisted(), log.commit()) + 1;
  }

  /// The index up to which this node has no entry left to send: for a leader the lowest match
  /// index, otherwise the last index. Peers that are being probed or wait for a snapshot do not
  /// count. Those may be down for long, so their entries are not worth keeping in memory.
  public long replicatedToPipelinedPeers() {
    long index = log.lastIndex();
    if (state.role() instanceof Leader leader) {
      for (PeerProgress progress : leader.progress().all()) {
        if (progress.peer() == state.self()
            || progress.progress() instanceof Progress.Replicating) {
          index = Math.min(index, progress.match());
        }
      }
    }
    return index;
  }

  /// The commit index.
  public long commit() {
    return log.commit();
  }

  /// The current membership.
  public ConfState configuration() {
    return state.configuration();
  }

  /// A snapshot of the node's state.
  public Status status() {
    long target = state.role() instanceof Leader leader ? leader.transfer().target() : 0;
    return new Status(
        state.self(),
        state.role().kind(),
        state.term(),
        state.vote(),
        state.leader(),
        log.commit(),
        log.applied(),
        log.persisted(),
        log.lastIndex(),
        state.configuration(),
        target,
        peerStatus());
  }

  private void sendPending() {
    if (state.role() instanceof Leader leader) {
      proposals.leaveJointIfDue(leader);
      replication.sendPending(leader);
    } else {
      followerReplication.reportAppliedConfChange();
    }
  }

  private void dispatch(Message message) {
    switch (message) {
      case Message.Append append -> followerReplication.onAppend(append);
      case Message.AppendReply reply -> replication.onAppendReply(reply);
      case Message.Heartbeat heartbeat -> followerReplication.onHeartbeat(heartbeat);
      case Message.HeartbeatReply reply -> replication.onHeartbeatReply(reply);
      case Message.VoteRequest request -> elections.onVoteRequest(request);
      case Message.VoteReply reply -> elections.onVoteReply(reply);
      case Message.InstallSnapshot snapshot -> followerReplication.onInstallSnapshot(snapshot);
      case Message.TimeoutNow timeoutNow -> elections.onTimeoutNow(timeoutNow);
      case Message.ReadIndexRequest request -> reads.onRequest(request);
      case Message.ReadIndexReply reply -> reads.onReply(reply);
    }
  }

  private List<PeerStatus> peerStatus() {
    if (!(state.role() instanceof Leader leader)) {
      return List.of();
    }
    return leader.progress().all().stream().map(RaftNode::peerStatus).toList();
  }

  private static PeerStatus peerStatus(PeerProgress progress) {
    PeerStatus.State replicationState =
        switch (progress.progress()) {
          case Progress.Probing _ -> PeerStatus.State.PROBING;
          case Progress.Replicating _ -> PeerStatus.State.REPLICATING;
          case Progress.AwaitingSnapshot _ -> PeerStatus.State.AWAITING_SNAPSHOT;
        };
    return new PeerStatus(
        progress.peer(),
        replicationState,
        progress.match(),
        progress.next(),
        progress.committed(),
        progress.isActive(),
        progress.isLearner());
  }
}

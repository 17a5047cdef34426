package dev.cairn.raft;

import dev.cairn.raft.Message.Append;
import dev.cairn.raft.Message.AppendReply;
import dev.cairn.raft.Message.Heartbeat;
import dev.cairn.raft.Message.HeartbeatReply;
import dev.cairn.raft.Message.ReadIndexReply;
import dev.cairn.raft.Message.TimeoutNow;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.RaftLog;
import dev.cairn.raft.progress.PeerProgress;
import dev.cairn.raft.progress.Progress.AwaitingSnapshot;
import dev.cairn.raft.progress.Progress.Probing;
import dev.cairn.raft.progress.Progress.Replicating;
import dev.cairn.raft.read.LeaderReads.Confirmed;
import dev.cairn.raft.role.Follower;
import dev.cairn.raft.role.Leader;
import java.util.Comparator;
import java.util.List;

/// The leader's side of log replication: sends appends and heartbeats, tracks progress and commits
/// (Raft paper 5.3 and 5.4).
///
/// Events only mark the leader as having work. Messages are built when the output is taken, so all
/// proposals between two outputs share as few appends as possible.
///
/// The commit index sent to followers is capped at the applied index; see
/// [PeerState#announcedCommit].
final class LeaderReplication {
  private final PeerState state;
  private final RaftLog log;
  private final LeaderTransferHandler transfers;

  LeaderReplication(PeerState state, LeaderTransferHandler transfers) {
    this.state = state;
    this.log = state.log();
    this.transfers = transfers;
  }

  /// Starts a new leader's term with an immediate heartbeat round.
  void onBecomeLeader(Leader leader) {
    onApplied(leader, log.applied());
    onLogPersisted(leader);
    startTimerRound(leader);
  }

  void tick(Leader leader) {
    RaftConfig config = state.config();
    if (config.checkQuorum()
        && leader.tickQuorumCheck(config.electionTicks())
        && !leader.progress().checkQuorum(state.self())) {
      stepDownWithoutQuorum(leader);
      return;
    }
    maybeCommit(leader);
    transfers.tick(leader);
    if (leader.tickHeartbeat(config.heartbeatTicks())) {
      startTimerRound(leader);
    }
  }

  /// The followers may still hear this leader, and would then wait for a whole election timeout. So
  /// a pre-vote request tells them that it has stepped down, and the one that was sent the most
  /// entries is told to campaign. The replies are ignored.
  void stepDownWithoutQuorum(Leader leader) {
    state.become(new Follower(0), Transition.Cause.QUORUM_SILENT);
    if (state.effectiveConfiguration().isVoter(state.self())) {
      state.requestPreVotes();
    }
    leader.progress().all().stream()
        .filter(peer -> isLiveRemote(peer) && !peer.isLearner())
        .max(Comparator.comparingLong(PeerProgress::next))
        .ifPresent(
            peer -> state.out().send(new TimeoutNow(state.self(), peer.peer(), state.term())));
  }

  boolean canHibernate(Leader leader) {
    long last = log.lastIndex();
    return !leader.transfer().isActive()
        && !leader.reads().wantsRound()
        && state.hasCommittedInTerm(leader)
        && leader.progress().all().stream()
            .allMatch(peer ->
                peer.peer() == state.self()
                    || (peer.isActive() && peer.match() == last && peer.committed() == last));
  }

  /// Restarts the quorum check, since no heartbeats were sent during hibernation.
  void wakeUp(Leader leader) {
    leader.restartQuorumCheck();
    startTimerRound(leader);
  }

  // Sending.

  /// Builds all pending messages.
  void sendPending(Leader leader) {
    if (!leader.mayHaveToSend()) {
      return;
    }
    leader.sentAll();
    boolean probesTransferTarget =
        leader.transfer().isActive() && leader.transfer().round() > state.roundStarted();
    if (probesTransferTarget || (state.hasCommittedInTerm(leader) && leader.reads().wantsRound())) {
      startRound(leader);
    }
    for (PeerProgress progress : leader.progress().all()) {
      if (isLiveRemote(progress)) {
        sendTo(leader, progress);
      }
    }
  }

  private boolean isLiveRemote(PeerProgress progress) {
    return progress.peer() != state.self() && !progress.isGone();
  }

  private void sendTo(Leader leader, PeerProgress progress) {
    switch (progress.progress()) {
      case Probing _ -> {
        if (progress.maySend() && progress.match() < log.lastIndex()) {
          sendEntries(progress);
        }
      }
      case Replicating _ -> {
        boolean sent = false;
        while (progress.maySend() && progress.next() <= log.lastIndex()) {
          sent = true;
          if (!sendEntries(progress)) {
            break;
          }
        }
        if (!sent && (progress.mustNudge() || isCommitDue(leader, progress))) {
          sendAppend(progress, List.of());
        }
      }
      case AwaitingSnapshot _ -> {}
    }
  }

  private boolean isCommitDue(Leader leader, PeerProgress progress) {
    if (progress.sentCommit() >= Math.min(state.announcedCommit(), progress.next() - 1)) {
      return false;
    }
    // Conf changes, leader transfers and follower reads all wait for the follower's commit index:
    // until it applies, it keeps the old configuration and may be unable to campaign.
    return state.config().broadcastCommit()
        || leader.transfer().isActive()
        || progress.sentCommit() < progress.readIndex()
        || progress.sentCommit() < leader.lastChange()
        || progress.sentCommit() < leader.spread();
  }

  private boolean sendEntries(PeerProgress progress) {
    if (progress.next() < log.firstIndex()) {
      requestSnapshot(progress);
      return false;
    }
    long maxBytes = state.config().maxBytesPerMessage();
    return log.prefetch(progress.next(), maxBytes)
        && sendAppend(progress, log.entries(progress.next(), maxBytes));
  }

  private boolean sendAppend(PeerProgress progress, List<Entry> entries) {
    long prev = progress.next() - 1;
    if (prev < log.firstIndex() - 1) {
      requestSnapshot(progress);
      return false;
    }
    state
        .out()
        .send(
            new Append(
                state.self(),
                progress.peer(),
                state.term(),
                prev,
                log.term(prev),
                entries,
                state.announcedCommit()));
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.weight();
    }
    progress.sent(prev + entries.size(), state.announcedCommit(), state.roundStarted(), bytes);
    return true;
  }

  private void requestSnapshot(PeerProgress progress) {
    if (progress.isActive()) {
      progress.awaitSnapshot(log.applied());
      state.out().requestSnapshot(progress.peer());
    } else {
      progress.unreachable();
      progress.pauseProbing();
    }
  }

  // Heartbeat rounds.

  /// Starts a heartbeat round that covers all waiting reads.
  void startRound(Leader leader) {
    long round = state.nextRound();
    if (state.hasCommittedInTerm(leader)) {
      leader.reads().roundBegins(round, log.commit());
    }
    for (PeerProgress progress : leader.progress().all()) {
      if (isLiveRemote(progress)) {
        long committed = state.announcedCommit();
        long followerCommit = Math.min(progress.match(), committed);
        state
            .out()
            .send(
                new Heartbeat(
                    state.self(), progress.peer(), state.term(), followerCommit, committed, round));
      }
    }
    confirmRounds(leader);
  }

  private void startTimerRound(Leader leader) {
    leader.timerBegan(state.roundStarted() + 1);
    startRound(leader);
  }

  private void confirmRounds(Leader leader) {
    long round = leader.progress().confirmedRound(state.self(), state.roundStarted());
    if (round > leader.confirmedRound()) {
      leader.confirmed(round);
      leader.reads().confirm(round, this::respondToRead);
      leader.poke();
    }
  }

  private void respondToRead(Confirmed confirmed) {
    long requester = confirmed.read().from();
    long id = confirmed.read().id();
    if (requester == state.self()) {
      state.out().read(new ReadReady(id, confirmed.index()));
    } else {
      state
          .out()
          .send(new ReadIndexReply(state.self(), requester, state.term(), id, confirmed.index()));
      if (state.role() instanceof Leader leader) {
        PeerProgress progress = leader.progress().get(requester);
        if (progress != null) {
          progress.readsAt(confirmed.index());
        }
      }
    }
  }

  /// The applied index advanced, so a higher commit index can be sent.
  void onApplied(Leader leader, long index) {
    PeerProgress own = leader.progress().get(state.self());
    if (own != null) {
      own.heardCommit(index, log.firstIndex());
    }
    leader.poke();
  }

  /// Whether a follower is waiting for a commit index that the leader has yet to apply.
  boolean awaitsApplied(Leader leader) {
    if (log.applied() < log.commit()
        && (state.config().broadcastCommit() || leader.transfer().isActive())) {
      return true;
    }
    for (PeerProgress progress : leader.progress().all()) {
      if (progress.readIndex() > log.applied()) {
        return true;
      }
    }
    return false;
  }

  // Responses.

  void onHeartbeatReply(HeartbeatReply message) {
    if (state.role() instanceof Leader leader) {
      PeerProgress progress = leader.progress().get(message.from());
      if (progress != null) {
        progress.heard();
        progress.heardCommit(message.commit(), log.firstIndex());
        progress.answered(message.round(), leader.timerRound(), log.lastIndex());
        leader.poke();
        confirmRounds(leader);
        transfers.onReply(leader, progress);
        maybeStepDownAfterRemoval(leader);
      }
    }
  }

  void onAppendReply(AppendReply message) {
    if (state.role() instanceof Leader leader) {
      PeerProgress progress = leader.progress().get(message.from());
      if (progress != null) {
        progress.heard();
        leader.poke();
        if (message.reject()) {
          progress.rejected(message.index(), lastPossibleMatch(message));
        } else if (progress.accepted(message.index(), log.firstIndex())) {
          maybeCommit(leader);
        }
        progress.heardCommit(message.commit(), log.firstIndex());
        transfers.onReply(leader, progress);
        maybeStepDownAfterRemoval(leader);
      }
    }
  }

  /// The follower's hint skips its entries with terms above ours; this skips our entries with terms
  /// above the hint's.
  private long lastPossibleMatch(AppendReply rejection) {
    return rejection.hintTerm() == 0
        ? rejection.hintIndex()
        : log.lastPossibleMatch(rejection.hintIndex(), rejection.hintTerm());
  }

  void onUnreachable(long peer) {
    if (state.role() instanceof Leader leader) {
      PeerProgress progress = leader.progress().get(peer);
      if (progress != null) {
        progress.unreachable();
        leader.poke();
      }
    }
  }

  void onGone(long peer) {
    if (state.role() instanceof Leader leader) {
      PeerProgress progress = leader.progress().get(peer);
      if (progress != null) {
        progress.giveUp();
      }
    }
  }

  void onSnapshotStatus(long peer, SnapshotStatus status) {
    if (state.role() instanceof Leader leader) {
      PeerProgress progress = leader.progress().get(peer);
      if (progress != null) {
        progress.snapshotEnded(status == SnapshotStatus.DELIVERED);
        leader.poke();
      }
    }
  }

  // Committing.

  /// Updates the leader's own match index after its log is persisted.
  void onLogPersisted(Leader leader) {
    PeerProgress own = leader.progress().get(state.self());
    if (own != null) {
      own.ownLogDurable(log.persisted());
    }
    maybeCommit(leader);
  }

  /// A removed or demoted leader keeps leading until a quorum of the new voters knows that the
  /// change is committed; before that they may be unable to elect a leader without it. It then
  /// transfers to the one of them with the longest log.
  private void maybeStepDownAfterRemoval(Leader leader) {
    if (state.effectiveConfiguration().isVoter(state.self())
        || leader.progress().knownCommit() < leader.lastChange()) {
      return;
    }
    sendPending(leader);
    PeerProgress successor = null;
    for (PeerProgress progress : leader.progress().all()) {
      if (!progress.isLearner()
          && progress.committed() >= leader.lastChange()
          && (successor == null || progress.match() > successor.match())) {
        successor = progress;
      }
    }
    if (successor != null) {
      state.out().send(new TimeoutNow(state.self(), successor.peer(), state.term()));
    }
    state.become(new Follower(0), Transition.Cause.REMOVED);
  }

  /// Switches to the quorum of a new configuration.
  void onConfChange(Leader leader) {
    leader.progress().reconfigure(state.effectiveConfiguration(), log.lastIndex());
    transfers.onConfChange(leader);
    onLogPersisted(leader);
    confirmRounds(leader);
    leader.poke();
    maybeStepDownAfterRemoval(leader);
  }

  /// Commits by counting replicas only for entries of the current term; earlier ones commit with
  /// them (Raft paper 5.4.2).
  private void maybeCommit(Leader leader) {
    long quorumIndex = leader.progress().committed();
    long index =
        Math.min(quorumIndex, state.policy().commitLimit(quorumIndex, leader.progress()::match));
    if (index > log.commit() && log.term(index) == state.term() && log.commitTo(index)) {
      leader.uncommitted().committed(index);
      leader.poke();
    }
  }
}

package dev.cairn.raft;

import dev.cairn.raft.Message.Append;
import dev.cairn.raft.Message.AppendReply;
import dev.cairn.raft.Message.Heartbeat;
import dev.cairn.raft.Message.InstallSnapshot;
import dev.cairn.raft.Message.TimeoutNow;
import dev.cairn.raft.Message.VoteReply;
import dev.cairn.raft.Message.VoteRequest;
import dev.cairn.raft.Transition.Cause;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.RaftLog;
import dev.cairn.raft.progress.ProgressTable;
import dev.cairn.raft.quorum.PeerSet;
import dev.cairn.raft.role.Candidate;
import dev.cairn.raft.role.Follower;
import dev.cairn.raft.role.Leader;
import dev.cairn.raft.role.PreCandidate;
import dev.cairn.raft.role.UncommittedWindow;
import dev.cairn.raft.role.Votes;

/// Handles terms, pre-votes, elections and votes (Raft paper 5.2 and 5.4.1; thesis 4.2.3 and 9.6).
///
/// A peer grants its vote if the candidate's term is at least its own, it has not voted for another
/// peer in that term, and the candidate's log is at least as up to date. Except in a leader
/// transfer, it must also not have heard from a leader within the minimum election timeout, or
/// within that leader's lease if it is longer.
final class ElectionHandler {
  /// A peer that avoids leadership may have the only complete log, so it cannot wait forever.
  private static final int DEFERRED_ELECTION_TIMEOUTS = 6;

  private final PeerState state;
  private final RaftLog log;
  private final LeaderReplication replication;
  private long leaderlessTicks;

  ElectionHandler(PeerState state, LeaderReplication replication) {
    this.state = state;
    this.log = state.log();
    this.replication = replication;
  }

  // Terms.

  /// Compares terms and adopts a higher one. Returns whether to process the message.
  boolean checkTerm(Message message) {
    if (message.term() == state.term()) {
      return true;
    }
    return message.term() > state.term() ? onHigherTerm(message) : onLowerTerm(message);
  }

  private boolean onHigherTerm(Message message) {
    boolean isPreVoteRequest = message instanceof VoteRequest request && request.pre();
    boolean isPreVoteGrant = message instanceof VoteReply reply && reply.pre() && !reply.rejected();
    if (isPreVoteRequest || isPreVoteGrant) {
      return true;
    }
    if (message instanceof VoteRequest request && isBlockedByLease(request)) {
      return false;
    }
    state.enterTerm(message.term(), 0);
    state.become(new Follower(isFromLeader(message) ? message.from() : 0), Cause.HIGHER_TERM);
    return true;
  }

  private static boolean isFromLeader(Message message) {
    return message instanceof Append
        || message instanceof Heartbeat
        || message instanceof InstallSnapshot;
  }

  /// Replies to a stale leader or candidate with the current term, which it might otherwise never
  /// learn: for example when a follower raised its term during a partition.
  private boolean onLowerTerm(Message message) {
    if (isFromLeader(message)) {
      state.sendAfterTermVoteDurable(
          new AppendReply(
              state.self(), message.from(), state.term(), 0, true, 0, 0, state.reportedCommit()));
    } else if (message instanceof VoteRequest request) {
      state.sendAfterTermVoteDurable(voteReply(request.from(), state.term(), request.pre(), true));
    }
    return false;
  }

  private boolean isBlockedByLease(VoteRequest request) {
    return !request.transfer()
        && (state.isInLeaderLease()
            || (state.role() instanceof Leader && state.config().hasLeaderStickiness()));
  }

  // Campaigns.

  void tick() {
    if (state.role() instanceof Follower follower) {
      follower.reads().tick(state.config().electionTicks(), state.out()::dropRead);
    }
    // A candidate waits for its own vote to be persisted; campaigning again would void it.
    boolean immediately = state.role() instanceof Follower && state.leader() == 0 && isSoleVoter();
    leaderlessTicks = state.leader() == 0 ? leaderlessTicks + 1 : 0;
    if (!immediately && state.electionTimedOut() && state.isInLongLease()) {
      // A random wait, so that the voters do not all campaign at the end of the lease.
      state.shortenElectionTimeout();
    } else if ((immediately || state.electionTimedOut()) && isPromotable() && !defersCampaign()) {
      campaign();
    } else if (state.electionTimedOut() && state.leader() != 0) {
      // A peer that cannot campaign must still forget a leader that has failed or removed it.
      state.become(new Follower(0), Cause.LEADER_SILENT);
    }
  }

  private boolean defersCampaign() {
    return state.policy().avoidsLeadership()
        && leaderlessTicks < (long) DEFERRED_ELECTION_TIMEOUTS * state.config().electionTicks();
  }

  /// Campaigns immediately, unless voting for itself would violate a leader's lease.
  boolean campaignNow() {
    if (state.role() instanceof Leader
        || !isPromotable()
        || (state.isInLeaderLease() && !isSoleVoter())) {
      return false;
    }
    campaign();
    return true;
  }

  /// The leader has been silent for longer than the election timeout, measured by the clock because
  /// ticks stop during hibernation.
  void onLeaderSilent() {
    if (state.role() instanceof Follower follower && follower.leader() != 0) {
      state.expireShortLease();
      state.shortenElectionTimeout();
    }
  }

  /// Like a campaign after the election timeout, but as soon as no lease forbids it.
  void campaignEarly() {
    boolean mayRestart = state.role() instanceof Follower || state.role() instanceof PreCandidate;
    if (mayRestart && !defersCampaign()) {
      var _ = campaignNow();
    }
  }

  /// Whether this is the only voter and no pending conf change could have added another.
  private boolean isSoleVoter() {
    return state.configuration().isSoleVoter(state.self()) && !log.hasPendingChange();
  }

  private boolean isPromotable() {
    return state.effectiveConfiguration().isVoter(state.self())
        && !log.isRestoring()
        && !log.hasCommittedPendingChange();
  }

  private void campaign() {
    if (state.config().preVote()) {
      startPreVote();
    } else {
      becomeCandidate(false);
    }
  }

  private void startPreVote() {
    Votes votes = new Votes();
    state.become(new PreCandidate(votes), Cause.CAMPAIGN);
    votes.record(state.self(), true);
    state.requestPreVotes();
    tallyVotes();
  }

  private void becomeCandidate(boolean transfer) {
    state.enterTerm(state.term() + 1, state.self());
    state.become(new Candidate(new Votes()), transfer ? Cause.TRANSFER : Cause.CAMPAIGN);
    PeerSet voters = state.effectiveConfiguration().allVoters();
    for (int i = 0; i < voters.size(); i++) {
      if (voters.get(i) != state.self()) {
        state
            .out()
            .sendAfterPersisted(state.voteRequest(voters.get(i), state.term(), false, transfer));
      }
    }
  }

  void onTimeoutNow(TimeoutNow message) {
    if (state.policy().avoidsLeadership()) {
      return;
    }
    boolean isNotCampaigning =
        state.role() instanceof Follower || state.role() instanceof PreCandidate;
    if (isNotCampaigning && message.from() != state.self() && isPromotable()) {
      becomeCandidate(true);
    } else if (state.role() instanceof Follower follower) {
      follower.summon();
    }
  }

  /// Retries a deferred TimeoutNow, since the conf change that blocked it may now be applied.
  void onApplied() {
    if (state.role() instanceof Follower follower && follower.isSummoned() && isPromotable()) {
      becomeCandidate(true);
    }
  }

  /// Counts the candidate's own vote once it is persisted.
  void onPersisted() {
    if (state.role() instanceof Candidate candidate && state.isTermVoteDurable()) {
      candidate.votes().record(state.self(), true);
      tallyVotes();
    }
  }

  // Votes.

  void onVoteRequest(VoteRequest request) {
    if (request.pre() && request.from() == state.leader() && request.term() > state.term()) {
      // Our leader has stepped down or restarted, and either ends its lease.
      state.expireLeaderLease();
      state.become(new Follower(0), Cause.LEADER_SILENT);
      state.shortenElectionTimeout();
    }
    if (isBlockedByLease(request)) {
      return;
    }
    // Enter the candidate's term before using its commit index, which may conflict with entries
    // that our leader still sends.
    long candidateTerm = request.pre() ? request.term() - 1 : request.term();
    if (candidateTerm > state.term()) {
      state.enterTerm(candidateTerm, 0);
      state.become(new Follower(0), Cause.HIGHER_TERM);
    }
    maybeCommitConfChange(request.commit(), request.commitTerm());
    boolean canVote =
        state.vote() == request.from()
            || (state.vote() == 0 && state.leader() == 0)
            || (request.pre() && request.term() > state.term());
    boolean grant = canVote && log.isUpToDate(request.lastIndex(), request.lastTerm());
    if (grant && !request.pre()) {
      state.voteFor(request.from());
      state.restartElectionTimer();
    }
    state.sendAfterTermVoteDurable(
        voteReply(request.from(), grant ? request.term() : state.term(), request.pre(), !grant));
  }

  private VoteReply voteReply(long candidate, long term, boolean pre, boolean rejected) {
    // Granting a pre-vote does not move the candidate to our term, so withhold our commit index.
    long commit = pre && !rejected && term <= state.term() ? 0 : state.reportedCommit();
    return new VoteReply(state.self(), candidate, term, pre, rejected, commit, log.term(commit));
  }

  void onVoteReply(VoteReply reply) {
    if (maybeCommitConfChange(reply.commit(), reply.commitTerm())) {
      return;
    }
    switch (state.role()) {
      case PreCandidate preCandidate when reply.pre() -> {
        // A grant carries the requested term; ignore one from an earlier pre-vote.
        if (reply.rejected() || reply.term() == state.term() + 1) {
          preCandidate.votes().record(reply.from(), !reply.rejected());
          tallyVotes();
        }
      }
      case Candidate candidate when !reply.pre() -> {
        candidate.votes().record(reply.from(), !reply.rejected());
        tallyVotes();
        if (reply.rejected() && state.role() instanceof Candidate && state.config().preVote()) {
          // It just won the pre-vote, so this is a split vote: retry soon. Without pre-vote, fast
          // retries by a peer with a short log would block every election.
          state.shortenElectionTimeout();
        }
      }
      case Follower _, PreCandidate _, Candidate _, Leader _ -> {}
    }
  }

  /// Adopts a commit index from a vote message, which is valid from any sender in any term. If that
  /// commits a pending conf change, ends the campaign, which may depend on removed voters, and
  /// returns true.
  private boolean maybeCommitConfChange(long commit, long commitTerm) {
    if (state.role() instanceof Leader
        || !log.matches(commit, commitTerm)
        || !log.commitTo(commit)
        || !log.hasCommittedPendingChange()) {
      return false;
    }
    if (!(state.role() instanceof Follower)) {
      state.become(new Follower(0), Cause.LOST);
    }
    return true;
  }

  private void tallyVotes() {
    Votes votes =
        switch (state.role()) {
          case PreCandidate preCandidate -> preCandidate.votes();
          case Candidate candidate -> candidate.votes();
          case Follower _, Leader _ -> new Votes();
        };
    switch (votes.result(state.effectiveConfiguration().quorum())) {
      case PENDING -> {}
      case LOST -> state.become(new Follower(0), Cause.LOST);
      case WON -> {
        if (state.role() instanceof PreCandidate) {
          becomeCandidate(false);
        } else {
          becomeLeader();
        }
      }
    }
  }

  private void becomeLeader() {
    leaderlessTicks = 0;
    RaftConfig config = state.config();
    long termStart = log.lastIndex() + 1;
    long lastChange = Math.max(log.lastPendingChange(), log.lastDecidedChange());
    log.append(Entry.empty(state.term(), termStart));
    ProgressTable progress = new ProgressTable(config.maxInflight());
    progress.reconfigure(state.effectiveConfiguration(), termStart);
    Leader leader =
        new Leader(
            termStart, lastChange, progress, new UncommittedWindow(config.maxUncommittedBytes()));
    state.become(leader, Cause.WON);
    replication.onBecomeLeader(leader);
  }
}

package dev.cairn.raft;

import dev.cairn.raft.Message.VoteRequest;
import dev.cairn.raft.invariant.Invariant;
import dev.cairn.raft.log.HardState;
import dev.cairn.raft.log.RaftLog;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.quorum.PeerSet;
import dev.cairn.raft.role.Candidate;
import dev.cairn.raft.role.Follower;
import dev.cairn.raft.role.Leader;
import dev.cairn.raft.role.PreCandidate;
import dev.cairn.raft.role.Role;

/// The state shared by all handlers of a peer: term, vote, role, configuration, log, timers and
/// outbox. Every role change goes through `become`; [dev.cairn.raft.role.RoleKind] lists the legal
/// ones.
final class PeerState {
  private final RaftConfig config;
  private final long self;
  private final RaftLog log;
  private final Outbox out;
  private final ElectionJitter jitter;
  private long term;
  private long vote;
  private Role role = new Follower(0);
  private ConfState configuration;
  private PeerSet failedPeers = PeerSet.EMPTY;
  private ConfState effectiveConfiguration;
  private int electionElapsed;
  private int electionTimeout;
  private int ticksWithoutLeader;
  private int longLeaseTicksLeft;
  private long roundStarted;
  private RaftPolicy policy = RaftPolicy.NONE;

  PeerState(
      RaftConfig config,
      long self,
      HardState stored,
      ConfState configuration,
      RaftLog log,
      ElectionJitter jitter) {
    Invariant.check(self != 0, "peer id must not be 0");
    this.config = config;
    this.self = self;
    this.log = log;
    this.out = new Outbox(stored);
    this.jitter = jitter;
    this.term = stored.term();
    this.vote = stored.vote();
    this.configuration = configuration;
    this.effectiveConfiguration = configuration;
    // The last contact with a leader is not persisted, so after a restart assume that its lease is
    // live. A peer that never saw an election has no lease to respect.
    this.ticksWithoutLeader = stored.term() <= RaftConfig.INITIAL_TERM ? config.electionTicks() : 0;
    restartElectionTimer();
  }

  RaftConfig config() {
    return config;
  }

  RaftPolicy policy() {
    return policy;
  }

  void setPolicy(RaftPolicy next) {
    policy = next;
  }

  long self() {
    return self;
  }

  RaftLog log() {
    return log;
  }

  Outbox out() {
    return out;
  }

  long term() {
    return term;
  }

  long vote() {
    return vote;
  }

  Role role() {
    return role;
  }

  ConfState configuration() {
    return configuration;
  }

  void setConfiguration(ConfState next) {
    configuration = next;
    updateEffectiveConfiguration();
  }

  /// The configuration used for elections and commits. In unsafe recovery (force leader) it
  /// excludes the failed peers if the others have no quorum without them.
  ConfState effectiveConfiguration() {
    return effectiveConfiguration;
  }

  /// Sets the permanently failed peers. Returns whether the effective configuration changed.
  boolean setFailedPeers(PeerSet peers) {
    var before = effectiveConfiguration;
    failedPeers = peers;
    updateEffectiveConfiguration();
    return !effectiveConfiguration.equals(before);
  }

  private void updateEffectiveConfiguration() {
    boolean survivorsHaveQuorum = configuration.quorum().has(peer -> !failedPeers.contains(peer));
    effectiveConfiguration =
        survivorsHaveQuorum ? configuration : configuration.without(failedPeers, self);
  }

  HardState hardState() {
    return new HardState(term, vote, log.commit());
  }

  /// The known leader of this term, or 0.
  long leader() {
    return switch (role) {
      case Follower follower -> follower.leader();
      case PreCandidate _, Candidate _ -> 0;
      case Leader _ -> self;
    };
  }

  // Roles and terms.

  void become(Role next, Transition.Cause cause) {
    Invariant.check(
        role.kind().mayBecome(next.kind()),
        "illegal role transition from " + role.kind() + " to " + next.kind() + " in term " + term);
    switch (role) {
      case Follower follower -> follower.reads().drain(out::dropRead);
      case Leader leader ->
          leader
              .reads()
              .drain(read -> {
                if (read.from() == self) {
                  out.dropRead(read.id());
                }
              });
      case PreCandidate _, Candidate _ -> {}
    }
    role = next;
    restartElectionTimer();
    out.transition(new Transition(next.kind(), term, leader(), cause));
  }

  /// Enters a higher term with a vote for `votedFor`, or 0 for none.
  void enterTerm(long next, long votedFor) {
    Invariant.check(next > term, "term must increase: new, current", next, term);
    term = next;
    vote = votedFor;
  }

  void voteFor(long peer) {
    Invariant.check(vote == 0 || vote == peer, "two votes in one term: first, second", vote, peer);
    vote = peer;
  }

  // Timers.

  void tickTimers() {
    electionElapsed++;
    if (ticksWithoutLeader < config.electionTicks()) {
      ticksWithoutLeader++;
    }
    if (longLeaseTicksLeft > 0) {
      longLeaseTicksLeft--;
    }
  }

  boolean electionTimedOut() {
    return electionElapsed >= electionTimeout;
  }

  void restartElectionTimer() {
    electionElapsed = 0;
    electionTimeout = jitter.pick(config.electionTicks(), 2 * config.electionTicks());
  }

  /// Sets a short, randomized election timeout.
  void shortenElectionTimeout() {
    electionElapsed = 0;
    int soonest = config.heartbeatTicks();
    electionTimeout = jitter.pick(soonest, soonest + Math.max(1, config.electionTicks() / 2));
  }

  /// Respects the leader's lease for `ticks` from now, if that is longer than the election timeout.
  void respectLease(int ticks) {
    longLeaseTicksLeft = ticks > config.electionTicks() ? ticks : 0;
  }

  /// Whether a lease that outlasts this peer's election timeout may still be valid.
  boolean isInLongLease() {
    return longLeaseTicksLeft > 0;
  }

  /// Stops respecting a lease that ends within the election timeout.
  void expireShortLease() {
    ticksWithoutLeader = config.electionTicks();
  }

  /// Stops respecting the leader's lease.
  void expireLeaderLease() {
    expireShortLease();
    longLeaseTicksLeft = 0;
  }

  void onLeaderContact() {
    electionElapsed = 0;
    ticksWithoutLeader = 0;
    if (electionTimeout < config.electionTicks()) {
      restartElectionTimer();
    }
  }

  /// Whether it heard from a leader within the minimum election timeout or that leader's longer
  /// lease, and so must not help elect another. This holds across term changes, as the lease does.
  boolean isInLeaderLease() {
    return config.hasLeaderStickiness()
        && (ticksWithoutLeader < config.electionTicks() || isInLongLease());
  }

  // Heartbeat rounds, numbered over the node's lifetime.

  long roundStarted() {
    return roundStarted;
  }

  long nextRound() {
    return ++roundStarted;
  }

  long roundConfirmed() {
    return role instanceof Leader leader ? leader.confirmedRound() : 0;
  }

  // Messages.

  /// Asks all other voters for a pre-vote in the next term.
  void requestPreVotes() {
    PeerSet voters = effectiveConfiguration.allVoters();
    for (int i = 0; i < voters.size(); i++) {
      if (voters.get(i) != self) {
        out.send(voteRequest(voters.get(i), term + 1, true, false));
      }
    }
  }

  VoteRequest voteRequest(long peer, long forTerm, boolean pre, boolean transfer) {
    long commit = reportedCommit();
    return new VoteRequest(
        self,
        peer,
        forTerm,
        pre,
        log.lastIndex(),
        log.lastTerm(),
        transfer,
        commit,
        log.term(commit));
  }

  boolean isTermVoteDurable() {
    return out.isTermVoteDurable(hardState());
  }

  /// Sends a message once the term and vote are durable.
  void sendAfterTermVoteDurable(Message message) {
    if (isTermVoteDurable()) {
      out.send(message);
    } else {
      out.sendAfterPersisted(message);
    }
  }

  /// Sends a message once the log up to `index` is durable too.
  void sendAfterLogDurable(Message message, long index) {
    if (index <= log.persisted()) {
      sendAfterTermVoteDurable(message);
    } else {
      out.sendAfterPersisted(message);
    }
  }

  /// Whether the leader has committed an entry of its term, so that its commit index is current.
  boolean hasCommittedInTerm(Leader leader) {
    return log.commit() >= leader.termStart();
  }

  /// The commit index reported to other peers, capped at the applied index. Followers therefore
  /// never serve data that the leader's lease reads cannot see yet, and a peer that reports a conf
  /// change still knows it after a crash.
  long reportedCommit() {
    return Math.min(log.commit(), log.applied());
  }

  /// The commit index that a leader sends to its followers: [#reportedCommit], except that a
  /// transfer also announces a committed configuration change that the leader has not applied. The
  /// target must apply it, and the leader's disk may be hung. No lease is allowed until the leader
  /// has applied that change, so followers still never get ahead of lease reads.
  long announcedCommit() {
    return role instanceof Leader leader && leader.transfer().isActive()
        ? Math.max(reportedCommit(), Math.min(log.commit(), log.lastPendingChange()))
        : reportedCommit();
  }
}

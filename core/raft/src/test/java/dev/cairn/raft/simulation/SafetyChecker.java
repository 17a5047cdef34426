package dev.cairn.raft.simulation;

import dev.cairn.raft.Message;
import dev.cairn.raft.ReadReady;
import dev.cairn.raft.Ready;
import dev.cairn.raft.Transition;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.EntryKind;
import dev.cairn.raft.log.HardState;
import dev.cairn.raft.membership.ConfState;
import dev.cairn.raft.role.RoleKind;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// Checks every observed event against Raft's safety properties (Raft paper figure 3). Logs are
/// compared by prefix hashes, so each check covers only what changed.
final class SafetyChecker {
  private record EntryId(long index, long term) {}

  private record Ballot(long voter, long term) {}

  private final Map<EntryId, Long> prefixes = new HashMap<>();
  private final Map<Long, Long> leaders = new HashMap<>();
  private final Map<Ballot, Long> votes = new HashMap<>();
  private final Map<Long, ConfState> configurations = new HashMap<>();
  private final TreeMap<Long, Long> committedByTerm = new TreeMap<>();
  private long[] committed = new long[256];
  private long maxCommitted;

  private final boolean trustsDisks;

  /// @param trustsDisks whether to check sent messages against the disk; false if the mutant breaks
  ///   the disk
  SafetyChecker(long initialIndex, boolean trustsDisks) {
    this.maxCommitted = initialIndex;
    this.trustsDisks = trustsDisks;
  }

  static long mix(long prefix, Entry entry) {
    long hash = prefix * 0x9E3779B97F4A7C15L + entry.hashCode();
    hash ^= entry.kind() == EntryKind.CHANGE ? 0x5555 : 0;
    return hash ^ (hash >>> 29);
  }

  /// The highest commit index of any peer so far.
  long maxCommitted() {
    return maxCommitted;
  }

  /// The hash of the committed log up to this index.
  long committedPrefix(long index) {
    require(index <= maxCommitted, "no peer committed " + index);
    return committed[Math.toIntExact(index)];
  }

  private static void require(boolean holds, String violation) {
    if (!holds) {
      throw new SafetyViolation(violation);
    }
  }

  /// Checks an output, whose entries are already in the peer's log.
  void checkOutput(SimPeer peer, Ready output) {
    for (Entry entry : output.entries()) {
      Long before =
          prefixes.putIfAbsent(
              new EntryId(entry.index(), entry.term()), peer.prefix(entry.index()));
      require(
          before == null || before == peer.prefix(entry.index()),
          "log matching: " + entry + " of peer " + peer.id() + " has another past");
    }
    checkCommit(peer);
    for (Transition transition : output.transitions()) {
      if (transition.role() == RoleKind.LEADER) {
        checkLeader(peer, transition.term());
      }
    }
    if (trustsDisks) {
      output.messages().forEach(message -> checkDurable(peer, message));
    }
    for (Entry entry : output.committed()) {
      require(peer.disk().holds(entry), entry + " is to be applied and not durable at " + peer);
    }
  }

  private void checkCommit(SimPeer peer) {
    long commit = peer.node().commit();
    if (commit <= maxCommitted) {
      require(
          commit < peer.firstKnownPrefix() || peer.prefix(commit) == committedPrefix(commit),
          "state machine safety: two committed logs differ at " + commit + ", see " + peer);
      return;
    }
    require(
        peer.prefix(maxCommitted) == committedPrefix(maxCommitted),
        "state machine safety: " + peer + " commits over a committed " + maxCommitted);
    if (committed.length <= commit) {
      committed = Arrays.copyOf(committed, Math.toIntExact(commit * 2));
    }
    for (long index = maxCommitted + 1; index <= commit; index++) {
      committed[Math.toIntExact(index)] = peer.prefix(index);
    }
    maxCommitted = commit;
    committedByTerm.merge(peer.node().term(), commit, Math::max);
  }

  private void checkLeader(SimPeer peer, long term) {
    Long other = leaders.putIfAbsent(term, peer.id());
    require(
        other == null,
        "election safety: peers " + other + " and " + peer.id() + " lead in term " + term);
    long must = 0;
    for (long index : committedByTerm.headMap(term).values()) {
      must = Math.max(must, index);
    }
    require(
        must == 0
            || (peer.lastIndex() >= must
                && (must < peer.firstKnownPrefix() || peer.prefix(must) == committedPrefix(must))),
        "leader completeness: " + peer + " leads term " + term + " without committed " + must);
  }

  /// The state behind a message sent immediately must already be durable.
  private static void checkDurable(SimPeer peer, Message message) {
    HardState durable = peer.disk().hardState();
    switch (message) {
      case Message.VoteReply reply when !reply.pre() && !reply.rejected() ->
          require(
              durable.term() == reply.term() && durable.vote() == reply.to(),
              "a vote left before it was durable: " + reply);
      case Message.AppendReply reply when !reply.reject() ->
          require(
              durable.term() >= reply.term() && peer.disk().lastIndex() >= reply.index(),
              "an acknowledgement left before it was durable: " + reply);
      case Message.VoteRequest request when !request.pre() ->
          require(durable.term() >= request.term(), "a campaign left at once: " + request);
      default -> {}
    }
  }

  void checkSent(Message message) {
    if (message instanceof Message.VoteReply reply && !reply.pre() && !reply.rejected()) {
      Long other = votes.putIfAbsent(new Ballot(reply.from(), reply.term()), reply.to());
      require(other == null || other == reply.to(), "a second vote: " + reply + ", " + other);
    }
  }

  /// Checks the state machine's hash after an entry is applied.
  void checkApplied(SimPeer peer, Entry entry, long state) {
    require(
        state == committedPrefix(entry.index()),
        "state machine safety: " + peer + " applied another " + entry);
    if (entry.kind() == EntryKind.CHANGE) {
      ConfState now = peer.configuration();
      ConfState before = configurations.putIfAbsent(entry.index(), now);
      require(before == null || before.equals(now), "two configurations at " + entry.index());
    }
  }

  /// Checks a read that started when the commit index was `committedBefore`.
  void checkRead(SimPeer peer, ReadReady ready, long committedBefore) {
    require(
        ready.index() >= committedBefore,
        "stale read at " + peer + ": " + ready + " though " + committedBefore + " was committed");
  }

  /// Checks a peer that considers its lease valid.
  void checkLease(SimPeer peer) {
    require(
        peer.node().commit() >= maxCommitted,
        "stale lease: " + peer + " though " + maxCommitted + " is committed");
  }
}

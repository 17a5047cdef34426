package dev.cairn.raft;

import dev.cairn.raft.Message.Append;
import dev.cairn.raft.Message.AppendReply;
import dev.cairn.raft.Message.Heartbeat;
import dev.cairn.raft.Message.HeartbeatReply;
import dev.cairn.raft.Message.InstallSnapshot;
import dev.cairn.raft.Transition.Cause;
import dev.cairn.raft.invariant.Invariant;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.RaftLog;
import dev.cairn.raft.log.SnapshotMeta;
import dev.cairn.raft.role.Follower;
import dev.cairn.raft.role.Leader;
import java.util.List;

/// The follower's side of log replication: handles appends, heartbeats and snapshots (Raft paper
/// 5.3 and 7).
final class FollowerReplication {
  private final PeerState state;
  private final RaftLog log;
  private long reportedConfChangeIndex;
  private long leaderCommit;

  FollowerReplication(PeerState state) {
    this.state = state;
    this.log = state.log();
    this.reportedConfChangeIndex = log.lastDecidedChange();
  }

  private void onLeaderMessage(long leader) {
    Invariant.check(
        !(state.role() instanceof Leader),
        "two leaders in one term: other leader, term",
        leader,
        state.term());
    if (state.leader() != leader) {
      Invariant.check(
          state.leader() == 0, "two leaders in one term: known, sender", state.leader(), leader);
      state.become(new Follower(leader), Cause.LEADER_HEARD);
    }
    state.onLeaderContact();
  }

  void onHeartbeat(Heartbeat message) {
    onLeaderMessage(message.from());
    leaderCommit = Math.max(leaderCommit, message.committed());
    log.commitTo(message.commit());
    state.sendAfterTermVoteDurable(
        new HeartbeatReply(
            state.self(), message.from(), state.term(), message.round(), state.reportedCommit()));
  }

  /// The highest commit index received from a leader, which may be past the end of this log.
  long leaderCommit() {
    return leaderCommit;
  }

  void onAppend(Append message) {
    onLeaderMessage(message.from());
    leaderCommit = Math.max(leaderCommit, message.commit());
    checkOrder(message.prevIndex(), message.entries());
    long matchIndex = maybeAppend(message.prevIndex(), message.prevTerm(), message.entries());
    if (matchIndex < 0) {
      reject(message);
    } else {
      log.commitTo(Math.min(message.commit(), matchIndex));
      accept(message.from(), matchIndex);
    }
  }

  private long maybeAppend(long prevIndex, long prevTerm, List<Entry> entries) {
    if (prevIndex >= log.commit()) {
      return log.merge(prevIndex, prevTerm, entries);
    }
    // The sender has every committed entry, so the logs match up to the commit index, even where
    // ours is compacted.
    long skipped = Math.min(log.commit() - prevIndex, entries.size());
    long commit = log.commit();
    return log.merge(
        commit, log.term(commit), entries.subList(Math.toIntExact(skipped), entries.size()));
  }

  /// Appends entries that the application knows are committed, without a leader. This is safe in
  /// any role, because any conflicting entry is uncommitted. Returns false if there is a gap before
  /// them.
  boolean appendCommitted(long prevIndex, long prevTerm, List<Entry> entries) {
    checkOrder(prevIndex, entries);
    if (maybeAppend(prevIndex, prevTerm, entries) < 0) {
      return false;
    }
    log.commitTo(prevIndex + entries.size());
    return true;
  }

  private static void checkOrder(long prevIndex, List<Entry> entries) {
    long index = prevIndex;
    for (Entry entry : entries) {
      index++;
      Invariant.check(
          entry.index() == index,
          "appended entries are not contiguous: index, expected",
          entry.index(),
          index);
    }
  }

  private void accept(long leader, long index) {
    state.sendAfterLogDurable(
        new AppendReply(
            state.self(), leader, state.term(), index, false, 0, 0, state.reportedCommit()),
        index);
  }

  /// Reports an applied conf change immediately instead of on the next heartbeat, because the
  /// leader waits for a quorum to know of it.
  void reportAppliedConfChange() {
    long change = log.lastDecidedChange();
    if (change > reportedConfChangeIndex && change <= log.applied()) {
      reportedConfChangeIndex = change;
      if (state.leader() != 0) {
        accept(state.leader(), log.applied());
      }
    }
  }

  private void reject(Append message) {
    long hint = log.lastPossibleMatch(message.prevIndex(), message.prevTerm());
    state.sendAfterTermVoteDurable(
        new AppendReply(
            state.self(),
            message.from(),
            state.term(),
            message.prevIndex(),
            true,
            hint,
            log.term(hint),
            state.reportedCommit()));
  }

  void onInstallSnapshot(InstallSnapshot message) {
    onLeaderMessage(message.from());
    SnapshotMeta meta = message.meta();
    leaderCommit = Math.max(leaderCommit, meta.index());
    if (meta.index() > log.commit()) {
      if (log.matches(meta.index(), meta.term())) {
        log.commitTo(meta.index());
      } else if (meta.configuration().contains(state.self())) {
        log.restore(meta);
        state.setConfiguration(meta.configuration());
      }
    }
    accept(message.from(), log.commit());
  }
}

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
final class Following {
  private final PeerState state;
  private final RaftLog log;
  private long toldOfChange;
  private long heardCommit;

  Following(PeerState state) {
    this.state = state;
    this.log = state.log();
    this.toldOfChange = log.lastDecidedChange();
  }

  private void hear(long leader) {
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
    state.heardLeader();
  }

  void onHeartbeat(Heartbeat message) {
    hear(message.from());
    heardCommit = Math.max(heardCommit, message.committed());
    log.commitTo(message.commit());
    state.sendOncePromised(
        new HeartbeatReply(
            state.self(), message.from(), state.term(), message.round(), state.toldCommit()));
  }

  /// The highest commit index received from a leader, which may be past the end of this log.
  long heardCommit() {
    return heardCommit;
  }

  void onAppend(Append message) {
    hear(message.from());
    heardCommit = Math.max(heardCommit, message.commit());
    checkOrder(message.prevIndex(), message.entries());
    long agreed = merge(message.prevIndex(), message.prevTerm(), message.entries());
    if (agreed < 0) {
      reject(message);
    } else {
      log.commitTo(Math.min(message.commit(), agreed));
      accept(message.from(), agreed);
    }
  }

  private long merge(long prevIndex, long prevTerm, List<Entry> entries) {
    if (prevIndex >= log.commit()) {
      return log.merge(prevIndex, prevTerm, entries);
    }
    // The sender has every committed entry, so the logs match up to the commit index, even where
    // ours is compacted.
    long known = Math.min(log.commit() - prevIndex, entries.size());
    long commit = log.commit();
    return log.merge(
        commit, log.term(commit), entries.subList(Math.toIntExact(known), entries.size()));
  }

  /// Appends entries that the application knows are committed, without a leader. This is safe in
  /// any role, because any conflicting entry is uncommitted. Returns false if there is a gap before
  /// them.
  boolean learn(long prevIndex, long prevTerm, List<Entry> entries) {
    checkOrder(prevIndex, entries);
    if (merge(prevIndex, prevTerm, entries) < 0) {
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
    state.sendOnceDurable(
        new AppendReply(state.self(), leader, state.term(), index, false, 0, 0, state.toldCommit()),
        index);
  }

  /// Reports an applied conf change immediately instead of on the next heartbeat, because the
  /// leader waits for a quorum to know of it.
  void tellOfChange() {
    long change = log.lastDecidedChange();
    if (change > toldOfChange && change <= log.applied()) {
      toldOfChange = change;
      if (state.leader() != 0) {
        accept(state.leader(), log.applied());
      }
    }
  }

  private void reject(Append message) {
    long hint = log.lastPossibleMatch(message.prevIndex(), message.prevTerm());
    state.sendOncePromised(
        new AppendReply(
            state.self(),
            message.from(),
            state.term(),
            message.prevIndex(),
            true,
            hint,
            log.term(hint),
            state.toldCommit()));
  }

  void onInstallSnapshot(InstallSnapshot message) {
    hear(message.from());
    SnapshotMeta meta = message.meta();
    heardCommit = Math.max(heardCommit, meta.index());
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

package dev.cairn.raft;

import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.SnapshotMeta;
import java.util.List;

/// A message between peers of one Raft group. Each maps to an `eraftpb.Message`.
///
/// Thread-safe: immutable.
public sealed interface Message {
  /// The sender's id.
  long from();

  /// The recipient's id.
  long to();

  /// The sender's term; for a pre-vote request or grant, the term that the candidate would enter.
  long term();

  /// AppendEntries (MsgAppend: index, log_term, entries, commit).
  ///
  /// @param prevIndex the index preceding the entries
  /// @param prevTerm the term at `prevIndex`
  /// @param entries contiguous; may be empty
  /// @param commit the leader's commit index
  record Append(
      long from,
      long to,
      long term,
      long prevIndex,
      long prevTerm,
      List<Entry> entries,
      long commit)
      implements Message {}

  /// The response to an append or snapshot (MsgAppendResponse: index, reject, reject_hint,
  /// log_term, commit).
  ///
  /// @param index if accepted, the follower's match index; if rejected, the request's `prevIndex`
  /// @param reject whether the follower has no matching entry at `prevIndex`
  /// @param hintIndex if rejected, the last index at which the logs may match
  /// @param hintTerm if rejected, the follower's term at `hintIndex`
  /// @param commit the follower's commit index, capped at its applied index
  record AppendReply(
      long from,
      long to,
      long term,
      long index,
      boolean reject,
      long hintIndex,
      long hintTerm,
      long commit)
      implements Message {}

  /// A heartbeat, which also confirms the sender's leadership (MsgHeartbeat: commit, context =
  /// round, index = committed).
  ///
  /// @param commit the leader's commit index, capped at the follower's match index
  /// @param committed the same without that cap; implies nothing about the follower's log
  /// @param round the heartbeat round
  record Heartbeat(long from, long to, long term, long commit, long committed, long round)
      implements Message {}

  /// The response to a heartbeat (MsgHeartbeatResponse: context = round, commit).
  ///
  /// @param round the round of the heartbeat
  /// @param commit the follower's commit index, capped at its applied index
  record HeartbeatReply(long from, long to, long term, long round, long commit)
      implements Message {}

  /// RequestVote (MsgRequestVote, MsgRequestPreVote: index, log_term, commit, reject_hint =
  /// commitTerm, context = transfer). It carries the commit index because a voter with a longer log
  /// may be unable to campaign until it learns that a conf change is committed.
  ///
  /// @param term the term of the election
  /// @param pre whether this is a pre-vote
  /// @param lastIndex the candidate's last log index
  /// @param lastTerm the term at `lastIndex`
  /// @param transfer whether this is a leader transfer, so voters ignore the leader's lease
  /// @param commit the candidate's commit index, capped at its applied index
  /// @param commitTerm the term at `commit`
  record VoteRequest(
      long from,
      long to,
      long term,
      boolean pre,
      long lastIndex,
      long lastTerm,
      boolean transfer,
      long commit,
      long commitTerm)
      implements Message {}

  /// The response to a vote request (MsgRequestVoteResponse, MsgRequestPreVoteResponse: reject,
  /// commit, log_term). It carries the commit index so that a rejected candidate learns of a
  /// committed conf change.
  ///
  /// @param term the request's term if granted, the voter's if rejected
  /// @param pre whether this answers a pre-vote
  /// @param commit the voter's commit index, capped at its applied index
  /// @param commitTerm the term at `commit`
  record VoteReply(
      long from, long to, long term, boolean pre, boolean rejected, long commit, long commitTerm)
      implements Message {}

  /// A snapshot that has been fully received and verified and may be installed (MsgSnapshot:
  /// snapshot). The application creates this message when it sends a snapshot that an output
  /// requested.
  ///
  /// @param term the leader's term when the snapshot was requested
  record InstallSnapshot(long from, long to, long term, SnapshotMeta meta) implements Message {}

  /// Tells the target of a leader transfer to campaign immediately (MsgTimeoutNow).
  record TimeoutNow(long from, long to, long term) implements Message {}

  /// A follower's request for a read index (MsgReadIndex: context = id).
  ///
  /// @param id the follower's id for the read
  record ReadIndexRequest(long from, long to, long term, long id) implements Message {}

  /// The leader's response with the read index (MsgReadIndexResp: index, context = id).
  ///
  /// @param id the id from the request
  /// @param index the index to apply before serving the read
  record ReadIndexReply(long from, long to, long term, long id, long index) implements Message {}
}

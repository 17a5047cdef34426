package dev.cairn.raft;

import dev.cairn.raft.invariant.Invariant;
import dev.cairn.raft.log.Entry;
import dev.cairn.raft.log.HardState;
import dev.cairn.raft.log.RaftLog;
import dev.cairn.raft.log.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Accumulates the next [Ready], and tracks whether the current term and vote are persisted.
final class Outbox {
  private List<Message> messages = new ArrayList<>();
  private List<Message> afterPersisted = new ArrayList<>();
  private List<ReadReady> reads = new ArrayList<>();
  private List<Long> droppedReads = new ArrayList<>();
  private List<Long> snapshotsWanted = new ArrayList<>();
  private List<Transition> transitions = new ArrayList<>();
  private HardState lastHardState;
  private long number;
  private long termVoteOutputNumber;
  private long persistedNumber;
  private long reportedStarted;
  private long reportedConfirmed;

  Outbox(HardState stored) {
    lastHardState = stored;
  }

  void send(Message message) {
    messages.add(message);
  }

  void sendAfterPersisted(Message message) {
    afterPersisted.add(message);
  }

  void read(ReadReady ready) {
    reads.add(ready);
  }

  void dropRead(long id) {
    droppedReads.add(id);
  }

  void requestSnapshot(long peer) {
    snapshotsWanted.add(peer);
  }

  void transition(Transition transition) {
    transitions.add(transition);
  }

  /// Whether this term and vote are durable.
  boolean isTermVoteDurable(HardState current) {
    return current.samePromise(lastHardState) && persistedNumber >= termVoteOutputNumber;
  }

  void onPersisted(long outputNumber) {
    Invariant.check(
        outputNumber <= number,
        "persisted an output that was never taken: output, last taken",
        outputNumber,
        number);
    persistedNumber = Math.max(persistedNumber, outputNumber);
  }

  boolean hasAny(HardState current, RaftLog log, long roundStarted, long roundConfirmed) {
    return !messages.isEmpty()
        || !afterPersisted.isEmpty()
        || !reads.isEmpty()
        || !droppedReads.isEmpty()
        || !snapshotsWanted.isEmpty()
        || !transitions.isEmpty()
        || !current.equals(lastHardState)
        || log.hasUnhanded()
        || log.hasCommitted()
        || log.wantsCommitSaved()
        || roundStarted != reportedStarted
        || roundConfirmed != reportedConfirmed;
  }

  Ready take(
      HardState current,
      RaftLog log,
      long maxCommittedBytes,
      long roundStarted,
      long roundConfirmed) {
    number++;
    boolean termVoteChanged = !current.samePromise(lastHardState);
    if (termVoteChanged) {
      termVoteOutputNumber = number;
    }
    boolean savesCommit = log.wantsCommitSaved();
    if (savesCommit) {
      log.saveCommit(number);
    }
    HardState changed = current.equals(lastHardState) && !savesCommit ? null : current;
    lastHardState = current;
    reportedStarted = roundStarted;
    reportedConfirmed = roundConfirmed;
    @Nullable SnapshotMeta snapshot = log.unhandedSnapshot();
    List<Entry> entries = log.handOut(number);
    Ready output =
        new Ready(
            number,
            changed,
            entries,
            snapshot,
            termVoteChanged || savesCommit || snapshot != null || !entries.isEmpty(),
            messages,
            afterPersisted,
            log.takeCommitted(maxCommittedBytes),
            reads,
            droppedReads,
            snapshotsWanted,
            roundStarted,
            roundConfirmed,
            transitions);
    reset();
    return output;
  }

  private void reset() {
    messages = new ArrayList<>();
    afterPersisted = new ArrayList<>();
    reads = new ArrayList<>();
    droppedReads = new ArrayList<>();
    snapshotsWanted = new ArrayList<>();
    transitions = new ArrayList<>();
  }
}

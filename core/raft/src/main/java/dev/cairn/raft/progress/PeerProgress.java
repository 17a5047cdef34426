package dev.cairn.raft.progress;

import dev.cairn.raft.progress.Progress.AwaitingSnapshot;
import dev.cairn.raft.progress.Progress.Probing;
import dev.cairn.raft.progress.Progress.Replicating;

/// The leader's replication progress for one peer. [Progress] lists its states.
public final class PeerProgress {
  private final long peer;
  private final int maxInflight;
  private boolean learner;
  private long match;
  private long next;
  private long committed;
  private long sentCommit;
  private long readIndex;
  private long sentRound;
  private long answeredRound;
  private long lastResendRound;
  private boolean emptyAppendDue;
  private boolean active = true;
  private boolean gone;
  private Progress progress = new Probing();

  PeerProgress(long peer, long next, boolean learner, int maxInflight) {
    this.peer = peer;
    this.next = next;
    this.learner = learner;
    this.maxInflight = maxInflight;
  }

  /// The peer's id.
  public long peer() {
    return peer;
  }

  /// The highest index at which the peer's durable log is known to match the leader's.
  public long match() {
    return match;
  }

  /// The first index of the next append.
  public long next() {
    return next;
  }

  /// The commit index that the peer reported.
  public long committed() {
    return committed;
  }

  /// The highest commit index sent to the peer.
  public long sentCommit() {
    return sentCommit;
  }

  /// The highest read index given to the peer.
  public long readIndex() {
    return readIndex;
  }

  /// Records a read index given to the peer.
  public void readsAt(long index) {
    readIndex = Math.max(readIndex, index);
  }

  /// The highest heartbeat round that the peer acknowledged.
  public long answeredRound() {
    return answeredRound;
  }

  /// Whether the peer responded since [#forgetActivity].
  public boolean isActive() {
    return active;
  }

  /// Whether the peer is a learner.
  public boolean isLearner() {
    return learner;
  }

  /// The replication state.
  public Progress progress() {
    return progress;
  }

  void setLearner(boolean learner) {
    this.learner = learner;
  }

  /// Marks the peer as recently active.
  public void heard() {
    active = true;
  }

  /// Clears the active flag for a new quorum check period.
  public void forgetActivity() {
    active = false;
  }

  /// Records the peer's commit index. Its log matches the leader's up to there, so replication
  /// resumes after it, without a snapshot if those entries are still in the log.
  public void heardCommit(long index, long firstIndex) {
    committed = Math.max(committed, index);
    boolean canSkipAhead =
        switch (progress) {
          case Probing _ -> next <= index;
          case Replicating _ -> false;
          case AwaitingSnapshot _ -> firstIndex <= index + 1;
        };
    if (canSkipAhead) {
      probeFrom(index + 1);
    }
  }

  /// Sets the leader's own match index to its persisted index.
  public void ownLogDurable(long persisted) {
    match = Math.max(match, persisted);
    next = Math.max(next, match + 1);
  }

  /// Records a heartbeat response. If the round started after the last append and that append is
  /// unacknowledged, schedules another to detect a lost message, at most once per timer round.
  public void answered(long round, long timerRound, long lastIndex) {
    answeredRound = Math.max(answeredRound, round);
    if (round > sentRound && lastResendRound < timerRound) {
      lastResendRound = timerRound;
      switch (progress) {
        case Probing probing -> probing.resume();
        case Replicating _ -> emptyAppendDue = match < lastIndex;
        case AwaitingSnapshot _ -> {}
      }
    }
  }

  /// Whether entries may be sent now.
  public boolean maySend() {
    return switch (progress) {
      case Probing probing -> !probing.isPaused();
      case Replicating replicating -> !replicating.inflights().isFull();
      case AwaitingSnapshot _ -> false;
    };
  }

  /// Whether an empty append is due, which the peer rejects if an earlier one was lost.
  public boolean mustNudge() {
    return emptyAppendDue;
  }

  /// Records an append sent up to index `last`; it was empty if `last` is before `next`. `bytes` is
  /// the size of its entries, which counts against the in-flight limit.
  public void sent(long last, long commit, long round, long bytes) {
    sentRound = round;
    sentCommit = Math.max(sentCommit, Math.min(commit, last));
    emptyAppendDue = false;
    switch (progress) {
      case Probing probing -> probing.pause();
      case Replicating replicating -> {
        if (last >= next) {
          next = last + 1;
          replicating.inflights().add(last, bytes);
        }
      }
      case AwaitingSnapshot _ ->
          throw new IllegalStateException(
              "sent an append to peer " + peer + ", which awaits a snapshot");
    }
  }

  /// Records that the peer's log matches up to `index`; `firstIndex` is the leader's first index.
  /// Returns whether the match index advanced.
  public boolean accepted(long index, long firstIndex) {
    boolean advanced = index > match;
    match = Math.max(match, index);
    next = Math.max(next, match + 1);
    switch (progress) {
      case Probing probing -> {
        if (advanced || index == match) {
          probing.resume();
          becomeReplicating();
        }
      }
      case Replicating replicating -> replicating.inflights().freeUpTo(index);
      case AwaitingSnapshot _ -> {
        if (advanced && match + 1 >= firstIndex) {
          becomeReplicating();
        }
      }
    }
    return advanced;
  }

  /// Records a rejected append at index `rejected`, with a possible match at `hint`. Returns false
  /// if the rejection is stale.
  public boolean rejected(long rejected, long hint) {
    return switch (progress) {
      case AwaitingSnapshot _ -> false;
      case Replicating _ -> {
        if (rejected <= match) {
          yield false;
        }
        probeFrom(match + 1);
        yield true;
      }
      case Probing _ -> {
        if (rejected != next - 1) {
          yield false;
        }
        probeFrom(Math.max(Math.min(rejected, hint + 1), match + 1));
        yield true;
      }
    };
  }

  /// Falls back to probing because messages to the peer are being lost.
  public void unreachable() {
    if (progress instanceof Replicating) {
      probeFrom(match + 1);
    }
  }

  /// Marks the peer as permanently gone: it gets no more messages and counts as inactive.
  public void giveUp() {
    gone = true;
  }

  /// Whether the peer is permanently gone.
  public boolean isGone() {
    return gone;
  }

  /// Waits for a snapshot that includes `applied`, because the next entry is compacted.
  public void awaitSnapshot(long applied) {
    emptyAppendDue = false;
    progress = new AwaitingSnapshot(applied);
  }

  /// Records the end of a snapshot transfer. Appends resume after the peer's next heartbeat
  /// response.
  public void snapshotEnded(boolean delivered) {
    if (progress instanceof AwaitingSnapshot awaiting) {
      probeFrom(delivered ? Math.max(match, awaiting.atLeast()) + 1 : match + 1);
      pauseProbing();
    }
  }

  /// Sends no more probes until the peer responds.
  public void pauseProbing() {
    if (progress instanceof Probing probing) {
      probing.pause();
    }
  }

  private void probeFrom(long index) {
    emptyAppendDue = false;
    next = index;
    progress = new Probing();
  }

  private void becomeReplicating() {
    next = match + 1;
    progress = new Replicating(maxInflight);
  }
}

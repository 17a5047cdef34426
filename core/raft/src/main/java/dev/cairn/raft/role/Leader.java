package dev.cairn.raft.role;

import dev.cairn.raft.progress.ProgressTable;
import dev.cairn.raft.read.LeaderReads;

/// The leader role: replication progress, pending reads and leader transfer state.
public final class Leader implements Role {
  private final long termStart;
  private final ProgressTable progress;
  private final UncommittedWindow uncommitted;
  private final LeaderReads reads = new LeaderReads();
  private final Transfer transfer = new Transfer();
  private int ticksSinceHeartbeat;
  private int ticksSinceQuorumCheck;
  private long timerRound;
  private long confirmedRound;
  private long lastChange;
  private long broadcastCommitIndex;
  private boolean mayHaveToSend = true;

  /// Creates a leader whose term starts at index `termStart` and whose last conf change is at or
  /// before `lastChange`.
  public Leader(
      long termStart, long lastChange, ProgressTable progress, UncommittedWindow uncommitted) {
    this.termStart = termStart;
    this.lastChange = lastChange;
    this.progress = progress;
    this.uncommitted = uncommitted;
  }

  @Override
  public RoleKind kind() {
    return RoleKind.LEADER;
  }

  /// Requests that this commit index be broadcast immediately.
  public void spread(long commit) {
    broadcastCommitIndex = commit;
    mayHaveToSend = true;
  }

  /// The commit index to broadcast immediately.
  public long spread() {
    return broadcastCommitIndex;
  }

  /// The index of the first entry of this term.
  public long termStart() {
    return termStart;
  }

  /// The replication progress of all peers.
  public ProgressTable progress() {
    return progress;
  }

  /// The size of the uncommitted proposals.
  public UncommittedWindow uncommitted() {
    return uncommitted;
  }

  /// The pending read index requests.
  public LeaderReads reads() {
    return reads;
  }

  /// The leader transfer state.
  public Transfer transfer() {
    return transfer;
  }

  /// The index of the last conf change that peers may not know is committed; after a restart, an
  /// upper bound on it.
  public long lastChange() {
    return lastChange;
  }

  /// Records an appended conf change.
  public void changeAppended(long index) {
    lastChange = index;
  }

  /// Advances one tick. Returns whether a heartbeat is due.
  public boolean tickHeartbeat(int intervalTicks) {
    if (++ticksSinceHeartbeat < intervalTicks) {
      return false;
    }
    ticksSinceHeartbeat = 0;
    return true;
  }

  /// Advances one tick. Returns whether a quorum check is due.
  public boolean tickQuorumCheck(int intervalTicks) {
    if (++ticksSinceQuorumCheck < intervalTicks) {
      return false;
    }
    ticksSinceQuorumCheck = 0;
    return true;
  }

  /// Restarts the quorum check interval.
  public void restartQuorumCheck() {
    ticksSinceQuorumCheck = 0;
  }

  /// The last round started by the heartbeat timer.
  public long timerRound() {
    return timerRound;
  }

  /// Records a round started by the heartbeat timer.
  public void timerBegan(long round) {
    timerRound = round;
  }

  /// The highest round that a quorum acknowledged, or 0.
  public long confirmedRound() {
    return confirmedRound;
  }

  /// Records that a quorum acknowledged this round.
  public void confirmed(long round) {
    confirmedRound = round;
  }

  /// Whether an event since [#sentAll] may require sending messages.
  public boolean mayHaveToSend() {
    return mayHaveToSend;
  }

  /// Marks that messages may need to be sent.
  public void poke() {
    mayHaveToSend = true;
  }

  /// Marks all pending messages as built.
  public void sentAll() {
    mayHaveToSend = false;
  }
}

package dev.cairn.raft.role;

/// The state of a leader transfer (thesis 3.10), and whether any TimeoutNow was sent in this term.
public final class Transfer {
  private long target;
  private int elapsed;
  private boolean timeoutNowSentInTerm;
  private long round;
  private boolean timeoutNowSentToTarget;

  /// The target peer, or 0 if no transfer is in progress.
  public long target() {
    return target;
  }

  /// Whether a transfer is in progress.
  public boolean isActive() {
    return target != 0;
  }

  /// Starts a transfer, replacing any other. The target must first reply to the heartbeat round
  /// `askRound`.
  public void begin(long peer, long askRound) {
    target = peer;
    elapsed = 0;
    round = askRound;
    timeoutNowSentToTarget = false;
  }

  /// The heartbeat round that asks the target for its applied index.
  public long round() {
    return round;
  }

  /// Whether the current target has been sent TimeoutNow.
  public boolean isTargetTold() {
    return timeoutNowSentToTarget;
  }

  /// Aborts the transfer.
  public void abort() {
    target = 0;
  }

  /// Advances one tick. Returns whether the transfer has timed out.
  public boolean tickExpires(int limit) {
    return isActive() && ++elapsed >= limit;
  }

  /// Records that TimeoutNow was sent to the target.
  public void told() {
    timeoutNowSentInTerm = true;
    timeoutNowSentToTarget = true;
  }

  /// Whether TimeoutNow was sent in this term. It may arrive arbitrarily late, and the election it
  /// starts ignores leases.
  public boolean anybodyTold() {
    return timeoutNowSentInTerm;
  }
}

package dev.cairn.multiraft.group;

/// The leader lease, during which a leader serves reads without contacting a quorum.
///
/// Once a quorum has acknowledged messages sent at time t, no other peer can win an election before
/// t plus the minimum election timeout, on any of their clocks (Ongaro's thesis, 6.4.1). The lease
/// is shorter than that by a margin for clock drift. It starts at the send time, because followers
/// count from the later receive time.
///
/// Thread: the peer's poller; [#holds] from any.
public final class Lease {
  private static final long NONE = Long.MIN_VALUE;
  private static final long FOR_GOOD = Long.MAX_VALUE;

  private final long lengthNanos;
  private volatile long untilNanos = NONE;

  /// Creates an expired lease.
  public Lease(long lengthNanos) {
    this.lengthNanos = lengthNanos;
  }

  /// Renews the lease after a quorum has acknowledged messages sent at `sentAtNanos`.
  public void extend(long sentAtNanos) {
    long until = sentAtNanos + lengthNanos;
    if (untilNanos == NONE || until - untilNanos > 0) {
      untilNanos = until;
    }
  }

  /// For a sole voter: makes the lease valid until [#giveUp] or [#limit].
  public void extendForGood() {
    untilNanos = FOR_GOOD;
  }

  /// Gives an indefinite lease the usual length from `nowNanos`, because another voter may join.
  public void limit(long nowNanos) {
    if (untilNanos == FOR_GOOD) {
      untilNanos = nowNanos + lengthNanos;
    }
  }

  public void giveUp() {
    untilNanos = NONE;
  }

  /// Whether the lease has been valid at any time since the last [#giveUp].
  public boolean hasHeld() {
    return untilNanos != NONE;
  }

  public boolean holds(long nowNanos) {
    long until = untilNanos;
    return until == FOR_GOOD || (until != NONE && nowNanos - until < 0);
  }
}

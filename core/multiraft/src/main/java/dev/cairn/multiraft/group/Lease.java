package dev.cairn.multiraft.group;

/// The leader lease, during which a leader serves reads without contacting a quorum.
///
/// Once a quorum has acknowledged messages sent at time t, and promised not to vote during the
/// lease ([LeasePromise]), no other peer can win an election before t plus the lease (Ongaro's
/// thesis, 6.4.1). The voters add a margin for clock drift. The lease starts at the send time,
/// because followers count from the later receive time.
///
/// Thread: the peer's poller; [#isValid] from any.
public final class Lease {
  private static final long NONE = Long.MIN_VALUE;
  private static final long INDEFINITE = Long.MAX_VALUE;

  private final long lengthNanos;
  private volatile long untilNanos = NONE;

  /// Creates an expired lease.
  public Lease(long lengthNanos) {
    this.lengthNanos = lengthNanos;
  }

  /// The length, rounded up.
  public int lengthMillis() {
    return Math.toIntExact(Math.ceilDiv(lengthNanos, 1_000_000));
  }

  /// Renews the lease after a quorum has acknowledged messages sent at `sentAtNanos`.
  public void renew(long sentAtNanos) {
    long until = sentAtNanos + lengthNanos;
    if (untilNanos == NONE || until - untilNanos > 0) {
      untilNanos = until;
    }
  }

  /// For a sole voter: makes the lease valid until [#expire] or [#limit].
  public void renewIndefinitely() {
    untilNanos = INDEFINITE;
  }

  /// Gives an indefinite lease the usual length from `nowNanos`, because another voter may join.
  public void limit(long nowNanos) {
    if (untilNanos == INDEFINITE) {
      untilNanos = nowNanos + lengthNanos;
    }
  }

  public void expire() {
    untilNanos = NONE;
  }

  /// Whether the lease has been valid at any time since the last [#expire].
  public boolean hasBeenValid() {
    return untilNanos != NONE;
  }

  public boolean isValid(long nowNanos) {
    long until = untilNanos;
    return until == INDEFINITE || (until != NONE && nowNanos - until < 0);
  }
}

package dev.cairn.dashboard.history;

/// A Region that lost its leader or its majority with a failed or evicted store, and how it got its
/// next leader.
///
/// @param time the last moment at which PD knew that the store was in order: its last heartbeat
///   before a failure, or the last check before an eviction
/// @param to the store of the next leader, or 0
/// @param endTime when PD learned of the next leader, or 0
public record Recovery(
    long time, long region, long from, long to, Cause cause, State state, long endTime)
    implements HistoryEntry {
  private static final int OBJECT_BYTES = 72;

  /// Why the Region needed another leader.
  public enum Cause {
    STORE_FAILURE,
    EVICTION
  }

  /// How far the recovery has come.
  public enum State {
    WAITING,
    NO_QUORUM,
    RECOVERED,
    /// The Region kept its leader until the cause ended, or was merged away. Not shown.
    CANCELLED
  }

  /// Whether the Region still needs a leader.
  public boolean isOpen() {
    return state == State.WAITING || state == State.NO_QUORUM;
  }

  /// The time that the recovery took, or has taken up to `now`.
  public long millis(long now) {
    return Math.max(0, (isOpen() ? now : endTime) - time);
  }

  Recovery with(State next) {
    return new Recovery(time, region, from, to, cause, next, endTime);
  }

  Recovery recovered(long store, long at) {
    return new Recovery(time, region, from, store, cause, State.RECOVERED, at);
  }

  @Override
  public long id() {
    return region;
  }

  @Override
  public long heapBytes() {
    return OBJECT_BYTES;
  }
}

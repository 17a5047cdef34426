package dev.cairn.base.history;

import dev.cairn.base.bytes.KeyRange;

/// A change of a range that a reader of the commits cannot see. It is *open* from before its effect
/// until after it.
///
/// @param range encoded like Region bounds
/// @param commitTs the lowest commit ts of an import; 0 for other causes
/// @param endTs reads at this timestamp or later see the whole effect; 0 while it is open
/// @param loggedBy the start ts of the log backup task whose log has the effect, or 0
public record HistoryBreak(
    long id, Cause cause, KeyRange range, long commitTs, long endTs, Ending ending, long loggedBy) {

  /// What has changed the data.
  public enum Cause {
    RANGE_DELETION("a range of keys was deleted with its history"),
    RANGE_DESTRUCTION("a range of keys was destroyed with UnsafeDestroyRange"),
    IMPORT("keys were imported or restored at a timestamp that the feed has passed"),
    UNSAFE_RECOVERY("an unsafe recovery has changed the history, and may have lost commits"),
    CUT_OVER("the checkpoint may be of another cluster, as this standby was cut over later"),
    RESTORE("the checkpoint may be of another cluster, as this one was restored later"),
    PD_RECOVERY("PD was recovered, and may have lost the record of a change outside transactions"),
    /// Stands for all breaks that ended before the GC safe point.
    COLLECTED("the checkpoint is below the GC safe point");

    private final String description;

    Cause(String description) {
      this.description = description;
    }

    /// Whether the cluster's own history goes on, and only another cluster's ends here.
    public boolean startsHistory() {
      return this == CUT_OVER || this == RESTORE;
    }
  }

  /// How the end came about.
  public enum Ending {
    /// The break is open.
    NONE,
    REPORTED,
    /// Its store stopped reporting. A later report replaces it.
    TIMED_OUT,
    /// It stands for several breaks, and its range has the keys between them too.
    MERGED
  }

  /// A break whose change has not finished.
  public static HistoryBreak open(long id, Cause cause, KeyRange range, long commitTs) {
    return new HistoryBreak(id, cause, range, commitTs, 0, Ending.NONE, 0);
  }

  public HistoryBreak endedAt(long timestamp, Ending how) {
    return new HistoryBreak(id, cause, range, commitTs, timestamp, how, loggedBy);
  }

  public HistoryBreak withLoggedBy(long taskStartTs) {
    return new HistoryBreak(id, cause, range, commitTs, endTs, ending, taskStartTs);
  }

  public boolean isOpen() {
    return ending == Ending.NONE;
  }

  /// Whether its change is running and may still be refused. A reader must wait for the outcome.
  public boolean isPending() {
    return isOpen() && cause != Cause.UNSAFE_RECOVERY;
  }

  /// Whether a read at `timestamp` may have come before the effect.
  public boolean isAfter(long timestamp) {
    return isOpen() || Long.compareUnsigned(endTs, timestamp) > 0;
  }

  /// Whether the commits after `checkpoint` can lack its effect. They include a later import.
  public boolean isMissedFrom(long checkpoint) {
    return !isPending() && isAfter(checkpoint) && Long.compareUnsigned(commitTs, checkpoint) <= 0;
  }

  /// The cause and the time. It has no keys, since the reader may have no right to them.
  public String describe() {
    return cause.description
        + (isOpen() ? "" : " (timestamp " + Long.toUnsignedString(endTs) + ")");
  }
}

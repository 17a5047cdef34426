package dev.cairn.dashboard.history;

/// Something that happened to the cluster.
///
/// @param id distinguishes events with the same time
/// @param store the store concerned, or 0
/// @param cause for an eviction, the name of its [EvictionCause]; otherwise empty
/// @param recoveriesOmitted the number of affected Regions that got no [Recovery]
public record Event(
    long time,
    long id,
    Kind kind,
    Severity severity,
    long store,
    String cause,
    String text,
    int recoveriesOmitted)
    implements HistoryEntry {
  static final int TEXT_LENGTH_MAX = 300;

  private static final int OBJECT_BYTES = 192;

  /// What happened.
  public enum Kind {
    STORE_FAILED,
    STORE_RECOVERED,
    STORE_STATE,
    EVICTION_STARTED,
    EVICTION_ENDED,
    LEADERS_MOVED,
    PD_LEADER
  }

  /// How much attention an event needs.
  public enum Severity {
    INFO,
    WARNING,
    CRITICAL
  }

  public Event {
    text = text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX - 1) + "…";
  }

  @Override
  public long heapBytes() {
    return OBJECT_BYTES + 2L * text.length();
  }
}

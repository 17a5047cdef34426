package dev.cairn.mvcc.record;

/// Points from a lock-only record to the newest put or delete before it, so that reads can skip
/// long runs of such records.
///
/// @param timestamp its commit ts; 0 if there is none or it is unknown
/// @param versions the approximate number of records back to it; 0 if unknown
public record LastChange(long timestamp, long versions) {
  public static final LastChange UNKNOWN = new LastChange(0, 0);

  /// The key has no earlier put or delete.
  public static final LastChange NONE = new LastChange(0, 1);

  /// Whether the key is known to have no earlier put or delete.
  public boolean isNone() {
    return timestamp == 0 && versions > 0;
  }

  /// The same change, as seen from the next newer record.
  public LastChange forNextRecord() {
    return timestamp == 0 ? this : new LastChange(timestamp, versions + 1);
  }
}

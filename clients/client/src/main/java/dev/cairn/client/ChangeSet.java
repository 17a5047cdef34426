package dev.cairn.client;

import java.util.List;
import java.util.OptionalLong;

/// What a [Watch] returns: all changes with one commit timestamp, or a page of its snapshot. The
/// former are usually those of one transaction. Immutable.
public final class ChangeSet {
  private final List<Change> changes;
  private final long timestamp;
  private final Kind kind;

  enum Kind {
    COMMIT,
    PAGE,
    LAST_PAGE
  }

  ChangeSet(List<Change> changes, long timestamp, Kind kind) {
    this.changes = List.copyOf(changes);
    this.timestamp = timestamp;
    this.kind = kind;
  }

  /// In key order, each key once. Empty for an empty snapshot, and for [WatchOptions#withProgress].
  public List<Change> changes() {
    return changes;
  }

  /// The commit timestamp, or that of the snapshot.
  public long timestamp() {
    return timestamp;
  }

  /// Whether it is a page of the snapshot.
  public boolean isSnapshot() {
    return kind != Kind.COMMIT;
  }

  /// A watch from here returns exactly the later sets. Empty before the last page of a snapshot.
  public OptionalLong checkpoint() {
    return kind == Kind.PAGE ? OptionalLong.empty() : OptionalLong.of(timestamp);
  }

  @Override
  public String toString() {
    return (isSnapshot() ? "snapshot at " : "commit at ") + timestamp + ": " + changes;
  }
}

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
    COMMIT_PART,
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
    return kind == Kind.PAGE || kind == Kind.LAST_PAGE;
  }

  /// A watch from here returns exactly the later sets. Empty before the last page of a snapshot,
  /// and before the last part of a commit (see [WatchOptions#withLargeCommitsInParts]).
  public OptionalLong checkpoint() {
    return kind == Kind.PAGE || kind == Kind.COMMIT_PART
        ? OptionalLong.empty()
        : OptionalLong.of(timestamp);
  }

  @Override
  public String toString() {
    return (isSnapshot() ? "snapshot at " : "commit at ") + timestamp + ": " + changes;
  }
}

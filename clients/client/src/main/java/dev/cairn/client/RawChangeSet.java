package dev.cairn.client;

import java.util.List;
import java.util.OptionalLong;

/// What a [RawWatch] returns: changes, a new checkpoint, or both. Immutable.
public final class RawChangeSet {
  private final List<RawChange> changes;

  /// 0 for none.
  private final long checkpoint;

  RawChangeSet(List<RawChange> changes, long checkpoint) {
    this.changes = List.copyOf(changes);
    this.checkpoint = checkpoint;
  }

  /// In the order in which to apply them. A key can occur several times.
  public List<RawChange> changes() {
    return changes;
  }

  /// The [watch's checkpoint][RawWatch#checkpoint] after these changes, if it has advanced.
  public OptionalLong checkpoint() {
    return checkpoint == 0 ? OptionalLong.empty() : OptionalLong.of(checkpoint);
  }

  @Override
  public String toString() {
    return changes + (checkpoint == 0 ? "" : ", checkpoint " + checkpoint);
  }
}

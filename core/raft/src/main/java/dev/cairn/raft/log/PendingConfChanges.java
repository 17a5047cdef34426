package dev.cairn.raft.log;

import java.util.Arrays;

/// Tracks the indexes of conf changes that are neither applied nor rejected yet.
///
/// A configuration takes effect when its entry is applied, not when it is appended as in the thesis
/// (4.1). Only the quorums of consecutive configurations overlap, so no peer may elect or commit
/// with a configuration two changes behind the newest in use. Two rules ensure that:
/// - A leader proposes a change only when its log has no unapplied one. So change k+1 in a log
///   proves that change k is committed ([#lastProvenCommitted]).
/// - No peer campaigns while a change known to be committed is unapplied ([#anyUpTo]).
///
/// An election winner has all committed entries, so its configuration is the newest or the one
/// before it.
final class PendingConfChanges {
  private long[] indexes = new long[0];
  private int count;

  void add(long index) {
    if (count == indexes.length) {
      indexes = Arrays.copyOf(indexes, count + 1);
    }
    indexes[count++] = index;
  }

  void truncateFrom(long index) {
    while (count > 0 && indexes[count - 1] >= index) {
      count--;
    }
  }

  /// Removes the first change, now applied or rejected, and returns its index.
  long removeFirst() {
    long first = indexes[0];
    count--;
    System.arraycopy(indexes, 1, indexes, 0, count);
    return first;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /// Whether a change is at or before this index.
  boolean anyUpTo(long index) {
    return count > 0 && indexes[0] <= index;
  }

  /// The last change that a later one proves committed, or 0.
  long lastProvenCommitted() {
    return count > 1 ? indexes[count - 2] : 0;
  }

  /// The first change after this index, or 0.
  long firstAfter(long index) {
    for (int i = 0; i < count; i++) {
      if (indexes[i] > index) {
        return indexes[i];
      }
    }
    return 0;
  }

  /// The last change, or 0.
  long last() {
    return count > 0 ? indexes[count - 1] : 0;
  }
}

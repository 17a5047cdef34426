package dev.cairn.engine.raftlog.segment;

import java.util.Arrays;

/// A snapshot of one group's live records in one segment. Not thread-safe.
final class LiveRecords {
  private final GroupIndex group;
  private final long stateBytes;
  private long[] indexes = {};
  private long[] positions = {};
  private int[] lengths = {};
  private int count;

  LiveRecords(GroupIndex group, long stateBytes) {
    this.group = group;
    this.stateBytes = stateBytes;
  }

  void addEntry(long index, long position, int length) {
    if (count == indexes.length) {
      int capacity = Math.max(8, count * 2);
      indexes = Arrays.copyOf(indexes, capacity);
      positions = Arrays.copyOf(positions, capacity);
      lengths = Arrays.copyOf(lengths, capacity);
    }
    indexes[count] = index;
    positions[count] = position;
    lengths[count] = length;
    count++;
  }

  GroupIndex group() {
    return group;
  }

  /// Whether the segment holds the group's hard state, truncated state or note.
  boolean hasState() {
    return stateBytes > 0;
  }

  /// The size of the live records other than entries.
  long stateBytes() {
    return stateBytes;
  }

  /// The number of live entries.
  int count() {
    return count;
  }

  long index(int i) {
    return indexes[i];
  }

  long position(int i) {
    return positions[i];
  }

  /// The entry's data length, excluding its header.
  int length(int i) {
    return lengths[i];
  }

  boolean isEmpty() {
    return count == 0 && stateBytes == 0;
  }
}

package dev.cairn.engine.raftlog.segment;

import java.util.Arrays;

/// A snapshot of one group's live records in one segment. Not thread-safe.
final class LiveParts {
  private final GroupLog group;
  private final long stateBytes;
  private long[] indexes = {};
  private long[] places = {};
  private int[] lengths = {};
  private int count;

  LiveParts(GroupLog group, long stateBytes) {
    this.group = group;
    this.stateBytes = stateBytes;
  }

  void entry(long index, long place, int length) {
    if (count == indexes.length) {
      int capacity = Math.max(8, count * 2);
      indexes = Arrays.copyOf(indexes, capacity);
      places = Arrays.copyOf(places, capacity);
      lengths = Arrays.copyOf(lengths, capacity);
    }
    indexes[count] = index;
    places[count] = place;
    lengths[count] = length;
    count++;
  }

  GroupLog group() {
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

  long place(int i) {
    return places[i];
  }

  /// The entry's data length, excluding its header.
  int length(int i) {
    return lengths[i];
  }

  boolean isEmpty() {
    return count == 0 && stateBytes == 0;
  }

  /// The total size of the live records.
  long bytes() {
    long sum = stateBytes;
    for (int i = 0; i < count; i++) {
      sum += SegmentFormat.ENTRY_HEADER + (long) lengths[i];
    }
    return sum;
  }
}

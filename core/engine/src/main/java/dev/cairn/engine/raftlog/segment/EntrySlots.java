package dev.cairn.engine.raftlog.segment;

import dev.cairn.engine.raftlog.LogEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The entries selected for one read: the cached entries and the positions of the others, whose
/// segments stay open until [#release]. Not thread-safe.
final class EntrySlots {
  private final long group;
  private final long from;
  private final int count;
  private final @Nullable LogEntry[] entries;
  private long[] positions = {};
  private int[] lengths = {};
  private long[] terms = {};
  private final List<Segment> retained = new ArrayList<>(1);

  EntrySlots(long group, long from, int count) {
    this.group = group;
    this.from = from;
    this.count = count;
    this.entries = new @Nullable LogEntry[count];
  }

  long group() {
    return group;
  }

  long index(int i) {
    return from + i;
  }

  int count() {
    return count;
  }

  void setCached(int i, LogEntry entry) {
    entries[i] = entry;
  }

  void setOnDisk(int i, long position, int length, long term) {
    if (positions.length == 0) {
      positions = new long[count];
      lengths = new int[count];
      terms = new long[count];
    }
    positions[i] = position;
    lengths[i] = length;
    terms[i] = term;
  }

  void retain(Segment segment) {
    if (retained.isEmpty() || retained.getLast() != segment) {
      segment.retain();
      retained.add(segment);
    }
  }

  Segment retainedSegment(int number) {
    for (Segment segment : retained) {
      if (segment.number() == number) {
        return segment;
      }
    }
    throw new IllegalStateException("segment " + number + " is not held");
  }

  void release() {
    retained.forEach(Segment::release);
    retained.clear();
  }

  @Nullable LogEntry entry(int i) {
    return entries[i];
  }

  void entry(int i, LogEntry entry) {
    entries[i] = entry;
  }

  long position(int i) {
    return positions[i];
  }

  int length(int i) {
    return lengths[i];
  }

  long term(int i) {
    return terms[i];
  }
}

package dev.cairn.engine.raftlog.segment;

import java.util.TreeMap;

/// Replayed entries of one group that are too far from its other entries to be indexed yet.
///
/// A [GroupIndex] spends memory on every index between its first and last entry. A wide gap is
/// valid during replay if later records truncate or fill it, but a damaged index looks the same.
/// Such entries wait here until the end of the replay shows which it was. Not thread-safe.
final class DetachedEntries {
  private record Slot(long position, long term, int length) {}

  private final TreeMap<Long, Slot> slots = new TreeMap<>();

  void put(long index, long position, long term, int length) {
    slots.put(index, new Slot(position, term, length));
  }

  void remove(long index) {
    slots.remove(index);
  }

  void dropFrom(long index) {
    slots.tailMap(index, true).clear();
  }

  void dropUpTo(long index) {
    slots.headMap(index, true).clear();
  }

  /// Moves the entries into `log` and returns 0, or returns the first missing index if they do not
  /// continue it.
  long attachTo(GroupIndex log) {
    if (slots.isEmpty()) {
      return 0;
    }
    long first = log.truncatedIndex() + 1;
    long end = first;
    while (slots.containsKey(end) || log.holds(end)) {
      end++;
    }
    if (slots.firstKey() < first
        || slots.lastKey() >= end
        || log.gapTo(slots.firstKey()) > end - first) {
      return end;
    }
    slots.forEach((index, slot) -> log.put(index, slot.position, slot.term, slot.length, null));
    return 0;
  }
}

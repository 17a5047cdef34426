package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.raftlog.LogEntry;
import org.jspecify.annotations.Nullable;

/// The index of one group's entries: a ring of parallel arrays, 24 bytes per entry, plus the entry
/// itself if cached. Position 0 marks a hole, which exists only during replay. Not thread-safe.
final class EntryRing {
  private static final int CAPACITY_MIN = 8;

  private long[] positions = {};
  private long[] terms = {};
  private int[] lengths = {};
  private @Nullable LogEntry[] cached = {};
  private int head;
  private int size;
  private long first = 1;

  boolean isEmpty() {
    return size == 0;
  }

  int size() {
    return size;
  }

  /// Index of the first entry; meaningless when empty.
  long first() {
    return first;
  }

  /// Index of the last entry; meaningless when empty.
  long last() {
    return first + size - 1;
  }

  boolean contains(long index) {
    return index >= first && index - first < size;
  }

  private int slot(long index) {
    Invariant.check(
        contains(index), () -> "entry " + index + " is not in " + first + ".." + last());
    return (head + (int) (index - first)) & (positions.length - 1);
  }

  long position(long index) {
    return positions[slot(index)];
  }

  long term(long index) {
    return terms[slot(index)];
  }

  int length(long index) {
    return lengths[slot(index)];
  }

  @Nullable LogEntry cached(long index) {
    return cached[slot(index)];
  }

  void move(long index, long position) {
    positions[slot(index)] = position;
  }

  void dropCached(long index) {
    cached[slot(index)] = null;
  }

  /// Sets an entry, growing the ring in either direction. Skipped indexes become holes.
  void put(long index, long position, long term, int length, @Nullable LogEntry entry) {
    if (size == 0) {
      head = 0;
      first = index;
    }
    if (index < first) {
      int added = Math.toIntExact(first - index);
      grow(Math.addExact(size, added));
      head = (head - added) & (positions.length - 1);
      first = index;
      size += added;
    } else if (index > last()) {
      int added = Math.toIntExact(index - last());
      grow(Math.addExact(size, added));
      size += added;
    }
    int slot = slot(index);
    positions[slot] = position;
    terms[slot] = term;
    lengths[slot] = length;
    cached[slot] = entry;
  }

  void removeLast() {
    clearSlot(slot(last()));
    size--;
    shrink();
  }

  void removeFirst() {
    clearSlot(slot(first));
    head = (head + 1) & (positions.length - 1);
    first++;
    size--;
    shrink();
  }

  private void clearSlot(int slot) {
    positions[slot] = 0;
    terms[slot] = 0;
    lengths[slot] = 0;
    cached[slot] = null;
  }

  private void grow(int needed) {
    if (needed > positions.length) {
      Invariant.check(needed <= 1 << 30, "a group of the Raft log has more than 2^30 entries");
      resize(Math.max(CAPACITY_MIN, Integer.highestOneBit(needed - 1) << 1));
    }
  }

  private void shrink() {
    if (positions.length > CAPACITY_MIN && size < positions.length / 8) {
      resize(positions.length / 2);
    }
  }

  private void resize(int capacity) {
    var newPositions = new long[capacity];
    var newTerms = new long[capacity];
    var newLengths = new int[capacity];
    var newCached = new @Nullable LogEntry[capacity];
    for (int i = 0; i < size; i++) {
      int slot = (head + i) & (positions.length - 1);
      newPositions[i] = positions[slot];
      newTerms[i] = terms[slot];
      newLengths[i] = lengths[slot];
      newCached[i] = cached[slot];
    }
    positions = newPositions;
    terms = newTerms;
    lengths = newLengths;
    cached = newCached;
    head = 0;
  }
}

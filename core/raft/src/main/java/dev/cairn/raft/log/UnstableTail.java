package dev.cairn.raft.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The log entries that are not yet durable, and the writes in flight for them, in order.
///
/// A later write may replace entries of an earlier one, so persistence is acknowledged by output
/// number, not by index: an entry may be written, replaced and written again, and only the last
/// write counts. Each write tracks the highest index that it still covers; truncation lowers that.
final class UnstableTail {
  private final List<Entry> entries = new ArrayList<>();
  private final Deque<Write> writes = new ArrayDeque<>();

  /// The index of the first of `entries`, or the last index plus one if there are none.
  private long offset;

  private long handedOutIndex;
  private long persisted;
  private @Nullable SnapshotMeta snapshot;
  private boolean snapshotHanded;

  private static final class Write {
    final long number;
    final boolean withSnapshot;
    long upTo;

    Write(long number, boolean withSnapshot, long upTo) {
      this.number = number;
      this.withSnapshot = withSnapshot;
      this.upTo = upTo;
    }
  }

  UnstableTail(long lastStored) {
    offset = lastStored + 1;
    handedOutIndex = lastStored;
    persisted = lastStored;
  }

  long offset() {
    return offset;
  }

  long lastIndex() {
    return offset + entries.size() - 1;
  }

  /// The last durable index of the current log.
  long persisted() {
    return persisted;
  }

  /// The snapshot that is not yet durable, or null.
  @Nullable SnapshotMeta snapshot() {
    return snapshot;
  }

  Entry get(long index) {
    return entries.get(Math.toIntExact(index - offset));
  }

  void append(Entry entry) {
    entries.add(entry);
  }

  /// Removes all entries from this index on.
  void truncateFrom(long index) {
    if (index <= offset) {
      entries.clear();
      offset = Math.min(offset, index);
    } else {
      entries.subList(Math.toIntExact(index - offset), entries.size()).clear();
    }
    invalidateFrom(index);
  }

  /// Restarts the log after this snapshot. Earlier entries count as durable only up to
  /// `matchIndex`.
  void restore(SnapshotMeta meta, long matchIndex) {
    entries.clear();
    invalidateFrom(matchIndex + 1);
    offset = meta.index() + 1;
    handedOutIndex = meta.index();
    snapshot = meta;
    snapshotHanded = false;
  }

  private void invalidateFrom(long index) {
    for (Write write : writes) {
      write.upTo = Math.min(write.upTo, index - 1);
    }
    handedOutIndex = Math.min(handedOutIndex, index - 1);
    persisted = Math.min(persisted, index - 1);
  }

  boolean hasUnhanded() {
    return handedOutIndex < lastIndex() || (snapshot != null && !snapshotHanded);
  }

  /// The snapshot for the next output, unless an earlier output had it.
  @Nullable SnapshotMeta unhandedSnapshot() {
    return snapshotHanded ? null : snapshot;
  }

  /// Returns the entries for the output with this number and records the write.
  List<Entry> handOut(long number) {
    if (!hasUnhanded()) {
      return List.of();
    }
    List<Entry> newEntries = slice(handedOutIndex + 1, lastIndex() + 1, Long.MAX_VALUE);
    writes.add(new Write(number, snapshot != null && !snapshotHanded, lastIndex()));
    handedOutIndex = lastIndex();
    snapshotHanded = snapshot != null;
    return newEntries;
  }

  /// Records that the outputs up to this number are durable.
  void onPersisted(long number) {
    while (!writes.isEmpty() && writes.getFirst().number <= number) {
      Write write = writes.removeFirst();
      persisted = Math.max(persisted, write.upTo);
      if (write.withSnapshot && writes.stream().noneMatch(later -> later.withSnapshot)) {
        snapshot = snapshotHanded ? null : snapshot;
      }
    }
    if (persisted >= offset) {
      entries.subList(0, Math.toIntExact(persisted - offset + 1)).clear();
      offset = persisted + 1;
    }
  }

  /// The entries of `[from, to)`, which must all be in the tail; up to `maxBytes` but at least one.
  List<Entry> slice(long from, long to, long maxBytes) {
    int first = Math.toIntExact(from - offset);
    int limit = Math.toIntExact(to - offset);
    int last = first;
    long bytes = 0;
    while (last < limit) {
      bytes += entries.get(last).weight();
      if (last > first && bytes > maxBytes) {
        break;
      }
      last++;
    }
    return List.copyOf(entries.subList(first, last));
  }
}

package dev.cairn.dashboard.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// One member's history. Each change gets the next version number, so another member can ask for
/// the changes since the last version it has. Thread-safe.
public final class History {
  /// Two tree nodes with their keys, and the [Change].
  private static final int INDEX_BYTES = 192;

  private final Map<HistoryTable, NavigableMap<Position, Change>> tables =
      new EnumMap<>(HistoryTable.class);
  private final NavigableMap<Long, Change> byVersion = new TreeMap<>();
  private long version;
  private long heapBytes;

  /// An entry with the version at which it was put.
  record Change(long version, HistoryTable table, HistoryEntry entry) {}

  private record Position(long time, long id) {
    static final Comparator<Position> ORDER =
        Comparator.comparingLong(Position::time).thenComparingLong(Position::id);
  }

  /// Creates an empty history.
  public History() {}

  /// Adds or replaces an entry. A full table drops its oldest.
  synchronized void put(HistoryTable table, HistoryEntry entry) {
    var entries = entries(table);
    var change = new Change(++version, table, entry);
    var replaced = entries.put(new Position(entry.time(), entry.id()), change);
    byVersion.put(change.version(), change);
    heapBytes += INDEX_BYTES + entry.heapBytes();
    if (replaced != null) {
      release(replaced);
    }
    if (entries.size() > table.entriesMax()) {
      release(entries.pollFirstEntry().getValue());
    }
  }

  /// Drops the entries that are past their table's retention.
  synchronized void expire(long now) {
    tables.forEach((table, entries) -> {
      long oldest = table.stepStart(now - table.retentionMillis());
      var expired = entries.headMap(new Position(oldest, Long.MIN_VALUE));
      expired.values().forEach(this::release);
      expired.clear();
    });
  }

  /// The entries from time `from` up to and including `to`, oldest first.
  synchronized <T extends HistoryEntry> List<T> between(
      HistoryTable table, Class<T> type, long from, long to) {
    var found = new ArrayList<T>();
    entries(table)
        .subMap(new Position(from, Long.MIN_VALUE), true, new Position(to, Long.MAX_VALUE), true)
        .values()
        .forEach(change -> found.add(type.cast(change.entry())));
    return found;
  }

  /// The changes after version `after`, in order, until their entries reach `bytesMax`.
  synchronized List<Change> changesAfter(long after, long bytesMax) {
    var found = new ArrayList<Change>();
    long bytes = 0;
    for (var change : byVersion.tailMap(after, false).values()) {
      if (bytes >= bytesMax) {
        break;
      }
      found.add(change);
      bytes += change.entry().heapBytes();
    }
    return found;
  }

  /// An upper bound of the heap that the history retains.
  synchronized long heapBytes() {
    return heapBytes;
  }

  private NavigableMap<Position, Change> entries(HistoryTable table) {
    return tables.computeIfAbsent(table, _ -> new TreeMap<>(Position.ORDER));
  }

  private void release(Change change) {
    byVersion.remove(change.version());
    heapBytes -= INDEX_BYTES + change.entry().heapBytes();
  }
}

package dev.cairn.dashboard.history;

/// An immutable part of the history. It replaces an entry with the same time and id in its table.
sealed interface HistoryEntry permits SeriesStep, HeatColumn, Event, Recovery {
  long time();

  /// Distinguishes entries with the same time.
  default long id() {
    return 0;
  }

  /// An upper bound of the heap that the entry retains.
  long heapBytes();
}

package dev.cairn.dashboard.history;

/// The time from `from` to `to`, which is later.
record TimeSpan(long from, long to) {
  /// The fraction of this interval that lies between `start` and `end`.
  double shareIn(long start, long end) {
    return Math.max(0, Math.min(to, end) - Math.max(from, start)) / (double) (to - from);
  }
}

package dev.cairn.raft.progress;

import java.util.ArrayDeque;

/// The unacknowledged appends to one follower, limited in number and in bytes.
final class Inflights {
  /// Keeps a follower behind a slow link from filling the send queue with its whole backlog.
  private static final long BYTES_MAX = 16L << 20;

  private record Append(long lastIndex, long bytes) {}

  private final int max;
  private final ArrayDeque<Append> appends = new ArrayDeque<>(0);
  private long totalBytes;

  Inflights(int max) {
    this.max = max;
  }

  boolean isFull() {
    return appends.size() == max || totalBytes >= BYTES_MAX;
  }

  int count() {
    return appends.size();
  }

  void add(long lastIndex, long bytes) {
    appends.addLast(new Append(lastIndex, bytes));
    totalBytes += bytes;
  }

  /// Frees the appends acknowledged up to this index.
  void freeUpTo(long index) {
    while (!appends.isEmpty() && appends.getFirst().lastIndex() <= index) {
      totalBytes -= appends.removeFirst().bytes();
    }
  }

  @Override
  public String toString() {
    return count() + " of " + max + ", " + totalBytes + " bytes";
  }
}

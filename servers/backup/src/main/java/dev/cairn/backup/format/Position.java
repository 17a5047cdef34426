package dev.cairn.backup.format;

import java.util.Comparator;

/// Orders the changes of one key across Regions and stores. The Regions that hold a key one after
/// another have increasing epoch versions, and within a version the Raft log decides.
///
/// @param version the Region's epoch version
/// @param index the Raft log index
/// @param ordinal the place among the records of that log entry
public record Position(long version, long index, int ordinal) implements Comparable<Position> {
  /// Before everything.
  public static final Position ZERO = new Position(0, 0, 0);

  private static final Comparator<Position> ORDER =
      Comparator.comparingLong(Position::version)
          .thenComparingLong(Position::index)
          .thenComparingInt(Position::ordinal);

  /// The position of a snapshot, which follows all records of the entry at `index`.
  public static Position ofSnapshot(long version, long index) {
    return new Position(version, index, Integer.MAX_VALUE);
  }

  /// The position of record `i` of a batch at this position. All records of a snapshot share one.
  public Position plus(int i) {
    return ordinal == Integer.MAX_VALUE ? this : new Position(version, index, ordinal + i);
  }

  @Override
  public int compareTo(Position other) {
    return ORDER.compare(this, other);
  }
}

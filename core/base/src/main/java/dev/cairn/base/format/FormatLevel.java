package dev.cairn.base.format;

/// A set of log entry kinds, messages and file formats. Each level includes all lower ones.
///
/// Not an enum, because a newer member may announce a level that this binary does not know.
///
/// @param number 1 or greater
public record FormatLevel(int number) implements Comparable<FormatLevel> {
  /// The formats of the first release, which announces no level.
  public static final FormatLevel LEVEL_1 = new FormatLevel(1);

  /// Adds the GC safe point to Raft write commands, a store's local keys and snapshots,
  /// keyspace-level GC to PD, and shared locks to the `lock` column family.
  public static final FormatLevel LEVEL_2 = new FormatLevel(2);

  /// Lets a store's Raft log hold Regions whose split is not flushed to its engine yet, and entries
  /// that ingest files or hold the writes of functions. Adds blob files and receipts to its engine.
  public static final FormatLevel LEVEL_3 = new FormatLevel(3);

  /// Adds the log entry and the message that destroy a range, and receipts whose fingerprint leaves
  /// out the keyspace.
  public static final FormatLevel LEVEL_4 = new FormatLevel(4);

  /// The highest level that this binary can read and write.
  public static final FormatLevel SUPPORTED = LEVEL_4;

  public FormatLevel {
    if (number < 1) {
      throw new IllegalArgumentException("a format level must be 1 or greater, not " + number);
    }
  }

  /// Whether this level is `other` or higher.
  public boolean includes(FormatLevel other) {
    return number >= other.number;
  }

  /// The higher of the two.
  public FormatLevel max(FormatLevel other) {
    return includes(other) ? this : other;
  }

  /// The lower of the two.
  public FormatLevel min(FormatLevel other) {
    return includes(other) ? other : this;
  }

  @Override
  public int compareTo(FormatLevel other) {
    return Integer.compare(number, other.number);
  }

  @Override
  public String toString() {
    return Integer.toString(number);
  }
}

package dev.cairn.base.format;

/// A set of log entry kinds, messages and file formats. Each level includes all lower ones. The
/// constants are the list of all levels. Each says what it adds, and how the data of lower levels
/// migrates. Every release from 0.6 on has a level of its own. A feature asks the [FormatGate] for
/// its level; [RollingUpgrade] says which releases may run together.
///
/// Not an enum, because a newer member may announce a level that this binary does not know.
///
/// @param number 1 or greater
public record FormatLevel(int number) implements Comparable<FormatLevel> {
  /// Release 0.1, which announces no level.
  public static final FormatLevel LEVEL_1 = new FormatLevel(1);

  /// Release 0.2. Adds the GC safe point to Raft write commands, a store's local keys and
  /// snapshots, keyspace-level GC to PD, and shared locks to the `lock` column family.
  ///
  /// Migration: [MarkerFormat] changes the directory's `version`, and a keyspace inherits the
  /// cluster's GC state. Adds version 1 of backup files.
  public static final FormatLevel LEVEL_2 = new FormatLevel(2);

  /// Releases 0.3 to 0.5. Lets a store's Raft log hold Regions whose split is not flushed to its
  /// engine yet, and entries that ingest files or hold the writes of functions. Adds blob files and
  /// receipts to its engine.
  ///
  /// Migration: none. Compaction moves existing large values to blob files.
  public static final FormatLevel LEVEL_3 = new FormatLevel(3);

  /// Release 0.6. Adds the log entry and the message that destroy a range, and receipts whose
  /// fingerprint leaves out the keyspace.
  ///
  /// Migration: none. Existing receipts stay valid.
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

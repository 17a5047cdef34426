package dev.cairn.raft.log;

import java.util.Arrays;

/// A log entry. Two entries with the same index and term are identical (the log matching property).
///
/// Immutable, provided that no caller modifies `data`, which is never copied. construction, neither
/// by who made the entry nor by who reads it.
public final class Entry {
  /// The bytes added to the data length when an entry is counted against limits.
  public static final int OVERHEAD = 24;

  private static final byte[] NO_DATA = new byte[0];

  private final long term;
  private final long index;
  private final EntryKind kind;
  private final byte[] data;

  /// Takes ownership of `data`.
  public Entry(long term, long index, EntryKind kind, byte[] data) {
    this.term = term;
    this.index = index;
    this.kind = kind;
    this.data = data;
  }

  /// The no-op entry that a leader appends at the start of its term.
  public static Entry empty(long term, long index) {
    return new Entry(term, index, EntryKind.NORMAL, NO_DATA);
  }

  /// The term in which it was proposed.
  public long term() {
    return term;
  }

  /// The log index.
  public long index() {
    return index;
  }

  /// The entry type.
  public EntryKind kind() {
    return kind;
  }

  /// The payload, not a copy; do not modify it.
  public byte[] data() {
    return data;
  }

  /// Whether it has no data.
  public boolean isEmpty() {
    return data.length == 0;
  }

  /// The size counted against byte limits: the data plus a fixed overhead.
  public long weight() {
    return (long) data.length + OVERHEAD;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Entry entry
        && term == entry.term
        && index == entry.index
        && kind == entry.kind
        && Arrays.equals(data, entry.data);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(index * 31 + term) * 31 + Arrays.hashCode(data);
  }

  @Override
  public String toString() {
    return index
        + "@"
        + term
        + (kind == EntryKind.CHANGE ? " change" : "")
        + " "
        + data.length
        + "B";
  }
}

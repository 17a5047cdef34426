package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import java.util.Arrays;

/// Encodes the records of one batch ([SegmentFormat]), leaving space for the batch header. Offsets
/// are relative to the start of the batch. Not thread-safe.
final class LogBatchEncoder {
  private static final int RETAINED_MAX = 4 << 20;

  private byte[] bytes = new byte[4096];
  private int end = SegmentFormat.BATCH_HEADER;
  private int records;

  byte[] bytes() {
    return bytes;
  }

  /// The length of the batch so far, which is the offset of the next record.
  int end() {
    return end;
  }

  int records() {
    return records;
  }

  boolean isEmpty() {
    return records == 0;
  }

  void clear() {
    if (bytes.length > RETAINED_MAX) {
      bytes = new byte[4096];
    }
    end = SegmentFormat.BATCH_HEADER;
    records = 0;
  }

  private int reserve(long length) {
    long needed = end + length;
    Invariant.check(
        needed <= SegmentFormat.BATCH_BODY_MAX,
        () -> "Raft log batch is too large: " + needed + " bytes");
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, (int) Math.max(needed, bytes.length * 2L));
    }
    int at = end;
    end = (int) needed;
    return at;
  }

  private int startRecord(byte kind, long group, int length) {
    int at = reserve(length);
    bytes[at] = kind;
    SegmentFormat.putLong(bytes, at + 1, group);
    records++;
    return at;
  }

  /// Starts an entries record of `kind` APPEND or REWRITTEN. The entries must follow.
  int entriesHeader(byte kind, long group, long first, int count) {
    int at = startRecord(kind, group, SegmentFormat.ENTRIES_HEADER);
    SegmentFormat.putLong(bytes, at + 9, first);
    SegmentFormat.putInt(bytes, at + 17, count);
    return at;
  }

  /// Adds an entry to the current record and returns its offset.
  int entry(long group, LogEntry entry) {
    byte[] data = entry.data();
    Invariant.check(
        data.length <= SegmentFormat.ENTRY_DATA_MAX,
        () -> "entry of group " + group + " is too large: " + data.length + " bytes");
    int at = reserve(SegmentFormat.ENTRY_HEADER + (long) data.length);
    SegmentFormat.putInt(bytes, at, data.length);
    SegmentFormat.putLong(bytes, at + 8, entry.term());
    bytes[at + 16] = entry.kind();
    System.arraycopy(data, 0, bytes, at + SegmentFormat.ENTRY_HEADER, data.length);
    SegmentFormat.putInt(
        bytes, at + 4, SegmentFormat.entryChecksum(group, entry.index(), bytes, at, data.length));
    return at;
  }

  /// Copies an encoded entry, including its header, and returns its offset.
  int rawEntry(byte[] from, int at, int length) {
    int to = reserve(length);
    System.arraycopy(from, at, bytes, to, length);
    return to;
  }

  int hardState(long group, HardStateRecord state) {
    int at = startRecord(SegmentFormat.HARD_STATE, group, SegmentFormat.HARD_STATE_BYTES);
    SegmentFormat.putLong(bytes, at + 9, state.term());
    SegmentFormat.putLong(bytes, at + 17, state.vote());
    SegmentFormat.putLong(bytes, at + 25, state.commit());
    return at;
  }

  int truncate(long group, byte mode, long index, long term) {
    int at = startRecord(SegmentFormat.TRUNCATE, group, SegmentFormat.TRUNCATE_BYTES);
    bytes[at + 9] = mode;
    SegmentFormat.putLong(bytes, at + 10, index);
    SegmentFormat.putLong(bytes, at + 18, term);
    return at;
  }

  /// Sets the mode of the truncate record at offset `at`.
  void setTruncateMode(int at, byte mode) {
    bytes[at + 9] = mode;
  }

  int note(long group, byte[] note) {
    Invariant.check(
        note.length <= SegmentFormat.NOTE_MAX,
        () -> "note of group " + group + " is too large: " + note.length + " bytes");
    int at = startRecord(SegmentFormat.NOTE, group, SegmentFormat.NOTE_HEADER + note.length);
    SegmentFormat.putInt(bytes, at + 9, note.length);
    System.arraycopy(note, 0, bytes, at + SegmentFormat.NOTE_HEADER, note.length);
    return at;
  }

  int delete(long group) {
    return startRecord(SegmentFormat.DELETE, group, SegmentFormat.DELETE_BYTES);
  }

  int firstSegment(int segment) {
    return startRecord(SegmentFormat.FIRST_SEGMENT, segment, SegmentFormat.FIRST_SEGMENT_BYTES);
  }
}

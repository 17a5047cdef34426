package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/// Encodes the records of one batch ([SegmentFormat]), leaving space for the batch header. Offsets
/// are relative to the start of the batch. Not thread-safe.
///
/// The data of large entries is not copied. It stays in the entries' arrays until it is written.
final class LogBatchEncoder {
  private static final int RETAINED_MAX = 4 << 20;
  private static final int REFERENCED_BYTES_MIN = 1024;

  private final List<Reference> references = new ArrayList<>();
  private int referencedBytes;

  /// The batch without the referenced data, up to `used`.
  private byte[] bytes = new byte[4096];

  private int used = SegmentFormat.BATCH_HEADER;
  private int records;

  /// Data that belongs before index `before` of `bytes`.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Reference(int before, byte[] data) {}

  /// Receives consecutive pieces of a batch.
  interface PieceConsumer<E extends Exception> {
    void accept(byte[] array, int from, int length) throws E;
  }

  /// The length of the batch so far, which is the offset of the next record.
  int end() {
    return used + referencedBytes;
  }

  /// Fills in the header, for a batch that will be written at `offset` of `segment`.
  void finish(long sequence, int segment, long offset) {
    var crc = new CRC32C();
    forEachPiece(SegmentFormat.BATCH_HEADER, crc::update);
    var header =
        new SegmentFormat.BatchHeader(
            sequence, end() - SegmentFormat.BATCH_HEADER, (int) crc.getValue(), records);
    SegmentFormat.putBatchHeader(bytes, header, segment, offset);
  }

  /// Passes the whole batch to `consumer`.
  <E extends Exception> void forEachPiece(PieceConsumer<E> consumer) throws E {
    forEachPiece(0, consumer);
  }

  private <E extends Exception> void forEachPiece(int start, PieceConsumer<E> consumer) throws E {
    int from = start;
    for (var reference : references) {
      consumer.accept(bytes, from, reference.before - from);
      consumer.accept(reference.data, 0, reference.data.length);
      from = reference.before;
    }
    consumer.accept(bytes, from, used - from);
  }

  boolean isEmpty() {
    return records == 0;
  }

  void clear() {
    if (bytes.length > RETAINED_MAX) {
      bytes = new byte[4096];
    }
    references.clear();
    referencedBytes = 0;
    used = SegmentFormat.BATCH_HEADER;
    records = 0;
  }

  private void checkRoomFor(int length) {
    long needed = (long) end() + length;
    Invariant.check(
        needed <= SegmentFormat.BATCH_BODY_MAX,
        () -> "Raft log batch is too large: " + needed + " bytes");
  }

  /// Returns where the reserved space begins in `bytes`.
  private int reserve(int length) {
    checkRoomFor(length);
    if (used + length > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(used + length, bytes.length * 2));
    }
    used += length;
    return used - length;
  }

  private int startRecord(byte kind, long group, int length) {
    int at = reserve(length);
    bytes[at] = kind;
    SegmentFormat.putLong(bytes, at + 1, group);
    records++;
    return at;
  }

  /// Starts an entries record of `kind` APPEND or REWRITTEN. The entries must follow.
  void entriesHeader(byte kind, long group, long first, int count) {
    int at = startRecord(kind, group, SegmentFormat.ENTRIES_HEADER);
    SegmentFormat.putLong(bytes, at + 9, first);
    SegmentFormat.putInt(bytes, at + 17, count);
  }

  /// Adds an entry to the current record. Its data must not change until the batch is written.
  void entry(long group, LogEntry entry) {
    byte[] data = entry.data();
    Invariant.check(
        data.length <= SegmentFormat.ENTRY_DATA_MAX,
        () -> "entry of group " + group + " is too large: " + data.length + " bytes");
    int at = reserve(SegmentFormat.ENTRY_HEADER);
    SegmentFormat.putInt(bytes, at, data.length);
    SegmentFormat.putLong(bytes, at + 8, entry.term());
    bytes[at + 16] = entry.kind();
    SegmentFormat.putInt(
        bytes, at + 4, SegmentFormat.entryChecksum(group, entry.index(), bytes, at, data));
    if (data.length < REFERENCED_BYTES_MIN) {
      copy(data, 0, data.length);
    } else {
      checkRoomFor(data.length);
      references.add(new Reference(used, data));
      referencedBytes += data.length;
    }
  }

  /// Copies an encoded entry, including its header, and returns its offset.
  int rawEntry(byte[] from, int at, int length) {
    int offset = end();
    copy(from, at, length);
    return offset;
  }

  private void copy(byte[] from, int at, int length) {
    int to = reserve(length);
    System.arraycopy(from, at, bytes, to, length);
  }

  void hardState(long group, HardStateRecord state) {
    int at = startRecord(SegmentFormat.HARD_STATE, group, SegmentFormat.HARD_STATE_BYTES);
    SegmentFormat.putLong(bytes, at + 9, state.term());
    SegmentFormat.putLong(bytes, at + 17, state.vote());
    SegmentFormat.putLong(bytes, at + 25, state.commit());
  }

  /// Returns a handle for the record's mode.
  int truncate(long group, byte mode, long index, long term) {
    int at = startRecord(SegmentFormat.TRUNCATE, group, SegmentFormat.TRUNCATE_BYTES);
    bytes[at + 9] = mode;
    SegmentFormat.putLong(bytes, at + 10, index);
    SegmentFormat.putLong(bytes, at + 18, term);
    return at + 9;
  }

  byte truncateMode(int handle) {
    return bytes[handle];
  }

  void setTruncateMode(int handle, byte mode) {
    bytes[handle] = mode;
  }

  void note(long group, byte[] note) {
    Invariant.check(
        note.length <= SegmentFormat.NOTE_MAX,
        () -> "note of group " + group + " is too large: " + note.length + " bytes");
    int at = startRecord(SegmentFormat.NOTE, group, SegmentFormat.NOTE_HEADER + note.length);
    SegmentFormat.putInt(bytes, at + 9, note.length);
    System.arraycopy(note, 0, bytes, at + SegmentFormat.NOTE_HEADER, note.length);
  }

  void delete(long group) {
    startRecord(SegmentFormat.DELETE, group, SegmentFormat.DELETE_BYTES);
  }

  void firstSegment(int segment) {
    startRecord(SegmentFormat.FIRST_SEGMENT, segment, SegmentFormat.FIRST_SEGMENT_BYTES);
  }
}

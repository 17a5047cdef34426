package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.CorruptionException;
import dev.cairn.engine.raftlog.HardStateRecord;
import java.nio.file.Path;
import java.util.Arrays;

/// Applies the records of a batch to the index during recovery.
///
/// The batch has passed its checksum, so a malformed record was written that way. It is still
/// reported as corruption.
final class BatchReplayer {
  private final LogIndex index;
  private int firstSegment = 1;

  private Path path = Path.of("");
  private int segment;
  private byte[] bytes = {};
  private long offset;
  private int cursor;
  private int end;

  BatchReplayer(LogIndex index) {
    this.index = index;
  }

  /// The oldest segment that is still needed, according to the records replayed so far.
  int firstSegment() {
    return firstSegment;
  }

  void firstSegmentAtLeast(int number) {
    firstSegment = Math.max(firstSegment, number);
  }

  /// @param from where the body begins in `bytes`
  /// @param bodyOffset where it begins in the segment
  void apply(Segment source, byte[] body, int from, int length, long bodyOffset) {
    path = source.path();
    segment = source.number();
    bytes = body;
    offset = bodyOffset - from;
    cursor = from;
    end = from + length;
    while (cursor < end) {
      applyRecord();
    }
  }

  private void applyRecord() {
    switch (bytes[cursor]) {
      case SegmentFormat.APPEND, SegmentFormat.REWRITTEN -> applyEntries();
      case SegmentFormat.HARD_STATE -> applyHardState();
      case SegmentFormat.TRUNCATE -> applyTruncate();
      case SegmentFormat.NOTE -> applyNote();
      case SegmentFormat.DELETE -> {
        requireBytes(SegmentFormat.DELETE_BYTES);
        index.delete(readGroupId());
        cursor += SegmentFormat.DELETE_BYTES;
      }
      case SegmentFormat.FIRST_SEGMENT -> {
        requireBytes(SegmentFormat.FIRST_SEGMENT_BYTES);
        long first = readGroupId();
        if (first < 1 || first > segment) {
          throw malformedRecord("has invalid first segment " + first);
        }
        firstSegmentAtLeast((int) first);
        cursor += SegmentFormat.FIRST_SEGMENT_BYTES;
      }
      default -> throw malformedRecord("has unknown kind " + bytes[cursor]);
    }
  }

  private long readGroupId() {
    return SegmentFormat.getLong(bytes, cursor + 1);
  }

  private void requireBytes(long length) {
    if (length < 0 || length > end - cursor) {
      throw malformedRecord("extends past the end of its batch");
    }
  }

  private CorruptionException malformedRecord(String problem) {
    return new CorruptionException(path, offset + cursor, "the record " + problem);
  }

  private void applyEntries() {
    requireBytes(SegmentFormat.ENTRIES_HEADER);
    byte kind = bytes[cursor];
    long group = readGroupId();
    long first = SegmentFormat.getLong(bytes, cursor + 9);
    int count = SegmentFormat.getInt(bytes, cursor + 17);
    if (count < 1 || first < 1) {
      throw malformedRecord("holds " + count + " entries from " + first);
    }
    cursor += SegmentFormat.ENTRIES_HEADER;
    var log = index.getOrCreate(group);
    if (kind == SegmentFormat.APPEND) {
      log.dropFrom(first);
    }
    for (int i = 0; i < count; i++) {
      requireBytes(SegmentFormat.ENTRY_HEADER);
      int length = SegmentFormat.getInt(bytes, cursor);
      requireBytes(length < 0 ? -1 : SegmentFormat.ENTRY_HEADER + (long) length);
      long term = SegmentFormat.getLong(bytes, cursor + 8);
      log.put(first + i, LogPosition.of(segment, offset + cursor), term, length, null);
      cursor += SegmentFormat.ENTRY_HEADER + length;
    }
  }

  private void applyHardState() {
    requireBytes(SegmentFormat.HARD_STATE_BYTES);
    var state =
        new HardStateRecord(
            SegmentFormat.getLong(bytes, cursor + 9),
            SegmentFormat.getLong(bytes, cursor + 17),
            SegmentFormat.getLong(bytes, cursor + 25));
    index.getOrCreate(readGroupId()).hardState(state, segment);
    cursor += SegmentFormat.HARD_STATE_BYTES;
  }

  private void applyTruncate() {
    requireBytes(SegmentFormat.TRUNCATE_BYTES);
    byte mode = bytes[cursor + 9];
    if (mode < SegmentFormat.TRUNCATE_NOTHING || mode > SegmentFormat.TRUNCATE_ALL) {
      throw malformedRecord("has unknown truncate mode " + mode);
    }
    index.truncate(
        readGroupId(),
        mode,
        SegmentFormat.getLong(bytes, cursor + 10),
        SegmentFormat.getLong(bytes, cursor + 18),
        segment);
    cursor += SegmentFormat.TRUNCATE_BYTES;
  }

  private void applyNote() {
    requireBytes(SegmentFormat.NOTE_HEADER);
    int length = SegmentFormat.getInt(bytes, cursor + 9);
    requireBytes(length < 0 ? -1 : SegmentFormat.NOTE_HEADER + (long) length);
    int from = cursor + SegmentFormat.NOTE_HEADER;
    index.getOrCreate(readGroupId()).note(Arrays.copyOfRange(bytes, from, from + length), segment);
    cursor += SegmentFormat.NOTE_HEADER + length;
  }
}

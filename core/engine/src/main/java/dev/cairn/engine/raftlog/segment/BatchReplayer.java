package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.CorruptionException;
import dev.cairn.engine.raftlog.HardStateRecord;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Applies the records of a batch to the index during recovery.
///
/// The batch has passed its checksum, so a malformed record was written that way. It is still
/// reported as corruption.
final class BatchReplayer {
  /// Every so many bytes of the log allow one hole in the index, which bounds its memory.
  private static final int BYTES_PER_HOLE = 8;

  /// Leaves room for counting on without overflow.
  private static final long INDEX_MAX = Long.MAX_VALUE - Integer.MAX_VALUE;

  private final LogIndex index;
  private final Map<Long, DetachedEntries> detached = new HashMap<>();
  private long holesAllowed;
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
    holesAllowed += length / BYTES_PER_HOLE;
    while (cursor < end) {
      applyRecord();
    }
  }

  /// Completes the group's index after the last batch. Returns its first missing entry, or 0.
  long finish(GroupIndex log) {
    var waiting = detached.remove(log.id());
    long missing = waiting == null ? 0 : waiting.attachTo(log);
    return missing != 0 ? missing : log.firstMissing();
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
        detached.remove(readGroupId());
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
    if (count < 1 || first < 1 || first > INDEX_MAX) {
      throw malformedRecord("holds " + count + " entries from " + first);
    }
    cursor += SegmentFormat.ENTRIES_HEADER;
    var log = index.getOrCreate(group);
    if (kind == SegmentFormat.APPEND) {
      log.dropFrom(first);
      var waiting = detached.get(group);
      if (waiting != null) {
        waiting.dropFrom(first);
      }
    }
    for (int i = 0; i < count; i++) {
      requireBytes(SegmentFormat.ENTRY_HEADER);
      int length = SegmentFormat.getInt(bytes, cursor);
      requireBytes(length < 0 ? -1 : SegmentFormat.ENTRY_HEADER + (long) length);
      long term = SegmentFormat.getLong(bytes, cursor + 8);
      putEntry(log, first + i, term, length);
      cursor += SegmentFormat.ENTRY_HEADER + length;
    }
  }

  private void putEntry(GroupIndex log, long entry, long term, int length) {
    long position = LogPosition.of(segment, offset + cursor);
    long holes = log.gapTo(entry);
    if (holes > holesAllowed) {
      detached
          .computeIfAbsent(log.id(), _ -> new DetachedEntries())
          .put(entry, position, term, length);
      return;
    }
    holesAllowed -= holes;
    log.put(entry, position, term, length, null);
    var waiting = detached.isEmpty() ? null : detached.get(log.id());
    if (waiting != null) {
      waiting.remove(entry);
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
    long upTo = SegmentFormat.getLong(bytes, cursor + 10);
    if (mode != SegmentFormat.TRUNCATE_NOTHING) {
      if (upTo < 0 || upTo > INDEX_MAX) {
        throw malformedRecord("truncates at invalid index " + upTo);
      }
      var waiting = detached.get(readGroupId());
      if (waiting != null) {
        waiting.dropUpTo(mode == SegmentFormat.TRUNCATE_ALL ? Long.MAX_VALUE : upTo);
      }
    }
    index.truncate(readGroupId(), mode, upTo, SegmentFormat.getLong(bytes, cursor + 18), segment);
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

package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.raftlog.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Reads entries from segments and verifies them, coalescing nearby reads. Stateless.
final class EntryReader {
  /// The largest gap between two entries that one read may span.
  private static final int GAP_MAX = 16 << 10;

  private static final int READ_MAX = 1 << 20;

  private EntryReader() {}

  /// Reads the entries that are not cached and returns all entries.
  static List<LogEntry> read(EntrySlots slots) {
    int i = 0;
    while (i < slots.count()) {
      if (slots.entry(i) != null) {
        i++;
        continue;
      }
      int end = i + 1;
      while (end < slots.count() && slots.entry(end) == null && canCoalesce(slots, i, end)) {
        end++;
      }
      readRun(slots, i, end);
      i = end;
    }
    var entries = new ArrayList<LogEntry>(slots.count());
    for (int k = 0; k < slots.count(); k++) {
      entries.add(Objects.requireNonNull(slots.entry(k)));
    }
    return entries;
  }

  private static boolean canCoalesce(EntrySlots slots, int first, int next) {
    return canCoalesce(
        slots.position(first), endOf(slots, next - 1), slots.position(next), endOf(slots, next));
  }

  /// Whether the entry from position `next` to offset `end` can join the read from position `first`
  /// to offset `previousEnd`.
  private static boolean canCoalesce(long first, long previousEnd, long next, long end) {
    long gap = LogPosition.offset(next) - previousEnd;
    return LogPosition.segment(first) == LogPosition.segment(next)
        && gap >= 0
        && gap <= GAP_MAX
        && end - LogPosition.offset(first) <= READ_MAX;
  }

  /// The end of the run of entries from `first` that one read of about `bytesMax` can fetch.
  static int endOfRun(LiveRecords live, int first, int bytesMax) {
    long bytes = live.length(first);
    int end = first + 1;
    while (end < live.count()
        && bytes < bytesMax
        && canCoalesce(
            live.position(first), endOf(live, end - 1), live.position(end), endOf(live, end))) {
      bytes += live.length(end);
      end++;
    }
    return end;
  }

  private static long endOf(LiveRecords live, int i) {
    return LogPosition.offset(live.position(i)) + SegmentFormat.ENTRY_HEADER + live.length(i);
  }

  private static long endOf(EntrySlots slots, int i) {
    return LogPosition.offset(slots.position(i)) + SegmentFormat.ENTRY_HEADER + slots.length(i);
  }

  private static void readRun(EntrySlots slots, int first, int end) {
    Segment segment = slots.retainedSegment(LogPosition.segment(slots.position(first)));
    long from = LogPosition.offset(slots.position(first));
    byte[] bytes = read(segment, from, (int) (endOf(slots, end - 1) - from));
    for (int i = first; i < end; i++) {
      int at = (int) (LogPosition.offset(slots.position(i)) - from);
      int length = slots.length(i);
      checkEntry(segment, from + at, bytes, at, slots.group(), slots.index(i), length);
      long term = SegmentFormat.getLong(bytes, at + 8);
      if (term != slots.term(i)) {
        throw new CorruptionException(
            segment.path(),
            from + at,
            "entry %d of group %d has term %d instead of %d"
                .formatted(slots.index(i), slots.group(), term, slots.term(i)));
      }
      int data = at + SegmentFormat.ENTRY_HEADER;
      slots.entry(
          i,
          new LogEntry(
              slots.index(i),
              term,
              bytes[at + 16],
              Arrays.copyOfRange(bytes, data, data + length)));
    }
  }

  /// Reads a byte range that must exist in the segment.
  static byte[] read(Segment segment, long from, int length) {
    var buffer = ByteBuffer.allocate(length);
    int read;
    try {
      read = segment.file().read(buffer, from);
    } catch (IOException thrown) {
      throw new CairnException(
          ErrorCode.DISK_FAILED,
          "reading %s at offset %d failed: %s".formatted(segment.path(), from, thrown.getMessage()),
          thrown);
    }
    if (read < length) {
      throw new CorruptionException(segment.path(), from + read, "unexpected end of file");
    }
    return buffer.array();
  }

  /// Verifies the entry at `at` in `bytes`, which was read from `offset` of the segment.
  static void checkEntry(
      Segment segment, long offset, byte[] bytes, int at, long group, long index, int length) {
    if (SegmentFormat.getInt(bytes, at) != length
        || SegmentFormat.getInt(bytes, at + 4)
            != SegmentFormat.entryChecksum(group, index, bytes, at, length)) {
      throw new CorruptionException(
          segment.path(),
          offset,
          "entry %d of group %d fails its checksum".formatted(index, group));
    }
  }
}

package dev.cairn.engine.raftlog.segment;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;

/// Rewrites the live records of one segment in chunks. It reads without a lock; then, under the
/// write lock, it appends the records that are still live and updates the index. Not thread-safe.
final class SegmentRewriter {
  private final Segment source;
  private final int chunkBytes;
  private final LogAppender appender;
  private final ReentrantLock writeLock;

  private final LogBatchEncoder encoder = new LogBatchEncoder();
  private final List<GroupIndex> groups = new ArrayList<>();
  private final List<LiveEntry> entries = new ArrayList<>();
  private final List<LongConsumer> indexUpdates = new ArrayList<>();
  private long pendingBytes;

  SegmentRewriter(Segment source, int chunkBytes, LogAppender appender, ReentrantLock writeLock) {
    this.source = source;
    this.chunkBytes = chunkBytes;
    this.appender = appender;
    this.writeLock = writeLock;
  }

  /// An entry that was read: `length` bytes with its header, from `at` in `bytes`.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record LiveEntry(
      GroupIndex group, long index, long position, byte[] bytes, int at, int length) {}

  /// Rewrites one group's live records.
  void rewrite(LiveRecords live) {
    if (live.isEmpty()) {
      return;
    }
    if (live.hasState()) {
      groups.add(live.group());
      pendingBytes += live.stateBytes();
    }
    int i = 0;
    while (i < live.count()) {
      int end = EntryReader.endOfRun(live, i, chunkBytes);
      read(live, i, end);
      i = end;
      if (pendingBytes >= chunkBytes) {
        appendChunk();
      }
    }
    if (pendingBytes >= chunkBytes) {
      appendChunk();
    }
  }

  /// Appends the last chunk.
  void finish() {
    if (pendingBytes > 0) {
      appendChunk();
    }
  }

  private void read(LiveRecords live, int first, int end) {
    long from = LogPosition.offset(live.position(first));
    int last = end - 1;
    long until =
        LogPosition.offset(live.position(last)) + SegmentFormat.ENTRY_HEADER + live.length(last);
    byte[] bytes = EntryReader.read(source, from, (int) (until - from));
    for (int i = first; i < end; i++) {
      long offset = LogPosition.offset(live.position(i));
      int at = (int) (offset - from);
      long index = live.index(i);
      EntryReader.checkEntry(source, offset, bytes, at, live.group().id(), index, live.length(i));
      int length = SegmentFormat.ENTRY_HEADER + live.length(i);
      entries.add(new LiveEntry(live.group(), index, live.position(i), bytes, at, length));
      pendingBytes += length;
    }
  }

  private void appendChunk() {
    writeLock.lock();
    try {
      groups.forEach(this::encodeState);
      encodeEntries();
      if (!encoder.isEmpty()) {
        appender.append(
            encoder, position -> indexUpdates.forEach(update -> update.accept(position)));
      }
    } finally {
      writeLock.unlock();
    }
    encoder.clear();
    indexUpdates.clear();
    groups.clear();
    entries.clear();
    pendingBytes = 0;
  }

  /// Encodes the current value of each state record of the group that is still in the segment.
  private void encodeState(GroupIndex group) {
    long id = group.id();
    if (group.truncatedSegment() == source.number()) {
      long index = group.truncatedIndex();
      long term = group.truncatedTerm();
      encoder.truncate(id, SegmentFormat.TRUNCATE_PREFIX, index, term);
      indexUpdates.add(
          position -> group.truncatePrefix(index, term, LogPosition.segment(position)));
    }
    if (group.hardStateSegment() == source.number()) {
      var state = group.hardState();
      encoder.hardState(id, state);
      indexUpdates.add(position -> group.hardState(state, LogPosition.segment(position)));
    }
    if (group.noteSegment() == source.number()) {
      byte[] note = Objects.requireNonNull(group.note());
      encoder.note(id, note);
      indexUpdates.add(position -> group.note(note, LogPosition.segment(position)));
    }
  }

  private void encodeEntries() {
    entries.removeIf(entry -> !entry.group.isLiveAt(entry.index, entry.position));
    int i = 0;
    while (i < entries.size()) {
      int end = i + 1;
      while (end < entries.size() && follows(entries.get(end - 1), entries.get(end))) {
        end++;
      }
      LiveEntry first = entries.get(i);
      encoder.entriesHeader(SegmentFormat.REWRITTEN, first.group.id(), first.index, end - i);
      for (; i < end; i++) {
        LiveEntry entry = entries.get(i);
        int at = encoder.rawEntry(entry.bytes, entry.at, entry.length);
        indexUpdates.add(position -> entry.group.relocate(entry.index, position + at));
      }
    }
  }

  private static boolean follows(LiveEntry previous, LiveEntry entry) {
    return previous.group == entry.group && previous.index + 1 == entry.index;
  }
}

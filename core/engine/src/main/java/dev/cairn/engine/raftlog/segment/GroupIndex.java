package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.Invariant;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The in-memory index of one group: its state and the log position of each record.
///
/// Every method holds the monitor briefly. One thread at a time makes changes (the write lock
/// holder, or recovery); any thread may read or evict. During replay there may be holes between and
/// below the entries, which later rewritten records fill.
///
/// Also maintains the live byte counts of the segments.
final class GroupIndex {
  private final long id;
  private final SegmentTable segments;
  private final EntryCache cache;

  private final EntryRing entries = new EntryRing();
  private long cachedFrom = 1;
  private long truncatedIndex;
  private long truncatedTerm;
  private int truncatedSegment;
  private @Nullable HardStateRecord hardState;
  private int hardStateSegment;
  private byte @Nullable [] note;
  private int noteSegment;
  private long payloadBytes;

  GroupIndex(long id, SegmentTable segments, EntryCache cache) {
    this.id = id;
    this.segments = segments;
    this.cache = cache;
  }

  long id() {
    return id;
  }

  synchronized HardStateRecord hardState() {
    return hardState == null ? HardStateRecord.NONE : hardState;
  }

  synchronized long truncatedIndex() {
    return truncatedIndex;
  }

  synchronized long truncatedTerm() {
    return truncatedTerm;
  }

  synchronized long lastIndex() {
    return entries.isEmpty() ? truncatedIndex : entries.last();
  }

  synchronized long lastTerm() {
    return term(lastIndex());
  }

  synchronized long term(long index) {
    if (index == truncatedIndex) {
      return truncatedTerm;
    }
    checkRange(index, index + 1);
    return entries.term(index);
  }

  synchronized byte @Nullable [] note() {
    return note == null ? null : note.clone();
  }

  synchronized long payloadBytes() {
    return payloadBytes;
  }

  /// Selects entries for a read: the cached ones, and the positions of the others, whose segments
  /// are retained.
  synchronized EntrySlots slots(long from, long to, long bytesMax) {
    checkRange(from, to);
    long bytes = 0;
    long until = from;
    while (until < to) {
      bytes += entries.length(until);
      if (until > from && bytes > bytesMax) {
        break;
      }
      until++;
    }
    var slots = new EntrySlots(id, from, (int) (until - from));
    for (int i = 0; i < slots.count(); i++) {
      long index = from + i;
      var cached = entries.cached(index);
      if (cached != null) {
        slots.setCached(i, cached);
      } else {
        long position = entries.position(index);
        slots.setOnDisk(i, position, entries.length(index), entries.term(index));
        slots.retain(segments.get(LogPosition.segment(position)));
      }
    }
    return slots;
  }

  synchronized boolean isCached(long index) {
    return entries.contains(index) && entries.cached(index) != null;
  }

  private void checkRange(long from, long to) {
    Invariant.check(
        from < to && entries.contains(from) && entries.contains(to - 1),
        () ->
            "group %d: entries %d to %d were requested, but the log holds %d to %d"
                .formatted(id, from, to - 1, truncatedIndex + 1, lastIndex()));
  }

  // --- changes

  /// Appends entries stored consecutively from `position`, replacing those from their first index
  /// on.
  synchronized void append(List<LogEntry> added, long position) {
    dropFrom(added.getFirst().index());
    long next = position;
    for (LogEntry entry : added) {
      int length = entry.data().length;
      put(entry.index(), next, entry.term(), length, entry);
      next += SegmentFormat.ENTRY_HEADER + length;
    }
  }

  /// Drops the entries from `index` on, which an append replaces.
  synchronized void dropFrom(long index) {
    while (!entries.isEmpty() && entries.last() >= index) {
      releaseEntry(entries.last());
      entries.removeLast();
    }
  }

  /// Sets one entry, replacing only it.
  synchronized void put(
      long index, long position, long term, int length, @Nullable LogEntry toCache) {
    if (entries.contains(index)) {
      releaseEntry(index);
    }
    boolean caches = toCache != null && cache.admits(length);
    entries.put(index, position, term, length, caches ? toCache : null);
    if (caches) {
      cache.added(length);
      cachedFrom = Math.min(cachedFrom, index);
    }
    payloadBytes += length;
    segments.get(LogPosition.segment(position)).addLive(SegmentFormat.ENTRY_HEADER + (long) length);
  }

  /// Updates the byte counts for an entry that is about to be removed.
  private void releaseEntry(long index) {
    long position = entries.position(index);
    if (position == LogPosition.NONE) {
      return;
    }
    int length = entries.length(index);
    if (entries.cached(index) != null) {
      cache.removed(length);
    }
    payloadBytes -= length;
    segments
        .get(LogPosition.segment(position))
        .addLive(-(SegmentFormat.ENTRY_HEADER + (long) length));
  }

  synchronized void truncatePrefix(long index, long term, int segment) {
    while (!entries.isEmpty() && entries.first() <= index) {
      releaseEntry(entries.first());
      entries.removeFirst();
    }
    setTruncatedState(index, term, segment);
  }

  synchronized void truncateAll(long index, long term, int segment) {
    dropFrom(Long.MIN_VALUE);
    setTruncatedState(index, term, segment);
  }

  private void setTruncatedState(long index, long term, int segment) {
    moveLiveBytes(truncatedSegment, segment, SegmentFormat.TRUNCATE_BYTES);
    truncatedSegment = segment;
    truncatedIndex = index;
    truncatedTerm = term;
  }

  synchronized void hardState(HardStateRecord state, int segment) {
    moveLiveBytes(hardStateSegment, segment, SegmentFormat.HARD_STATE_BYTES);
    hardStateSegment = segment;
    hardState = state;
  }

  synchronized void note(byte[] newNote, int segment) {
    if (note != null) {
      moveLiveBytes(noteSegment, 0, SegmentFormat.NOTE_HEADER + note.length);
    }
    moveLiveBytes(0, segment, SegmentFormat.NOTE_HEADER + newNote.length);
    noteSegment = segment;
    note = newNote;
  }

  /// Drops all state. The object must not be used afterwards.
  synchronized void delete() {
    dropFrom(Long.MIN_VALUE);
    moveLiveBytes(truncatedSegment, 0, SegmentFormat.TRUNCATE_BYTES);
    moveLiveBytes(hardStateSegment, 0, SegmentFormat.HARD_STATE_BYTES);
    if (note != null) {
      moveLiveBytes(noteSegment, 0, SegmentFormat.NOTE_HEADER + note.length);
    }
    truncatedSegment = 0;
    hardStateSegment = 0;
    noteSegment = 0;
    truncatedIndex = 0;
    truncatedTerm = 0;
    hardState = null;
    note = null;
  }

  private void moveLiveBytes(int from, int to, long bytes) {
    if (from != 0) {
      segments.get(from).addLive(-bytes);
    }
    if (to != 0) {
      segments.get(to).addLive(bytes);
    }
  }

  // --- garbage collection

  /// This group's live records in the segment.
  synchronized LiveRecords liveRecordsIn(int segment) {
    long state = truncatedSegment == segment ? SegmentFormat.TRUNCATE_BYTES : 0;
    state += hardStateSegment == segment ? SegmentFormat.HARD_STATE_BYTES : 0;
    state += noteSegment == segment && note != null ? SegmentFormat.NOTE_HEADER + note.length : 0;
    var live = new LiveRecords(this, state);
    for (int i = 0; i < entries.size(); i++) {
      long index = entries.first() + i;
      long position = entries.position(index);
      if (LogPosition.segment(position) == segment) {
        live.addEntry(index, position, entries.length(index));
      }
    }
    return live;
  }

  /// The highest index of the entries stored before `position`, or 0. Positions need not ascend
  /// with the index, because entries are rewritten.
  synchronized long lastIndexBefore(long position) {
    for (long index = lastIndex(); index > truncatedIndex; index--) {
      if (entries.position(index) < position) {
        return index;
      }
    }
    return 0;
  }

  synchronized long indexBeforeTail(long last, long bytes) {
    long index = Math.clamp(last, truncatedIndex, lastIndex());
    for (long tail = 0; tail <= bytes && index > truncatedIndex; index--) {
      tail += entries.length(index);
    }
    return index;
  }

  /// Whether the entry still exists at this position.
  synchronized boolean isLiveAt(long index, long position) {
    return entries.contains(index) && entries.position(index) == position;
  }

  /// Records the new position of a rewritten entry, which must be unchanged since [#isLiveAt].
  synchronized void relocate(long index, long position) {
    int length = entries.length(index);
    long bytes = SegmentFormat.ENTRY_HEADER + (long) length;
    moveLiveBytes(
        LogPosition.segment(entries.position(index)), LogPosition.segment(position), bytes);
    entries.move(index, position);
    if (entries.cached(index) != null) {
      entries.dropCached(index);
      cache.removed(length);
    }
  }

  /// The segment that holds the truncated state, 0 for none.
  synchronized int truncatedSegment() {
    return truncatedSegment;
  }

  /// The segment that holds the hard state, 0 for none.
  synchronized int hardStateSegment() {
    return hardStateSegment;
  }

  /// The segment that holds the note, 0 for none.
  synchronized int noteSegment() {
    return noteSegment;
  }

  // --- cache and recovery

  /// Evicts cached entries written before `position`. Cached positions ascend with the index,
  /// because a rewritten entry leaves the cache.
  synchronized void evictBefore(long position) {
    evict(Long.MAX_VALUE, position);
  }

  /// Evicts cached entries up to and including `index`.
  synchronized void evictThrough(long index) {
    evict(index, Long.MAX_VALUE);
  }

  private void evict(long lastIndex, long position) {
    if (entries.isEmpty()) {
      return;
    }
    long index = Math.max(cachedFrom, entries.first());
    for (; index <= Math.min(lastIndex, entries.last()); index++) {
      if (entries.cached(index) != null) {
        if (entries.position(index) >= position) {
          break;
        }
        entries.dropCached(index);
        cache.removed(entries.length(index));
      }
    }
    cachedFrom = index;
  }

  /// Whether the entry exists and is not a hole.
  synchronized boolean holds(long index) {
    return entries.contains(index) && entries.position(index) != LogPosition.NONE;
  }

  /// How many holes it would add to put an entry at `index`.
  synchronized long gapTo(long index) {
    if (entries.isEmpty() || entries.contains(index)) {
      return 0;
    }
    return (index < entries.first() ? entries.first() - index : index - entries.last()) - 1;
  }

  /// The first missing index, or 0 if the log has no holes.
  synchronized long firstMissing() {
    for (int i = 0; i < entries.size(); i++) {
      long index = truncatedIndex + 1 + i;
      if (!holds(index)) {
        return index;
      }
    }
    return 0;
  }
}

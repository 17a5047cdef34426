package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.error.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The in-memory index of all groups. Any thread may read; only the write lock holder or recovery
/// makes changes.
final class LogIndex {
  private final ConcurrentHashMap<Long, GroupIndex> groups = new ConcurrentHashMap<>();
  private final SegmentTable segments;
  private final EntryCache cache;

  LogIndex(SegmentTable segments, EntryCache cache) {
    this.segments = segments;
    this.cache = cache;
  }

  EntryCache cache() {
    return cache;
  }

  Map<Long, GroupIndex> byId() {
    return groups;
  }

  @Nullable GroupIndex find(long group) {
    return groups.get(group);
  }

  GroupIndex getOrCreate(long group) {
    var found = groups.get(group);
    if (found == null) {
      found = new GroupIndex(group, segments, cache);
      groups.put(group, found);
    }
    return found;
  }

  void delete(long group) {
    var removed = groups.remove(group);
    if (removed != null) {
      removed.delete();
    }
  }

  SortedSet<Long> ids() {
    return new TreeSet<>(groups.keySet());
  }

  List<GroupIndex> ascending() {
    var all = new ArrayList<>(groups.values());
    all.sort(Comparator.comparingLong(GroupIndex::id));
    return all;
  }

  /// Applies a batch that was written at `position`.
  void apply(SegmentBatch batch, long position) {
    int segment = LogPosition.segment(position);

    for (LogChange change : batch.changes()) {
      switch (change) {
        case LogChange.Append append ->
            getOrCreate(append.group()).append(append.entries(), position + append.entriesOffset());
        case LogChange.SetHardState set -> getOrCreate(set.group()).hardState(set.state(), segment);
        case LogChange.Truncate truncation ->
            truncate(
                truncation.group(),
                batch.encoder().truncateMode(truncation.modeHandle()),
                truncation.index(),
                truncation.term(),
                segment);
        case LogChange.SetNote set -> getOrCreate(set.group()).note(set.note(), segment);
        case LogChange.Delete delete -> delete(delete.group());
      }
    }
    if (cache.isOverLimit()) {
      evictOldEntries();
    }
  }

  void truncate(long group, byte mode, long index, long term, int segment) {
    switch (mode) {
      case SegmentFormat.TRUNCATE_NOTHING -> {}
      case SegmentFormat.TRUNCATE_PREFIX -> getOrCreate(group).truncatePrefix(index, term, segment);
      case SegmentFormat.TRUNCATE_ALL -> getOrCreate(group).truncateAll(index, term, segment);
      default -> Invariant.check(false, "unknown truncate mode " + mode);
    }
  }

  /// Evicts all but the entries in the newest part of the log that fits the eviction target.
  private void evictOldEntries() {
    long oldest = positionBeforeEnd(cache.evictionTargetBytes());
    for (GroupIndex group : groups.values()) {
      group.evictBefore(oldest);
    }
  }

  /// The position `bytes` before the end of the log.
  private long positionBeforeEnd(long bytes) {
    long remaining = bytes;
    for (Segment segment : segments.all().reversed()) {
      if (segment.end() >= remaining) {
        return LogPosition.of(segment.number(), segment.end() - remaining);
      }
      remaining -= segment.end();
    }
    return LogPosition.NONE;
  }
}

package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.engine.raftlog.RaftLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [RaftLog] that stores all groups in one sequence of segment files.
///
/// A write is validated against the index, appended and synced as one batch, and only then made
/// visible. Reads take recent entries from the cache and older ones from the files. Thread-safe;
/// writes are serialized.
///
/// [#write] empties the batch for reuse.
///
/// The log is sealed with an empty batch when it is closed or idle; see [LogRecovery].
public final class SegmentRaftLog implements RaftLog {
  private static final Logger log = LoggerFactory.getLogger(SegmentRaftLog.class);

  private final SegmentTable segments;
  private final LogIndex index;
  private final LogAppender appender;
  private final SegmentCollector collector;
  private final EntryCache cache;

  /// Held from a write's validation to its last index update. Fair, so that a busy writer and GC
  /// alternate.
  private final ReentrantLock writeLock = new ReentrantLock(true);

  private boolean closed;
  private long sequenceAtLastCheck;

  /// Held during GC. Acquired before the write lock.
  private final ReentrantLock gcLock = new ReentrantLock();

  private SegmentRaftLog(
      Disk disk,
      Path directory,
      SegmentRaftLogConfig config,
      LogIndex index,
      LogAppender appender) {
    this.segments = appender.segments();
    this.index = index;
    this.cache = index.cache();
    this.appender = appender;
    this.collector = new SegmentCollector(disk, directory, config, index, appender, writeLock);
  }

  /// Opens the log in `directory`, creating it if missing. The caller must have exclusive use of
  /// it. Throws [dev.cairn.base.error.CorruptionException] if the log is corrupt.
  public static SegmentRaftLog open(Disk disk, Path directory, SegmentRaftLogConfig config) {
    var segments = new SegmentTable();
    var index = new LogIndex(segments, new EntryCache(config.cacheBytes()));
    boolean opened = false;
    try {
      createDurably(disk, directory);
      var recovery = new LogRecovery(disk, directory, segments, index);
      recovery.run();
      var appender =
          new LogAppender(
              disk, directory, config, segments, recovery.nextSequence(), recovery.firstSegment());
      if (segments.count() == 0) {
        appender.startSegment(1);
      }
      opened = true;
      return new SegmentRaftLog(disk, directory, config, index, appender);
    } finally {
      if (!opened) {
        segments.all().forEach(Segment::release);
      }
    }
  }

  /// Removes the preallocated space and any torn batch from the end of a closed log.
  public static void trim(Disk disk, Path directory) {
    var segments = new SegmentTable();
    try {
      new LogRecovery(disk, directory, segments, new LogIndex(segments, new EntryCache(0))).run();
    } finally {
      segments.all().forEach(Segment::release);
    }
  }

  /// Whether a file of this name in the log's directory belongs to the log.
  public static boolean isLogFile(String name) {
    return SegmentFormat.segmentOf(name) > 0 || SegmentFormat.isTemporary(name);
  }

  private static void createDurably(Disk disk, Path directory) {
    try {
      disk.createDirectories(directory);
      // The directory may be outside the data directory, and also hold another's files.
      for (var name : disk.list(directory)) {
        if (isLogFile(name)) {
          disk.makePrivate(directory.resolve(name));
        }
      }
      Path parent = directory.toAbsolutePath().getParent();
      if (parent != null) {
        disk.syncDirectory(parent);
      }
    } catch (IOException thrown) {
      throw new CairnException(
          ErrorCode.DISK_FAILED,
          "creating " + directory + " failed: " + thrown.getMessage(),
          thrown);
    }
  }

  @Override
  public Batch batch() {
    return new SegmentBatch();
  }

  @Override
  public void write(Batch batch) {
    Invariant.check(
        batch instanceof SegmentBatch, "the batch belongs to another Raft log implementation");
    var segmentBatch = (SegmentBatch) batch;
    writeLock.lock();
    try {
      Invariant.check(!closed, "write to a closed Raft log");
      appender.checkUsable();
      if (segmentBatch.isEmpty()) {
        return;
      }
      new BatchValidator(index.byId()).validateAndResolve(segmentBatch);
      appender.append(segmentBatch.encoder(), position -> index.apply(segmentBatch, position));
      segmentBatch.clear();
    } finally {
      writeLock.unlock();
    }
  }

  @Override
  public SortedSet<Long> groups() {
    return index.ids();
  }

  @Override
  public HardStateRecord hardState(long group) {
    var found = index.find(group);
    return found == null ? HardStateRecord.NONE : found.hardState();
  }

  @Override
  public long truncatedIndex(long group) {
    var found = index.find(group);
    return found == null ? 0 : found.truncatedIndex();
  }

  @Override
  public long truncatedTerm(long group) {
    var found = index.find(group);
    return found == null ? 0 : found.truncatedTerm();
  }

  @Override
  public long lastIndex(long group) {
    var found = index.find(group);
    return found == null ? 0 : found.lastIndex();
  }

  @Override
  public long lastTerm(long group) {
    var found = index.find(group);
    return found == null ? 0 : found.lastTerm();
  }

  @Override
  public long term(long group, long index) {
    var found = this.index.find(group);
    if (found == null) {
      Invariant.check(index == 0, () -> "group " + group + " has no entry " + index);
      return 0;
    }
    return found.term(index);
  }

  @Override
  public List<LogEntry> entries(long group, long from, long to, long maxBytes) {
    return prepareRead(group, from, to, maxBytes).get();
  }

  @Override
  public boolean isCached(long group, long entry) {
    var found = index.find(group);
    return found != null && found.isCached(entry);
  }

  @Override
  public void releaseCached(long group, long entry) {
    var found = index.find(group);
    if (found != null) {
      found.evictThrough(entry);
    }
  }

  @Override
  public Supplier<List<LogEntry>> prepareRead(long group, long from, long to, long maxBytes) {
    var found = index.find(group);
    if (found == null) {
      throw new CairnException(
          ErrorCode.BUG, "group %d has no entries %d to %d".formatted(group, from, to - 1));
    }
    var slots = found.slots(from, to, maxBytes);
    return () -> {
      try {
        return EntryReader.read(slots);
      } finally {
        slots.release();
      }
    };
  }

  @Override
  public byte @Nullable [] note(long group) {
    var found = index.find(group);
    return found == null ? null : found.note();
  }

  @Override
  public long sizeBytes(long group) {
    var found = index.find(group);
    return found == null ? 0 : found.payloadBytes();
  }

  @Override
  public long diskBytes() {
    return segments.all().stream().mapToLong(Segment::fileBytes).sum();
  }

  /// Collects at most one segment. Writers can run between the rewritten chunks.
  @Override
  public boolean collectGarbage() {
    gcLock.lock();
    try {
      if (closed) {
        return false;
      }
      sealIfIdle();
      if (!collector.isDue()) {
        return false;
      }
      collector.collect();
      return collector.isDue();
    } finally {
      gcLock.unlock();
    }
  }

  /// Seals the log if nothing was written since the previous call.
  private void sealIfIdle() {
    writeLock.lock();
    try {
      if (appender.nextSequence() == sequenceAtLastCheck) {
        appender.seal();
      }
      sequenceAtLastCheck = appender.nextSequence();
    } finally {
      writeLock.unlock();
    }
  }

  /// Scans every entry of every group.
  @Override
  public SortedMap<Long, Long> entriesOlderThan(long bytes) {
    long position = positionBeforeEnd(bytes);
    var found = new TreeMap<Long, Long>();
    for (GroupIndex group : index.byId().values()) {
      long last = group.lastIndexBefore(position);
      if (last > 0) {
        found.put(group.id(), last);
      }
    }
    return found;
  }

  private long positionBeforeEnd(long bytes) {
    long remaining = bytes;
    for (var segment : segments.all().reversed()) {
      long end = segment.end();
      if (remaining <= end) {
        return LogPosition.of(segment.number(), end - remaining);
      }
      remaining -= end;
    }
    return LogPosition.NONE;
  }

  @Override
  public long indexBeforeTail(long group, long last, long bytes) {
    var found = index.find(group);
    return found == null ? 0 : found.indexBeforeTail(last, bytes);
  }

  /// The memory used by cached entries, in bytes.
  public long cachedBytes() {
    return cache.bytes();
  }

  /// Waits for a running GC to finish.
  @Override
  public void close() {
    gcLock.lock();
    writeLock.lock();
    try {
      if (!closed) {
        closed = true;
        sealOnClose();
        segments.all().forEach(Segment::release);
      }
    } finally {
      writeLock.unlock();
      gcLock.unlock();
    }
  }

  private void sealOnClose() {
    if (!appender.isUsable()) {
      return;
    }
    try {
      appender.seal();
    } catch (CairnException failed) {
      // No data is lost.
      log.atWarn()
          .addKeyValue("reason", failed.getMessage())
          .log(
              "failed to seal the Raft log on close; no data is lost, but corruption of its last batch would go undetected");
    }
  }
}

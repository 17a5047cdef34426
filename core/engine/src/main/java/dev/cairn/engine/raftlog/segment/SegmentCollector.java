package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Deletes the oldest segment after rewriting its live records to the end of the log.
///
/// Only the oldest segment is deleted, so a record that supersedes others (an overwriting append, a
/// truncation, a deletion) never disappears before them, and replaying the remaining segments
/// yields the same state. A record is rewritten only if the index, under the write lock, still
/// points to its old position; so no record between its old and new position affects it. Rewritten
/// entries do not discard higher indexes, which may be earlier in the stream. Replay sees them late
/// and therefore tolerates holes until it ends.
///
/// Next, a record marks older segments as obsolete. The file is deleted only once that record is
/// durable. A crash between these steps can duplicate records but never loses one.
///
/// GC runs when little of the oldest segment is live, or when the whole log is mostly dead and the
/// oldest segment blocks its deletion. Either way it frees more than it rewrites.
///
/// One thread at a time may call it. It takes the write lock once per rewritten chunk.
final class SegmentCollector {
  /// If at most this fraction of the whole log is live, the oldest segment is always collected.
  private static final double LOG_LIVE_FRACTION_MAX = SegmentRaftLogConfig.LIVE_FRACTION_MAX;

  /// That rule applies only with at least this many segments.
  private static final int LOG_SEGMENTS_MIN = 4;

  private final Disk disk;
  private final Path directory;
  private final SegmentRaftLogConfig config;
  private final SegmentTable segments;
  private final LogIndex index;
  private final LogAppender tail;
  private final ReentrantLock writeLock;

  SegmentCollector(
      Disk disk,
      Path directory,
      SegmentRaftLogConfig config,
      LogIndex index,
      LogAppender tail,
      ReentrantLock writeLock) {
    this.disk = disk;
    this.directory = directory;
    this.config = config;
    this.segments = tail.segments();
    this.index = index;
    this.tail = tail;
    this.writeLock = writeLock;
  }

  /// Whether the oldest segment should be collected.
  boolean isDue() {
    List<Segment> all = segments.all();
    if (all.size() < 2) {
      return false;
    }
    Segment oldest = all.getFirst();
    if (oldest.liveBytes() <= oldest.end() * config.liveFractionMax()) {
      return true;
    }
    long live = 0;
    long total = 0;
    for (Segment segment : all) {
      live += segment.liveBytes();
      total += segment.end();
    }
    return all.size() >= LOG_SEGMENTS_MIN && live <= total * LOG_LIVE_FRACTION_MAX;
  }

  /// Rewrites the oldest segment's live records and deletes it.
  void collect() {
    tail.checkUsable();
    Segment oldest = segments.oldest();
    if (oldest.liveBytes() > 0) {
      var rewriter = new SegmentRewriter(oldest, config.rewriteChunkBytes(), tail, writeLock);
      for (GroupIndex group : index.ascending()) {
        rewriter.rewrite(group.liveRecordsIn(oldest.number()));
      }
      rewriter.finish();
    }
    deleteSegment(oldest);
  }

  private void deleteSegment(Segment oldest) {
    int next = oldest.number() + 1;
    writeLock.lock();
    try {
      Invariant.check(
          oldest.liveBytes() == 0,
          () -> oldest.liveBytes() + " live bytes remain in " + oldest.path() + " after rewriting");
      var body = new LogBatchEncoder();
      body.firstSegment(next);
      tail.append(
          body,
          _ -> {
            tail.firstSegment(next);
            segments.removeOldest();
          });
    } finally {
      writeLock.unlock();
    }
    oldest.release();
    try {
      disk.delete(oldest.path());
      disk.syncDirectory(directory);
    } catch (IOException thrown) {
      throw tail.fail(oldest.path(), "deleting", thrown);
    }
  }
}

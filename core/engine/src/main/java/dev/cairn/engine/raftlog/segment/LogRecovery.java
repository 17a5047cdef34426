package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.CorruptionException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replays the segments in order to build the index. Runs on one thread before the log is shared.
///
/// Each batch is durable before the next is written, and each segment before the next is created.
/// So in all segments but the newest, every batch up to the next segment's first must be valid. In
/// the newest, the first invalid batch ends the log. If no header of a later batch follows it in
/// the file, it is a torn, unacknowledged write and is truncated; otherwise the log is corrupt and
/// fails to open. (A flipped bit in the very last batch looks like a torn write, which is why an
/// idle log is sealed with an empty batch.) Blocks of a torn batch may reach the disk in any order,
/// but none of them can pass as the header of a later batch.
///
/// The last batch may be valid and still not be on disk: after a failed fsync, Linux keeps the
/// pages readable but marks them clean, so another fsync skips them. It may also be acknowledged,
/// so it cannot be dropped. It is rewritten in place with the same bytes, then synced.
final class LogRecovery {
  private static final Logger log = LoggerFactory.getLogger(LogRecovery.class);

  private final Disk disk;
  private final Path directory;
  private final SegmentTable segments;
  private final LogIndex index;
  private final BatchReplayer replay;
  private byte[] window = {};
  private long nextSequence = 1;

  LogRecovery(Disk disk, Path directory, SegmentTable segments, LogIndex index) {
    this.disk = disk;
    this.directory = directory;
    this.segments = segments;
    this.index = index;
    this.replay = new BatchReplayer(index);
  }

  /// The sequence number of the next batch to be written.
  long nextSequence() {
    return nextSequence;
  }

  /// The oldest segment that is still needed.
  int firstSegment() {
    return replay.firstSegment();
  }

  /// Fills the table and the index. Leaves the table empty if there is no segment yet.
  void run() {
    try {
      List<Integer> numbers = segmentNumbers();
      // The listed names may not be durable yet, and recovery is about to rely on them.
      disk.syncDirectory(directory);
      openAll(numbers);
      List<Segment> all = segments.all();
      for (int i = 0; i < all.size(); i++) {
        if (i + 1 < all.size()) {
          readCompletedSegment(all.get(i), all.get(i + 1).firstSequence());
        } else {
          readNewestSegment(all.get(i));
        }
      }
    } catch (IOException thrown) {
      throw new CairnException(
          ErrorCode.DISK_FAILED,
          "opening the Raft log in " + directory + " failed: " + thrown.getMessage(),
          thrown);
    }
    checkComplete();
  }

  private List<Integer> segmentNumbers() throws IOException {
    var numbers = new ArrayList<Integer>();
    for (String name : disk.list(directory)) {
      if (SegmentFormat.isTemporary(name)) {
        disk.delete(directory.resolve(name));
        continue;
      }
      int number = SegmentFormat.segmentOf(name);
      if (number > 0) {
        if (!numbers.isEmpty() && number != numbers.getLast() + 1) {
          throw missingSegment(numbers.getLast() + 1, "but segment " + number + " exists");
        }
        numbers.add(number);
      }
    }
    return numbers;
  }

  private CorruptionException missingSegment(int number, String detail) {
    Path path = directory.resolve(SegmentFormat.fileName(number));
    return new CorruptionException(path, 0, "the file is missing, " + detail);
  }

  private void openAll(List<Integer> numbers) throws IOException {
    for (int number : numbers) {
      Path path = directory.resolve(SegmentFormat.fileName(number));
      var file = disk.openForWrite(path);
      boolean usable = false;
      try {
        var buffer = ByteBuffer.allocate(SegmentFormat.FILE_HEADER);
        int read = file.read(buffer, 0);
        var header = SegmentFormat.readFileHeader(path, buffer.array(), read);
        segments.add(new Segment(header, path, file, file.size()));
        replay.firstSegmentAtLeast(header.firstSegment());
        usable = true;
      } finally {
        if (!usable) {
          file.close();
        }
      }
    }
    if (segments.count() > 0) {
      nextSequence = segments.oldest().firstSequence();
    }
  }

  private void readCompletedSegment(Segment segment, long nextFirst) {
    var scanner = new SegmentScanner(segment, segment.fileBytes(), window);
    readBatches(segment, scanner, nextFirst);
    if (nextSequence != nextFirst) {
      throw corruptBatch(
          segment,
          scanner.offset(),
          "and " + SegmentFormat.fileName(segment.number() + 1) + " follows");
    }
  }

  private void readNewestSegment(Segment segment) throws IOException {
    var scanner = new SegmentScanner(segment, segment.fileBytes(), window);
    long lastBatch = readBatches(segment, scanner, Long.MAX_VALUE);
    long end = scanner.offset();
    long later = scanner.findLaterHeader(end + 1, nextSequence);
    if (later >= 0) {
      throw corruptBatch(segment, end, "and a later one follows at offset " + later);
    }
    var stored = new SegmentScanner(segment, segment.storedFile(), segment.fileBytes(), window);
    long tornBytes = stored.endOfContent(end) - end;
    if (tornBytes > 0) {
      log.atWarn()
          .addKeyValue("file", segment.path())
          .addKeyValue("offset", end)
          .addKeyValue("bytes", tornBytes)
          .log(
              "truncated a torn batch at the end of the Raft log; it was never acknowledged, unless the disk corrupted it");
    }
    if (segment.fileBytes() > end) {
      segment.file().truncate(end);
      segment.fileBytes(end);
    }
    if (lastBatch < end) {
      rewriteLastBatch(segment, lastBatch);
    }
    segment.file().sync();
  }

  /// Verifies the batch again as it reads it: its pages may have been evicted since the replay.
  private void rewriteLastBatch(Segment segment, long offset) throws IOException {
    var scanner = new SegmentScanner(segment, segment.end(), window);
    scanner.seek(offset);
    var batch = scanner.next(nextSequence - 1);
    if (batch == null) {
      throw new IOException(
          "the last batch of %s, at offset %d, changed during recovery; check the disk and restart"
              .formatted(segment.path(), offset));
    }
    int start = batch.bodyIndex() - SegmentFormat.BATCH_HEADER;
    int length = SegmentFormat.BATCH_HEADER + batch.header().bodyLength();
    segment.file().write(ByteBuffer.wrap(batch.bytes(), start, length), offset);
  }

  /// Returns the offset of the last batch read, or the segment's end if it has none.
  private long readBatches(Segment segment, SegmentScanner scanner, long until) {
    long last = scanner.offset();
    while (nextSequence < until) {
      var batch = scanner.next(nextSequence);
      if (batch == null) {
        break;
      }
      replay.apply(
          segment,
          batch.bytes(),
          batch.bodyIndex(),
          batch.header().bodyLength(),
          batch.bodyOffset());
      last = batch.bodyOffset() - SegmentFormat.BATCH_HEADER;
      nextSequence++;
    }
    segment.end(scanner.offset());
    window = scanner.window();
    return last;
  }

  private CorruptionException corruptBatch(Segment segment, long offset, String detail) {
    return new CorruptionException(
        segment.path(),
        offset,
        "batch " + nextSequence + " fails its checksum or is truncated, " + detail);
  }

  private void checkComplete() {
    if (segments.count() == 0) {
      return;
    }
    int oldest = segments.oldest().number();
    if (oldest > replay.firstSegment()) {
      throw missingSegment(replay.firstSegment(), "but the log still needs it");
    }
    for (GroupIndex group : index.ascending()) {
      long hole = replay.finish(group);
      if (hole != 0) {
        throw new CorruptionException(
            segments.oldest().path(),
            0,
            "entry %d of group %d is missing from this and all later segments"
                .formatted(hole, group.id()));
      }
    }
  }
}

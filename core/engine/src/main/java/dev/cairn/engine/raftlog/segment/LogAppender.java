package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Appends batches to the log, rolls and preallocates segments, and remembers the first failure.
/// Requires the write lock, except to read or record a failure.
///
/// Segments are preallocated with zeros because fdatasync of allocated blocks needs no journal
/// commit. Measured with plain writes to one file on a 2-core virtual machine (virtio disk), with
/// 400-byte batches: appends 5.2 k/s (184 us, 77 us of CPU); preallocating 256 KiB to 16 MiB 7.5 to
/// 8.3 k/s (123 us, 45 us of CPU); a reused file 8.2 k/s. The append that preallocates takes 1 ms
/// for 256 KiB, 3 ms for 1 MiB, 12 ms for 4 MiB and 23 ms for 16 MiB. With 20 KB batches: appends
/// 4.4 k/s, 256 KiB to 1 MiB 5.6 k/s, a reused file 7.3 k/s. Hence steps of 512 KiB.
final class LogAppender {
  private static final int WRITE_BUFFER_BYTES = 256 << 10;

  private final Disk disk;
  private final Path directory;
  private final SegmentRaftLogConfig config;
  private final SegmentTable segments;
  private final ByteBuffer writeBuffer;
  private long nextSequence;
  private int firstSegment;
  private boolean sealed;
  private volatile @Nullable CairnException failure;

  LogAppender(
      Disk disk,
      Path directory,
      SegmentRaftLogConfig config,
      SegmentTable segments,
      long nextSequence,
      int firstSegment) {
    this.disk = disk;
    this.directory = directory;
    this.config = config;
    this.writeBuffer =
        ByteBuffer.allocateDirect((int) Math.min(WRITE_BUFFER_BYTES, config.segmentBytes()));
    this.segments = segments;
    this.nextSequence = nextSequence;
    this.firstSegment = firstSegment;
  }

  /// The sequence number of the next batch.
  long nextSequence() {
    return nextSequence;
  }

  SegmentTable segments() {
    return segments;
  }

  void checkUsable() {
    CairnException first = failure;
    if (first != null) {
      throw first;
    }
  }

  boolean isUsable() {
    return failure == null;
  }

  /// Records the failure if it is the first, and returns the first.
  synchronized CairnException fail(CairnException thrown) {
    CairnException first = failure;
    if (first == null) {
      failure = thrown;
      return thrown;
    }
    return first;
  }

  /// Records the I/O failure if it is the first, and returns the first.
  CairnException fail(Path file, String action, IOException thrown) {
    String message = String.valueOf(thrown.getMessage()).toLowerCase(Locale.ROOT);
    boolean full = message.contains("no space left") || message.contains("quota exceeded");
    return fail(
        new CairnException(
            full ? ErrorCode.DISK_FULL : ErrorCode.DISK_FAILED,
            action + " " + file + " failed: " + thrown.getMessage(),
            thrown));
  }

  /// Sets the oldest segment that is still needed.
  void firstSegment(int segment) {
    firstSegment = segment;
  }

  /// Adds the header, makes the batch durable, then calls `apply` with its position to update the
  /// index. If this throws, all later writes fail.
  void append(LogBatchEncoder body, LongConsumer apply) {
    boolean applied = false;
    try {
      apply.accept(append(body));
      applied = true;
    } finally {
      if (!applied) {
        fail(
            new CairnException(
                ErrorCode.BUG, "a Raft log write was aborted before the index was updated"));
      }
    }
  }

  /// Appends an empty batch unless the log is already sealed. A batch that is followed by another
  /// cannot be a torn write, so recovery can detect corruption in it.
  void seal() {
    if (!sealed && segments.newest().end() > SegmentFormat.FILE_HEADER) {
      append(new LogBatchEncoder(), _ -> {});
      sealed = true;
    }
  }

  private long append(LogBatchEncoder body) {
    checkUsable();
    sealed = false;
    int length = body.end();
    Segment segment = segments.newest();
    if (segment.end() > SegmentFormat.FILE_HEADER
        && segment.end() + length > config.segmentBytes()) {
      segment = startSegment(segment.number() + 1);
    }
    long offset = segment.end();
    int bodyLength = length - SegmentFormat.BATCH_HEADER;
    var header =
        new SegmentFormat.BatchHeader(
            nextSequence,
            bodyLength,
            SegmentFormat.checksum(body.bytes(), SegmentFormat.BATCH_HEADER, bodyLength),
            body.records());
    SegmentFormat.putBatchHeader(body.bytes(), header, segment.number(), offset);
    try {
      write(segment.file(), body.bytes(), length, offset);
      preallocate(segment, offset + length);
      segment.file().sync();
    } catch (IOException thrown) {
      throw fail(segment.path(), "writing", thrown);
    }
    segment.end(offset + length);
    nextSequence++;
    return LogPosition.of(segment.number(), offset);
  }

  private void write(Disk.File file, byte[] bytes, int length, long offset) throws IOException {
    for (int done = 0; done < length; done += writeBuffer.capacity()) {
      writeBuffer.clear();
      writeBuffer.put(bytes, done, Math.min(writeBuffer.capacity(), length - done));
      writeBuffer.flip();
      file.write(writeBuffer, offset + done);
    }
  }

  /// Preallocates the next step once the batches reach the end of the file. The batch's sync also
  /// makes the zeros durable.
  private void preallocate(Segment segment, long end) throws IOException {
    if (end <= segment.fileBytes()) {
      return;
    }
    long until = Math.min(end + config.prewriteBytes(), config.segmentBytes());
    segment.fileBytes(Math.max(end, until));
    fillZeros(segment.file(), end, until);
  }

  private void fillZeros(Disk.File file, long from, long until) throws IOException {
    if (from >= until) {
      return;
    }
    writeBuffer.clear();
    while (writeBuffer.hasRemaining()) {
      writeBuffer.put((byte) 0);
    }
    for (long offset = from; offset < until; offset += writeBuffer.capacity()) {
      writeBuffer.position(0);
      writeBuffer.limit((int) Math.min(writeBuffer.capacity(), until - offset));
      file.write(writeBuffer, offset);
    }
  }

  /// Creates a segment. It gets its final name only once its header is durable.
  Segment startSegment(int number) {
    checkUsable();
    Path path = directory.resolve(SegmentFormat.fileName(number));
    Path temporary = directory.resolve(SegmentFormat.temporaryName(number));
    if (number == 1) {
      firstSegment = 1;
    }
    try {
      if (segments.count() > 0) {
        trimPreallocation(segments.newest());
      }
      disk.delete(temporary);
      var file = disk.openForWrite(temporary);
      var header = new SegmentFormat.FileHeader(number, nextSequence, firstSegment);
      byte[] bytes = SegmentFormat.fileHeader(header);
      var segment = new Segment(header, path, file, 0);
      try {
        write(file, bytes, bytes.length, 0);
        preallocate(segment, bytes.length);
        file.sync();
        disk.rename(temporary, path);
        disk.syncDirectory(directory);
      } catch (IOException thrown) {
        file.close();
        throw thrown;
      }
      segments.add(segment);
      return segment;
    } catch (IOException thrown) {
      throw fail(path, "creating", thrown);
    }
  }

  private static void trimPreallocation(Segment full) throws IOException {
    if (full.fileBytes() > full.end()) {
      full.file().truncate(full.end());
      full.fileBytes(full.end());
    }
  }
}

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
/// Segments are preallocated with zeros, in steps that take about a millisecond, because fdatasync
/// of allocated blocks needs no journal commit. That saves a third of the time of a small batch.
/// While batches are large it saves nothing and would write every byte twice, so it is skipped.
final class LogAppender {
  private static final int WRITE_BUFFER_BYTES = 256 << 10;
  private static final int PREALLOCATING_BATCH_BYTES_MAX = 32 << 10;

  /// The number of batches over which their size is averaged.
  private static final int RECENT_BATCHES = 16;

  private static final byte[] ZEROS = new byte[4096];

  private final Disk disk;
  private final Path directory;
  private final SegmentRaftLogConfig config;
  private final SegmentTable segments;
  private final ByteBuffer writeBuffer;
  private long nextSequence;
  private int firstSegment;
  private boolean sealed;
  private int recentBatchBytes;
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
    boolean isFull =
        segment.end() > SegmentFormat.FILE_HEADER && segment.end() + length > config.segmentBytes();
    if (isFull || !segment.isAppendable()) {
      segment = startSegment(segment.number() + 1);
    }
    long offset = segment.end();
    body.finish(nextSequence, segment.number(), offset);
    recentBatchBytes += (length - recentBatchBytes) / RECENT_BATCHES;
    try {
      var out = new BufferedWrite(segment.file(), offset);
      body.forEachPiece(out::add);
      preallocate(segment, offset + length, out);
      out.flush();
      segment.file().sync();
    } catch (IOException thrown) {
      throw fail(segment.path(), "writing", thrown);
    }
    segment.end(offset + length);
    nextSequence++;
    return LogPosition.of(segment.number(), offset);
  }

  /// Writes consecutive bytes through [#writeBuffer].
  private final class BufferedWrite {
    private Disk.File file;
    private long offset;

    BufferedWrite(Disk.File file, long offset) {
      this.file = file;
      this.offset = offset;
      writeBuffer.clear();
    }

    void add(byte[] bytes, int from, int length) throws IOException {
      for (int done = 0; done < length; ) {
        if (!writeBuffer.hasRemaining()) {
          flush();
        }
        int part = Math.min(writeBuffer.remaining(), length - done);
        writeBuffer.put(bytes, from + done, part);
        done += part;
      }
    }

    /// Sends the following bytes to another view of the same file.
    void continueIn(Disk.File view) throws IOException {
      if (!view.equals(file)) {
        flush();
        file = view;
      }
    }

    void flush() throws IOException {
      int length = writeBuffer.position();
      file.write(writeBuffer.flip(), offset);
      offset += length;
      writeBuffer.clear();
    }
  }

  /// Adds the next step of zeros to `out` once the batches reach the end of the file. The batch's
  /// sync also makes the zeros durable.
  private void preallocate(Segment segment, long end, BufferedWrite out) throws IOException {
    if (end <= segment.fileBytes()) {
      return;
    }
    int step = recentBatchBytes > PREALLOCATING_BATCH_BYTES_MAX ? 0 : config.prewriteBytes();
    long until = Math.min(end + step, config.segmentBytes());
    segment.fileBytes(Math.max(end, until));
    // Encrypted zeros would reveal the key stream of the batches that replace them.
    out.continueIn(segment.storedFile());
    for (long offset = end; offset < until; offset += ZEROS.length) {
      out.add(ZEROS, 0, (int) Math.min(ZEROS.length, until - offset));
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
        var out = new BufferedWrite(file, 0);
        out.add(bytes, 0, bytes.length);
        preallocate(segment, bytes.length, out);
        out.flush();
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

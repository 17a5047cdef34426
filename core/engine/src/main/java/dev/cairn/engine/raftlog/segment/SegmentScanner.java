package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads the batches of one segment in order through a buffer, and stops at the first invalid one.
/// Not thread-safe.
final class SegmentScanner {
  private static final int WINDOW = 1 << 20;

  private final Segment segment;
  private final Disk.File file;
  private final long size;
  private final CRC32C crc = new CRC32C();
  private byte[] window;
  private long windowStart;
  private int windowLength;
  private long offset = SegmentFormat.FILE_HEADER;

  SegmentScanner(Segment segment, long size, byte[] window) {
    this(segment, segment.file(), size, window);
  }

  SegmentScanner(Segment segment, Disk.File file, long size, byte[] window) {
    this.file = file;
    this.segment = segment;
    this.size = size;
    this.window = window;
    this.windowStart = offset;
  }

  /// The buffer, which may have grown, for reuse by the next scanner.
  byte[] window() {
    return window;
  }

  /// A verified batch. Its body stays in the scanner's buffer until the next call.
  record Batch(
      SegmentFormat.BatchHeader header,
      long bodyOffset,
      @SuppressWarnings("ArrayRecordComponent") byte[] bytes,
      int bodyIndex) {}

  /// Where the next batch begins, or, when there is none, where the last one ended.
  long offset() {
    return offset;
  }

  /// Continues at `position`, where a batch begins.
  void seek(long position) {
    offset = position;
  }

  /// The next batch, or null if it is invalid, incomplete or has another sequence number.
  @Nullable Batch next(long sequence) {
    if (!load(offset, SegmentFormat.BATCH_HEADER)) {
      return null;
    }
    var header =
        SegmentFormat.readBatchHeader(window, windowIndex(offset), segment.number(), offset);
    if (header == null || header.sequence() != sequence) {
      return null;
    }
    long total = SegmentFormat.BATCH_HEADER + (long) header.bodyLength();
    if (offset + total > size || !load(offset, (int) total)) {
      return null;
    }
    int bodyIndex = windowIndex(offset) + SegmentFormat.BATCH_HEADER;
    crc.reset();
    crc.update(window, bodyIndex, header.bodyLength());
    if ((int) crc.getValue() != header.bodyChecksum()) {
      return null;
    }
    var batch = new Batch(header, offset + SegmentFormat.BATCH_HEADER, window, bodyIndex);
    offset += total;
    return batch;
  }

  /// The offset of the first batch header after `from` whose sequence is greater than `sequence`,
  /// or -1.
  long findLaterHeader(long from, long sequence) {
    for (long at = from; load(at, SegmentFormat.BATCH_HEADER); at++) {
      var header = SegmentFormat.readBatchHeader(window, windowIndex(at), segment.number(), at);
      if (header != null && header.sequence() > sequence) {
        return at;
      }
    }
    return -1;
  }

  /// The offset after the last non-zero byte, at or after `from`.
  long endOfContent(long from) {
    long end = from;
    for (long at = from; load(at, 1); at++) {
      if (window[windowIndex(at)] != 0) {
        end = at + 1;
      }
    }
    return end;
  }

  private int windowIndex(long position) {
    return (int) (position - windowStart);
  }

  /// Loads `length` bytes from `position` into the buffer. Returns false if the file is too short.
  private boolean load(long position, int length) {
    if (position >= windowStart && position + length <= windowStart + windowLength) {
      return true;
    }
    if (position + length > size) {
      return false;
    }
    int kept = 0;
    if (position >= windowStart && position < windowStart + windowLength) {
      kept = (int) (windowStart + windowLength - position);
    }
    byte[] target = window;
    if (window.length < Math.min(WINDOW, size)) {
      target = new byte[(int) Math.min(WINDOW, size)];
    }
    if (length > target.length) {
      target = new byte[length + WINDOW];
    }
    System.arraycopy(window, windowIndex(kept == 0 ? windowStart : position), target, 0, kept);
    window = target;
    windowStart = position;
    var buffer = ByteBuffer.wrap(window, kept, window.length - kept);
    try {
      windowLength = kept + file.read(buffer, position + kept);
    } catch (IOException thrown) {
      throw new CairnException(
          ErrorCode.DISK_FAILED,
          "reading %s at offset %d failed: %s"
              .formatted(segment.path(), position + kept, thrown.getMessage()),
          thrown);
    }
    return windowLength >= length;
  }
}

package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.cipher.EncryptedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One log file. It is reference-counted and stays open while the log or a reader holds it, so
/// deleting it never breaks a read. Thread-safe, but writing requires the write lock.
final class Segment {
  private static final Logger log = LoggerFactory.getLogger(Segment.class);

  private final int number;
  private final long firstSequence;
  private final Path path;
  private final Disk.File file;
  private final AtomicInteger references = new AtomicInteger(1);
  private final AtomicLong liveBytes = new AtomicLong();
  private volatile long end;
  private volatile long fileBytes;

  Segment(SegmentFormat.FileHeader header, Path path, Disk.File file, long fileBytes) {
    this.number = header.segment();
    this.firstSequence = header.firstSequence();
    this.path = path;
    this.file = file;
    this.end = SegmentFormat.FILE_HEADER;
    this.fileBytes = fileBytes;
  }

  int number() {
    return number;
  }

  long firstSequence() {
    return firstSequence;
  }

  Path path() {
    return path;
  }

  Disk.File file() {
    return file;
  }

  /// The file without encryption, in which preallocated space is zeros.
  Disk.File storedFile() {
    return file instanceof EncryptedFile encrypted ? encrypted.ciphertext() : file;
  }

  /// Whether batches may be added. An encrypted segment ends with its process, whose torn writes
  /// may have used more of the key stream, and when the data key is rotated.
  boolean isAppendable() {
    return !(file instanceof EncryptedFile encrypted) || encrypted.appendsWithCurrentKey();
  }

  /// Where the last batch ends.
  long end() {
    return end;
  }

  void end(long newEnd) {
    end = newEnd;
  }

  /// The file size, including preallocated space.
  long fileBytes() {
    return fileBytes;
  }

  void fileBytes(long bytes) {
    fileBytes = bytes;
  }

  /// Bytes of records that the index points to.
  long liveBytes() {
    return liveBytes.get();
  }

  void addLive(long bytes) {
    liveBytes.addAndGet(bytes);
  }

  /// Keeps the file open until [#release]. The segment must still be open: the caller holds the
  /// monitor of a group whose index points into it.
  void retain() {
    int previous = references.getAndIncrement();
    Invariant.check(previous > 0, () -> path + " was read after it was released");
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      try {
        file.close();
      } catch (IOException failed) {
        log.atWarn()
            .addKeyValue("file", path)
            .setCause(failed)
            .log("failed to close a Raft log segment; no data is lost");
      }
    }
  }
}

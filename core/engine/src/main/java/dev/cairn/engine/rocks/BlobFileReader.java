package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CorruptionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompressionType;

/// Reads the records of a blob file, for which RocksDB has no API. Throws [CorruptionException] for
/// damage. Confined to one thread.
///
/// ```
/// file   = header record* footer; little-endian, records in key order
/// header = magic(4) version(4) column family(4) flags(1) compression(1) expiry(16)
/// record = key length(8) value length(8) expiry(8) their CRC(4) CRC of the rest(4) key value
/// footer = magic(4) count(8) expiry(16) CRC(4)
/// ```
final class BlobFileReader implements AutoCloseable {
  /// The header has no checksum, so any other compression counts as damage.
  static final CompressionType COMPRESSION = CompressionType.LZ4_COMPRESSION;

  private static final int MAGIC = 0x248f37;
  private static final int HEADER_BYTES = 30;
  private static final int RECORD_HEADER_BYTES = 32;
  private static final int FOOTER_BYTES = 32;
  private static final int SKIP_WINDOW_BYTES = 4096;
  private static final int VERIFY_WINDOW_BYTES = 256 << 10;

  private final Path path;
  private final Disk.File input;
  private final ByteBuffer window;
  private final long recordsEnd;
  private long windowStart;
  private long recordStart;
  private long recordEnd = HEADER_BYTES;
  private int keyLength;
  private int recordCrc;

  private BlobFileReader(Disk disk, Path directory, BlobFile file, int windowBytes)
      throws IOException {
    path = directory.resolve(file.name());
    input = disk.openForRead(path);
    window = ByteBuffer.allocate(windowBytes).limit(0);
    recordsEnd = HEADER_BYTES + file.bytes();
  }

  /// Opens a reader for a caller that skips most values.
  static BlobFileReader open(Disk disk, Path directory, BlobFile file) throws IOException {
    return new BlobFileReader(disk, directory, file, SKIP_WINDOW_BYTES);
  }

  /// Returns what is wrong with the file, or null if it is intact. Throws if the disk fails.
  static @Nullable String findCorruption(Disk disk, Path directory, BlobFile file)
      throws IOException {
    try (var reader = new BlobFileReader(disk, directory, file, VERIFY_WINDOW_BYTES)) {
      reader.verifyHeaderAndFooter();
      while (reader.next()) {
        reader.verifyRecord();
      }
      return null;
    } catch (NoSuchFileException _) {
      return "the file is missing";
    } catch (CorruptionException e) {
      return e.getMessage();
    }
  }

  private void verifyHeaderAndFooter() throws IOException {
    check(input.size() == recordsEnd + FOOTER_BYTES, 0, "wrong file size");
    var header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    header.putInt(MAGIC).putInt(1).putInt(0).put((byte) 0).put(COMPRESSION.getValue());
    check(read(0, HEADER_BYTES).equals(header.clear()), 0, "wrong file header");
    int covered = FOOTER_BYTES - Integer.BYTES;
    check(
        crc(recordsEnd, covered) == read(recordsEnd, FOOTER_BYTES).getInt(covered),
        recordsEnd,
        "footer checksum mismatch");
  }

  /// Moves to the next record. Stays on the last one if it returns false.
  boolean next() throws IOException {
    if (recordEnd == recordsEnd) {
      return false;
    }
    recordStart = recordEnd;
    var header = read(recordStart, RECORD_HEADER_BYTES);
    int covered = 3 * Long.BYTES;
    check(
        crc(recordStart, covered) == header.getInt(covered),
        recordStart,
        "record header checksum mismatch");
    long keyBytes = header.getLong();
    long valueBytes = header.getLong();
    long left = recordsEnd - recordStart - RECORD_HEADER_BYTES;
    check(
        keyBytes >= 0 && valueBytes >= 0 && valueBytes <= left - keyBytes,
        recordStart,
        "wrong record length");
    keyLength = Math.toIntExact(keyBytes);
    recordCrc = header.getInt(covered + Integer.BYTES);
    recordEnd += RECORD_HEADER_BYTES + keyBytes + valueBytes;
    return true;
  }

  /// The bytes of this record and those before it.
  long passedBytes() {
    return recordEnd - HEADER_BYTES;
  }

  Key key() throws IOException {
    return Key.of(read(recordStart + RECORD_HEADER_BYTES, keyLength).array());
  }

  void verifyRecord() throws IOException {
    long start = recordStart + RECORD_HEADER_BYTES;
    check(crc(start, recordEnd - start) == recordCrc, recordStart, "record checksum mismatch");
  }

  private int crc(long start, long length) throws IOException {
    var crc = new CRC32C();
    forEachPart(start, start + length, crc::update);
    return MaskedCrc.of(crc);
  }

  private ByteBuffer read(long start, int length) throws IOException {
    var bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    forEachPart(start, start + length, bytes::put);
    return bytes.flip();
  }

  private void forEachPart(long start, long end, Consumer<ByteBuffer> consumer) throws IOException {
    long position = start;
    while (position < end) {
      if (position < windowStart || position >= windowStart + window.limit()) {
        windowStart = position;
        input.read(window.clear(), position);
        check(window.flip().hasRemaining(), position, "the file is truncated");
      }
      int offset = (int) (position - windowStart);
      int length = (int) Math.min(end - position, window.limit() - offset);
      consumer.accept(window.slice(offset, length));
      position += length;
    }
  }

  private void check(boolean intact, long offset, String problem) {
    if (!intact) {
      throw new CorruptionException(path, offset, problem);
    }
  }

  @Override
  public void close() throws IOException {
    input.close();
  }
}

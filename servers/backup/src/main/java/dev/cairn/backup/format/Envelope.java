package dev.cairn.backup.format;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.NewerFormatException;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.backup.storage.UnusableDataException;
import dev.cairn.base.bytes.Crc32c;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Frames, compresses and checksums every file of a backup.
///
/// ```
/// file = "CAIRNBAK" version(1) kind(1) length(4) zstd(payload) crc32c(4)
/// ```
///
/// `length` is that of the uncompressed payload, and the checksum covers all bytes before it.
/// Numbers are big-endian.
final class Envelope {
  private static final byte[] MAGIC = "CAIRNBAK".getBytes(StandardCharsets.US_ASCII);
  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = MAGIC.length + 2 + Integer.BYTES;
  private static final int ZSTD_LEVEL = 1;

  /// Hardly searches for matches, and is about as fast as a copy.
  private static final int ZSTD_LEVEL_INCOMPRESSIBLE = -1000;

  private static final int SAMPLES = 4;
  private static final int SAMPLE_BYTES = 16 << 10;
  private static final int SAMPLED_BYTES_MIN = 512 << 10;
  private static final int SAVED_BYTES_MIN = SAMPLE_BYTES / 20;
  private static final int TRUSTED_RATIO_MAX = 64;

  /// Limits the decoder's window to 8 MiB; `ZSTD_LEVEL` needs 512 KiB.
  private static final int WINDOW_LOG_MAX = 23;

  /// The kinds of payload.
  enum Kind {
    DATA('D'),
    JSON('J');

    private final byte code;

    Kind(char code) {
      this.code = (byte) code;
    }
  }

  private Envelope() {}

  static byte[] seal(Kind kind, byte[] payload, int length) {
    if (length > ExternalStorage.OBJECT_BYTES_MAX) {
      throw new StorageException(
          "a backup file of "
              + length
              + " bytes exceeds the limit of "
              + ExternalStorage.OBJECT_BYTES_MAX);
    }
    int bound = (int) Zstd.compressBound(length);
    var file = ByteBuffer.allocate(HEADER_BYTES + bound + Integer.BYTES);
    file.put(MAGIC).put(VERSION).put(kind.code).putInt(length);
    int end =
        HEADER_BYTES
            + (int)
                Zstd.compressByteArray(
                    file.array(),
                    HEADER_BYTES,
                    bound,
                    payload,
                    0,
                    length,
                    levelFor(payload, length));
    file.putInt(end, Crc32c.of(file.array(), 0, end));
    return Arrays.copyOf(file.array(), end + Integer.BYTES);
  }

  /// Many stored values are compressed or encrypted already. Samples tell at a fraction of the
  /// cost.
  private static int levelFor(byte[] payload, int length) {
    if (length < SAMPLED_BYTES_MIN) {
      return ZSTD_LEVEL;
    }
    byte[] out = new byte[(int) Zstd.compressBound(SAMPLE_BYTES)];
    for (int sample = 0; sample < SAMPLES; sample++) {
      int start = (length - SAMPLE_BYTES) / (SAMPLES - 1) * sample;
      long size =
          Zstd.compressByteArray(out, 0, out.length, payload, start, SAMPLE_BYTES, ZSTD_LEVEL);
      if (SAMPLE_BYTES - size >= SAVED_BYTES_MIN) {
        return ZSTD_LEVEL;
      }
    }
    return ZSTD_LEVEL_INCOMPRESSIBLE;
  }

  /// The checksum that a sealed file carries.
  static int checksum(byte[] file) {
    return ByteBuffer.wrap(file).getInt(file.length - Integer.BYTES);
  }

  /// Verifies a file and returns its payload. `where` names the file in errors.
  static byte[] open(Kind kind, byte[] file, String where) {
    int prefix = Math.min(file.length, MAGIC.length);
    if (!Arrays.equals(file, 0, prefix, MAGIC, 0, prefix)) {
      throw new UnusableDataException(where + " is not a Cairn backup file");
    }
    int end = file.length - Integer.BYTES;
    if (end < HEADER_BYTES) {
      throw new UnusableDataException(
          where + " is truncated: it has only " + file.length + " bytes");
    }
    if (Crc32c.of(file, 0, end) != checksum(file)) {
      throw new UnusableDataException(where + " is truncated or corrupt: checksum mismatch");
    }
    var header = ByteBuffer.wrap(file, MAGIC.length, HEADER_BYTES - MAGIC.length);
    int version = Byte.toUnsignedInt(header.get());
    if (version > VERSION) {
      throw NewerFormatException.ofVersion(where, version, VERSION);
    }
    byte code = header.get();
    int length = header.getInt();
    if (version != VERSION
        || code != kind.code
        || length < 0
        || length > ExternalStorage.OBJECT_BYTES_MAX) {
      throw new UnusableDataException(where + " is corrupt: it has the wrong kind or length");
    }
    try {
      byte[] payload = decompress(file, end - HEADER_BYTES, length);
      if (payload.length != length) {
        throw new UnusableDataException(
            where
                + " is corrupt: its payload is too "
                + (payload.length < length ? "short" : "long"));
      }
      return payload;
    } catch (ZstdException | IOException e) {
      throw new UnusableDataException(where + " is corrupt: " + e.getMessage(), e);
    }
  }

  /// Allocates the `length` that the header claims only if it is plausible. Otherwise the payload
  /// grows with what the data really holds.
  private static byte[] decompress(byte[] file, int compressed, int length) throws IOException {
    if (length <= (long) compressed * TRUSTED_RATIO_MAX) {
      byte[] payload = new byte[length];
      int actual =
          (int) Zstd.decompressByteArray(payload, 0, length, file, HEADER_BYTES, compressed);
      return actual == length ? payload : Arrays.copyOf(payload, actual);
    }
    try (var in =
        new ZstdInputStreamNoFinalizer(new ByteArrayInputStream(file, HEADER_BYTES, compressed))) {
      return in.setLongMax(WINDOW_LOG_MAX).readNBytes(length + 1);
    }
  }
}

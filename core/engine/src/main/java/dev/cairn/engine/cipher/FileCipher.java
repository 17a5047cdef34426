package dev.cairn.engine.cipher;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.cairn.base.env.Disk;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import org.jspecify.annotations.Nullable;

/// The key stream of one file. Thread-safe.
///
/// ```
/// file   = (nothing) | header ciphertext
/// header = "CAIRNEN1" key id(8) IV(16) CRC-32C of these(4) zeros       4096 bytes, big-endian
/// ```
///
/// The byte at offset `n` of the file is encrypted with AES-CTR at the counter `IV + n / 16`. Each
/// file has a random IV. The header moves with the file, so renames and hard links need no
/// dictionary of files. Its size keeps direct I/O aligned.
public final class FileCipher {
  public static final int HEADER_BYTES = 4096;

  private static final long MAGIC = 0x4341_4952_4e45_4e31L;
  private static final int KEY_ID_OFFSET = 8;
  private static final int IV_OFFSET = 16;
  private static final int CHECKSUM_OFFSET = 32;
  private static final int BLOCK_BYTES = 16;

  /// The JDK uses the processor's AES instructions only in compiled code, which takes many calls.
  private static final int CHUNK_BYTES = 4096;

  private static final ThreadLocal<Workspace> WORKSPACE = ThreadLocal.withInitial(Workspace::new);

  private final DataKey key;
  private final long ivHigh;
  private final long ivLow;

  private FileCipher(DataKey key, long ivHigh, long ivLow) {
    this.key = key;
    this.ivHigh = ivHigh;
    this.ivLow = ivLow;
  }

  /// An unused key stream of the current key.
  public static FileCipher create(DataKeyRing keys) {
    // Without its top bit, the low half of the counter cannot overflow within a file.
    return new FileCipher(keys.current(), SecureBytes.nextLong(), SecureBytes.nextLong() >>> 1);
  }

  /// The key stream that a header describes. Null if the header is damaged or its key is unknown.
  public static @Nullable FileCipher parse(ByteBuffer header, DataKeyRing keys) {
    var id = keyId(header);
    var key = id.isPresent() ? keys.find(id.getAsLong()) : null;
    return key == null
        ? null
        : new FileCipher(key, header.getLong(IV_OFFSET), header.getLong(IV_OFFSET + Long.BYTES));
  }

  /// The id of the key in a header. Empty if the bytes are not a complete, intact header.
  public static OptionalLong keyId(ByteBuffer header) {
    boolean isIntact =
        header.limit() == HEADER_BYTES
            && header.getLong(0) == MAGIC
            && header.getInt(CHECKSUM_OFFSET) == checksum(header);
    return isIntact ? OptionalLong.of(header.getLong(KEY_ID_OFFSET)) : OptionalLong.empty();
  }

  /// The first bytes of a file as they are stored: its header, if it has one.
  public static ByteBuffer readHeader(Disk.File stored) throws IOException {
    var header = ByteBuffer.allocate(HEADER_BYTES);
    stored.read(header, 0);
    return header.flip();
  }

  public ByteBuffer header() {
    var header = ByteBuffer.allocate(HEADER_BYTES);
    header.putLong(MAGIC).putLong(key.id()).putLong(ivHigh).putLong(ivLow);
    return header.putInt(checksum(header)).clear();
  }

  private static int checksum(ByteBuffer header) {
    var crc = new CRC32C();
    crc.update(header.slice(0, CHECKSUM_OFFSET));
    return (int) crc.getValue();
  }

  DataKey key() {
    return key;
  }

  /// Encrypts or decrypts all of `source` into `target`, which may be the same memory.
  ///
  /// @param offset where the bytes are in the file, counting the header
  public void apply(long offset, MemorySegment source, MemorySegment target) {
    var work = WORKSPACE.get();
    work.counter.putLong(0, ivHigh).putLong(Long.BYTES, ivLow + offset / BLOCK_BYTES);
    try {
      work.cipher.init(
          Cipher.ENCRYPT_MODE, key.secret(), new IvParameterSpec(work.counter.array()));
      int skipped = (int) (offset % BLOCK_BYTES);
      for (long done = 0; done < source.byteSize(); skipped = 0) {
        int part = (int) Math.min(CHUNK_BYTES - skipped, source.byteSize() - done);
        MemorySegment.copy(source, JAVA_BYTE, done, work.input, skipped, part);
        int produced = work.cipher.update(work.input, 0, skipped + part, work.output);
        Invariant.check(produced == skipped + part, "the provider of AES-CTR buffers its input");
        MemorySegment.copy(work.output, skipped, target, JAVA_BYTE, done, part);
        done += part;
      }
    } catch (GeneralSecurityException e) {
      throw new CairnException(ErrorCode.BUG, "AES-CTR failed", e);
    }
  }

  /// One thread's cipher and buffers. With a single buffer, the JDK would copy the input.
  private static final class Workspace {
    final ByteBuffer counter = ByteBuffer.allocate(BLOCK_BYTES);
    final byte[] input = new byte[CHUNK_BYTES];
    final byte[] output = new byte[CHUNK_BYTES];
    final Cipher cipher;

    Workspace() {
      try {
        cipher = Cipher.getInstance("AES/CTR/NoPadding");
      } catch (GeneralSecurityException e) {
        throw new CairnException(ErrorCode.CONFIG_INVALID, "this Java has no AES-CTR", e);
      }
    }
  }
}

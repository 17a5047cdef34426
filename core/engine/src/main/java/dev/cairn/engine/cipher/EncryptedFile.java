package dev.cairn.engine.cipher;

import static dev.cairn.engine.cipher.FileCipher.HEADER_BYTES;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The plaintext view of a file in the format of [FileCipher].
///
/// Two different writes to one offset would use the same key stream, and reveal the XOR of their
/// plaintexts. So only the handle that wrote the header may add data, and only beyond everything
/// that it has written. A later handle cannot know what a crash or a truncation has removed. Any
/// other write must repeat the stored bytes. A file that is truncated to zero gets a new IV.
///
/// A file with a damaged header reads as its ciphertext, so that the checksums of its own format
/// report it like any other damage.
public final class EncryptedFile implements Disk.File {
  private static final int WRITE_BYTES_MAX = 256 << 10;
  private static final long ALL_USED = Long.MAX_VALUE;

  private final Path path;
  private final Disk.File stored;
  private final Disk.File ciphertext = new Ciphertext();
  private final DataKeyRing keys;
  private volatile @Nullable FileCipher cipher;

  /// The key stream below this position may have been used. 0 until the header is written.
  private long used;

  private ByteBuffer writeBuffer = ByteBuffer.allocate(0);

  /// Takes ownership of `stored`, also if it throws.
  EncryptedFile(Path path, Disk.File stored, DataKeyRing keys) throws IOException {
    this.path = path;
    this.stored = stored;
    this.keys = keys;
    try {
      var header = FileCipher.readHeader(stored);
      cipher = FileCipher.parse(header, keys);
      used = header.hasRemaining() ? ALL_USED : 0;
    } catch (IOException e) {
      stored.close();
      throw e;
    }
  }

  /// Whether data can be appended, and would be encrypted with the current data key.
  public boolean appendsWithCurrentKey() {
    var own = cipher;
    return used != ALL_USED && (own == null || own.key().id() == keys.current().id());
  }

  /// The stored bytes at the same positions, for zeros that reserve space and use no key stream.
  public Disk.File ciphertext() {
    return ciphertext;
  }

  @Override
  public int read(ByteBuffer buffer, long position) throws IOException {
    var target = MemorySegment.ofBuffer(buffer);
    int length = ciphertext.read(buffer, position);
    var own = cipher;
    if (own != null) {
      own.apply(HEADER_BYTES + position, target.asSlice(0, length), target);
    }
    return length;
  }

  @Override
  public void write(ByteBuffer buffer, long position) throws IOException {
    if (!buffer.hasRemaining()) {
      return;
    }
    var own = used == 0 ? writeHeader() : cipher;
    if (own == null) {
      throw new IOException("the encryption header of " + path + " is damaged");
    }
    if (position < used) {
      checkUnchanged(buffer, position);
    }
    used = Math.max(used, position + buffer.remaining());
    for (long at = position; buffer.hasRemaining(); ) {
      int part = Math.min(buffer.remaining(), WRITE_BYTES_MAX);
      if (writeBuffer.capacity() < part) {
        writeBuffer = ByteBuffer.allocate(Math.min(2 * part, WRITE_BYTES_MAX));
      }
      var target = MemorySegment.ofBuffer(writeBuffer.clear().limit(part));
      own.apply(HEADER_BYTES + at, MemorySegment.ofBuffer(buffer).asSlice(0, part), target);
      ciphertext.write(writeBuffer, at);
      buffer.position(buffer.position() + part);
      at += part;
    }
  }

  private FileCipher writeHeader() throws IOException {
    var created = FileCipher.create(keys);
    stored.write(created.header(), 0);
    cipher = created;
    return created;
  }

  private void checkUnchanged(ByteBuffer buffer, long position) throws IOException {
    var present = ByteBuffer.allocate(buffer.remaining());
    read(present, position);
    if (!present.flip().equals(buffer)) {
      throw new IOException(
          "a write to %s at offset %d would use its key stream twice".formatted(path, position));
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    if (size > 0) {
      ciphertext.truncate(size);
      return;
    }
    stored.truncate(0);
    cipher = null;
    used = 0;
  }

  @Override
  public void sync() throws IOException {
    stored.sync();
  }

  @Override
  public long size() throws IOException {
    return ciphertext.size();
  }

  @Override
  public void close() throws IOException {
    stored.close();
  }

  /// The stored file without its header.
  private final class Ciphertext implements Disk.File {
    @Override
    public int read(ByteBuffer buffer, long position) throws IOException {
      return stored.read(buffer, HEADER_BYTES + position);
    }

    @Override
    public void write(ByteBuffer buffer, long position) throws IOException {
      stored.write(buffer, HEADER_BYTES + position);
    }

    @Override
    public void sync() throws IOException {
      stored.sync();
    }

    @Override
    public long size() throws IOException {
      return Math.max(0, stored.size() - HEADER_BYTES);
    }

    @Override
    public void truncate(long size) throws IOException {
      stored.truncate(HEADER_BYTES + size);
    }

    @Override
    public void close() throws IOException {
      stored.close();
    }
  }
}

package dev.cairn.backup.storage;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Reads a file from start to end, and throws [StorageException] if that fails or its size changes.
/// Not thread-safe.
public final class DiskFileStream extends StreamingStorage.BlockStream {
  /// Bounds the native buffer that the JDK copies through and keeps for each thread.
  static final int TRANSFER_BYTES = 1 << 20;

  private final Path path;
  private final Disk.File file;
  private long size = -1;
  private long position;

  public DiskFileStream(Disk disk, Path path) throws IOException {
    this.path = path;
    file = disk.openForRead(path);
  }

  @Override
  public int read(byte[] buffer, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    try {
      if (size < 0) {
        size = file.size();
      }
      int wanted = Math.min(length, TRANSFER_BYTES);
      int read = file.read(ByteBuffer.wrap(buffer, offset, wanted), position);
      if (read != Math.min(wanted, size - position)) {
        throw new IOException("the file changed during the read");
      }
      position += read;
      return read == 0 ? -1 : read;
    } catch (IOException e) {
      throw new StorageException("cannot read " + path + ": " + FileErrors.reason(e), e);
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}

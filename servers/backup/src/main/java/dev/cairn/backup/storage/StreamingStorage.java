package dev.cairn.backup.storage;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// An [ExternalStorage] that also transfers objects of any size, with at most 8 MiB in memory.
public interface StreamingStorage extends ExternalStorage {
  /// Opens an object, or returns null if there is none. The stream may be read as slowly as the
  /// caller likes. It throws [StorageException] if the storage fails or the object changes.
  @Nullable InputStream openStream(String name);

  /// Creates or replaces an object atomically with the rest of `content`. It is durable when this
  /// returns. If `content` throws, the object stays as it was.
  void writeStream(String name, InputStream content);

  /// An input stream whose subclasses implement only the reading of blocks.
  abstract class BlockStream extends InputStream {
    @Override
    public abstract int read(byte[] buffer, int offset, int length) throws IOException;

    @Override
    public final int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }
  }
}

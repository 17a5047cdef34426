package dev.cairn.client.internal;

import java.io.IOException;

/// Files for data that does not fit in memory. They have no names, and do not outlive the process.
public interface TempFiles extends AutoCloseable {
  /// Creates an empty file.
  File create() throws IOException;

  /// Closes all files, and refuses new ones. Any thread.
  @Override
  void close();

  /// One file. An interrupt does not affect it.
  interface File {
    /// Fails if there is no room. The file is then only good for closing.
    void append(byte[] bytes, int offset, int length) throws IOException;

    /// Reads up to `length` bytes, and returns their number; -1 at the end.
    int read(long position, byte[] bytes, int offset, int length) throws IOException;

    /// Frees its space.
    void close();
  }
}

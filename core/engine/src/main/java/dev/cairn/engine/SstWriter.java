package dev.cairn.engine;

/// Writes an SST file. Keys must ascend. Not thread-safe.
public interface SstWriter extends AutoCloseable {
  /// Adds a pair; its key must be greater than the one before.
  void put(byte[] key, byte[] value);

  /// Bytes written so far.
  long sizeBytes();

  /// Completes the file and makes it durable, so that it can be ingested. It must not be empty.
  void finish();

  /// Releases resources. An unfinished file is unusable.
  @Override
  void close();
}

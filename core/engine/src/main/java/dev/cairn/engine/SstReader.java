package dev.cairn.engine;

/// Reads the pairs of an SST file in order, starting before the first. Not thread-safe.
public interface SstReader extends AutoCloseable {
  /// Moves to the next pair; false at the end. Throws [dev.cairn.base.error.CorruptionException] if
  /// the file is corrupt there.
  boolean next();

  /// The current key, as stored in the file.
  byte[] key();

  byte[] value();

  @Override
  void close();
}

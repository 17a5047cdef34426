package dev.cairn.coprocessor.storage;

import dev.cairn.coprocessor.codec.Pairs;

/// Reads the pairs of one range. It may move between threads, but only one uses it at a time.
public interface KvCursor extends AutoCloseable {
  /// Moves to the next pair and returns false at the end. Throws an unchecked exception, which must
  /// reach the caller of the request, if the key is locked.
  ///
  /// @param expected about how many more pairs the caller will read, to limit reading ahead
  boolean next(int expected);

  /// Moves on by many keys at once, and adds their pairs, possibly none, to `out`. That then has at
  /// most `pairsMax` pairs, and not much more than `bytesMax` bytes. Returns false if the caller
  /// must use [#next] instead.
  default boolean tryReadInto(Pairs out, int pairsMax, int bytesMax) {
    return false;
  }

  /// The caller may keep the array.
  byte[] key();

  /// The caller may keep the array, but must not change it.
  byte[] value();

  /// Throws like [#next] if the value belongs to a committed transaction whose lock remains, since
  /// a lock has no commit ts.
  long commitTs();

  @Override
  void close();
}

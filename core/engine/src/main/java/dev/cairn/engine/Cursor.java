package dev.cairn.engine;

import dev.cairn.base.bytes.PairBuffer;

/// A bidirectional iterator over the key-value pairs of a range. Not thread-safe.
///
/// Initially unpositioned. Each move returns whether the cursor is now valid; call `key` and
/// `value` only then. Moves never leave the range.
public interface Cursor extends AutoCloseable {
  /// Moves to the first pair of the range.
  boolean seekToFirst();

  /// Moves to the last pair of the range.
  boolean seekToLast();

  /// Moves to the first pair whose key is `key` or greater.
  boolean seek(byte[] key);

  /// Moves to the last pair whose key is `key` or smaller.
  boolean seekForPrevious(byte[] key);

  /// Moves to the next pair.
  boolean next();

  /// Moves to the previous pair.
  boolean previous();

  /// Whether the cursor is positioned on a pair.
  boolean valid();

  /// The current key. Must not be modified.
  byte[] key();

  /// A copy of the current value.
  byte[] value();

  /// The length of the value in bytes, without copying it.
  int valueLength();

  /// Adds the current pair and the following ones to `out`, until that has `pairsMax` pairs or
  /// `bytesMax` bytes. The cursor stays on the last one. Returns false if the range ended first.
  default boolean readInto(PairBuffer out, int pairsMax, int bytesMax) {
    do {
      out.add(key(), value());
      if (out.size() >= pairsMax || out.usedBytes() >= bytesMax) {
        return true;
      }
    } while (next());
    return false;
  }

  @Override
  void close();
}

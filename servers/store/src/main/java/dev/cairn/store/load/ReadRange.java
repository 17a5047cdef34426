package dev.cairn.store.load;

import dev.cairn.base.bytes.Key;

/// The key range of one read.
///
/// @param to the end key; equal to `from` for a point read, empty if unbounded
public record ReadRange(Key from, Key to) {
  /// The read's position relative to split key `key`: negative if entirely left, 0 if it spans the
  /// key, positive if entirely right.
  int side(Key key) {
    if (key.compareTo(from) <= 0) {
      return 1;
    }
    return to.isEmpty() || key.compareTo(to) < 0 ? 0 : -1;
  }
}

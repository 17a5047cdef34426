package dev.cairn.tools.check;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.Printable;

/// Formats key ranges for messages.
final class RangeText {
  private RangeText() {}

  /// `keys from "a" to before "b"`.
  static String of(KeyRange range) {
    return of(range.start(), range.end());
  }

  static String of(Key start, Key end) {
    return (start.isEmpty() ? "keys from the first" : "keys from " + quoted(start))
        + (end.isEmpty() ? " to the last" : " to before " + quoted(end));
  }

  private static String quoted(Key key) {
    return '"' + Printable.of(key.bytes()) + '"';
  }
}

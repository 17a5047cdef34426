package dev.cairn.tools.undo;

import java.util.stream.Stream;

/// The pairs of a range at one time.
public interface RangeState {
  /// A range without keys.
  RangeState EMPTY = Stream::empty;

  /// Reads the pairs lazily, in key order. The caller closes the stream.
  Stream<Pair> pairs();
}

package dev.cairn.tools.undo;

import com.google.common.collect.Streams;
import java.util.Objects;
import java.util.stream.Stream;

/// The pairs of a range at one time.
public interface RangeState {
  /// A range without keys.
  RangeState EMPTY = Stream::empty;

  /// Reads the pairs lazily, in key order. The caller closes the stream.
  Stream<Pair> pairs();

  /// The keys of both states. Those in `newer` have its values.
  default RangeState overlaidWith(RangeState newer) {
    return () -> {
      var below = pairs();
      var above = newer.pairs();
      return Streams.stream(new KeyJoin(below.iterator(), above.iterator()))
          .map(both -> both.right() != null ? both.right() : Objects.requireNonNull(both.left()))
          .onClose(below::close)
          .onClose(above::close);
    };
  }
}

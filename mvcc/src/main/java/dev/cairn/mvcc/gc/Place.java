package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionView;
import org.jspecify.annotations.Nullable;

/// The progress of GC within one Region.
///
/// @param isGranted whether the view comes from a confirmed read, and so has all committed writes
/// @param left the range not yet scanned
/// @param unfinished the state of a partly scanned key at the start of that range, or null
record Place(
    RegionView view, boolean isGranted, KeyRange left, Garbage.@Nullable Unfinished unfinished) {
  /// The start of a Region.
  static Place of(RegionView view) {
    return new Place(view, false, view.region().range(), null);
  }

  /// The same position in a view from a confirmed read.
  Place granted(RegionView other) {
    return new Place(other, true, left, unfinished);
  }

  /// The position after `last`.
  Place behind(byte[] last, Garbage.@Nullable Unfinished stopped) {
    return new Place(view, isGranted, new KeyRange(Key.of(last).next(), left.end()), stopped);
  }
}

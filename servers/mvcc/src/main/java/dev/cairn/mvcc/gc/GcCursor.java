package dev.cairn.mvcc.gc;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RegionView;
import org.jspecify.annotations.Nullable;

/// The progress of GC within one Region.
///
/// @param isConfirmed whether the view comes from a confirmed read, and so has all committed writes
/// @param remaining the range not yet scanned
/// @param keyState the state of a partly scanned key at the start of that range, or null
record GcCursor(
    RegionView view,
    boolean isConfirmed,
    KeyRange remaining,
    GcFilter.@Nullable KeyState keyState) {
  /// The start of a Region.
  static GcCursor of(RegionView view) {
    return new GcCursor(view, false, view.region().range(), null);
  }

  /// Only the versions of one key of a Region.
  static GcCursor ofKey(RegionView view, Key key) {
    return new GcCursor(
        view, false, throughKey(new KeyRange(key, view.region().range().end()), key), null);
  }

  /// False for the scan of one key.
  boolean coversRestOfRegion() {
    return remaining.end().equals(view.region().range().end());
  }

  /// The same position in a view from a confirmed read.
  GcCursor withConfirmedView(RegionView confirmed) {
    return new GcCursor(confirmed, true, remaining, keyState);
  }

  /// The position at `start`, which lies between two keys; null at the end of the Region.
  @Nullable GcCursor from(Key start) {
    return start.equals(remaining.end())
        ? null
        : new GcCursor(view, isConfirmed, new KeyRange(start, remaining.end()), null);
  }

  /// The range of the records that remain of the partly scanned key, or null if there is none.
  @Nullable KeyRange restOfKey() {
    return keyState == null ? null : throughKey(remaining, keyState.key());
  }

  /// The range of the versions of a stored key.
  static KeyRange versionsOf(Key key) {
    byte[] bytes = key.bytes().clone();
    // The last byte of a stored key is below 0xFF.
    bytes[bytes.length - 1]++;
    return new KeyRange(key, Key.of(bytes));
  }

  /// The part of `range` that ends with the versions of `key`.
  private static KeyRange throughKey(KeyRange range, Key key) {
    var end = versionsOf(key).end();
    return range.contains(end) ? new KeyRange(range.start(), end) : range;
  }

  /// The position after `last`.
  GcCursor after(byte[] last, GcFilter.@Nullable KeyState state) {
    return new GcCursor(
        view, isConfirmed, new KeyRange(Key.of(last).next(), remaining.end()), state);
  }
}

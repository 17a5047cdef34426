package dev.cairn.server.ttl;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.replicated.RegionView;
import java.util.ArrayList;
import java.util.List;

/// The position of a TTL scan in one column family of one Region.
///
/// @param view the Region at the start of the round
/// @param remaining the range that is not scanned yet
record TtlScanCursor(RegionView view, ColumnFamily family, KeyRange remaining) {
  private static final KeyRange RAW_MODE = new KeyRange(Key.of("r"), Key.of("s"));

  /// Returns a cursor for each part of the Region that can hold raw pairs. In API V2 that is only
  /// the raw-mode range of the default column family; the rest belongs to transactions.
  static List<TtlScanCursor> of(RegionView view, RawFormat format) {
    var range = view.region().range();
    if (format == RawFormat.V2) {
      var raw = rawModePart(range);
      return raw.start().compareTo(raw.end()) < 0
          ? List.of(new TtlScanCursor(view, ColumnFamily.DEFAULT, raw))
          : List.of();
    }
    var cursors = new ArrayList<TtlScanCursor>();
    for (var family : List.of(ColumnFamily.DEFAULT, ColumnFamily.LOCK, ColumnFamily.WRITE)) {
      cursors.add(new TtlScanCursor(view, family, range));
    }
    return cursors;
  }

  private static KeyRange rawModePart(KeyRange range) {
    var start = range.start().compareTo(RAW_MODE.start()) < 0 ? RAW_MODE.start() : range.start();
    boolean beyond = range.end().isEmpty() || range.end().compareTo(RAW_MODE.end()) > 0;
    var end = beyond ? RAW_MODE.end() : range.end();
    return start.compareTo(end) < 0 ? new KeyRange(start, end) : new KeyRange(end, end);
  }

  /// Returns a cursor that continues after `last`.
  TtlScanCursor after(byte[] last) {
    return new TtlScanCursor(view, family, new KeyRange(Key.of(last).next(), remaining.end()));
  }
}

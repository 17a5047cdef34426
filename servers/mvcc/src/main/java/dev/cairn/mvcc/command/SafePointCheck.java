package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.format.TikvErrorTexts;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.record.StoredKeys;
import kvproto.kvrpcpb.KeyError;
import org.jspecify.annotations.Nullable;

/// Refuses timestamps below the GC safe point, where versions may be missing. Check after reading,
/// or after taking a snapshot: see [RegionView#gcSafePoints].
public final class SafePointCheck {
  private SafePointCheck() {}

  /// The error for using a stored key at `timestamp`, or null.
  public static @Nullable KeyError key(RegionView view, Key key, long timestamp) {
    var points = view.gcSafePoints();
    return check(
        timestamp,
        points.keyspaces().isEmpty()
            ? points.clusterWide()
            : points.forKey(StoredKeys.clientKey(key)));
  }

  /// The error for using a range of stored keys at `timestamp`, or null.
  public static @Nullable KeyError range(RegionView view, KeyRange range, long timestamp) {
    byte[] start = MemComparable.firstKeyFrom(range.start().bytes());
    byte[] end = MemComparable.firstKeyFrom(range.end().bytes());
    return check(timestamp, view.gcSafePoints().maxIn(start, end));
  }

  private static @Nullable KeyError check(long timestamp, long safePoint) {
    if (!Timestamps.isBefore(timestamp, safePoint)) {
      return null;
    }
    return KeyErrors.abort(
        "timestamp %s%s %s, and so too old; use a newer one, or raise gc-life-time"
            .formatted(
                Long.toUnsignedString(timestamp),
                TikvErrorTexts.BELOW_SAFE_POINT,
                Long.toUnsignedString(safePoint)));
  }
}

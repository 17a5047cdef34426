package dev.cairn.server.ttl;

import dev.cairn.engine.replicated.RawFormat;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of one step of a TTL scan.
///
/// @param expired the keys of the expired pairs
/// @param pairs the number of pairs scanned
/// @param bytes the size of their values
/// @param remainder where to continue; null if the range is finished
record TtlScanBatch(
    List<byte[]> expired, int pairs, long bytes, @Nullable TtlScanCursor remainder) {
  static final int PAIRS_MAX = 1_024;
  static final long BYTES_MAX = 1L << 20;
  static final int EXPIRED_MAX = 256;

  /// Scans until the range ends or a limit is reached.
  static TtlScanBatch scan(TtlScanCursor position, RawFormat format, long nowSeconds) {
    var expired = new ArrayList<byte[]>();
    int pairs = 0;
    long bytes = 0;
    try (var cursor = position.view().reads().cursor(position.family(), position.remaining())) {
      boolean more = cursor.seekToFirst();
      while (more) {
        byte[] stored = cursor.value();
        pairs++;
        bytes += stored.length;
        if (!format.isLive(stored, nowSeconds)) {
          expired.add(cursor.key());
        }
        if (pairs >= PAIRS_MAX || bytes >= BYTES_MAX || expired.size() >= EXPIRED_MAX) {
          return new TtlScanBatch(expired, pairs, bytes, position.after(cursor.key()));
        }
        more = cursor.next();
      }
    }
    return new TtlScanBatch(expired, pairs, bytes, null);
  }
}

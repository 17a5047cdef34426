package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;

/// Merges a scan with puts and deletions that replace its pairs. Not a public API.
public final class ScanOverlay {
  private ScanOverlay() {}

  /// The first `limit` pairs of the merged scan from `from` to `to` (empty for no end).
  ///
  /// @param changes in key order
  /// @param scan returns the first pairs of the range, up to the given number
  public static List<KvPair> merge(
      NavigableMap<ByteString, Mutation> changes,
      ByteString from,
      ByteString to,
      boolean reverse,
      int limit,
      IntFunction<List<KvPair>> scan) {
    var inRange =
        to.isEmpty() ? changes.tailMap(from, true) : changes.subMap(from, true, to, false);
    var overlay = reverse ? inRange.descendingMap() : inRange;
    if (overlay.isEmpty()) {
      return scan.apply(limit);
    }
    var found = new TreeMap<ByteString, KvPair>(overlay.comparator());
    // Each entry of the overlay hides at most one pair.
    int fetchLimit = (int) Math.min(Integer.MAX_VALUE, (long) limit + overlay.size());
    scan.apply(fetchLimit).forEach(pair -> found.put(pair.getKey(), pair));
    // If the scan hit its limit, unread pairs may follow, so merge only up to its last key.
    var merged = found.size() < fetchLimit ? overlay : overlay.headMap(found.lastKey(), true);
    merged.forEach((key, mutation) -> {
      if (mutation.getOp() == Op.Put) {
        found.put(key, KvPair.newBuilder().setKey(key).setValue(mutation.getValue()).build());
      } else {
        found.remove(key);
      }
    });
    return found.values().stream().limit(limit).toList();
  }
}

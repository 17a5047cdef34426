package dev.cairn.client.txn;

import com.google.common.math.IntMath;
import com.google.protobuf.ByteString;
import dev.cairn.client.routing.ScanCursor;
import java.util.NavigableMap;
import java.util.TreeMap;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;

/// Merges a page of a scan with puts and deletions that replace its pairs. Not a public API.
public final class ScanOverlay {
  private final NavigableMap<ByteString, Mutation> overlay;
  private final int limit;

  /// For the page of up to `limit` pairs at a cursor.
  ///
  /// @param changes in key order
  ScanOverlay(NavigableMap<ByteString, Mutation> changes, ScanCursor at, int limit) {
    var inRange = within(changes, at.low(), at.high());
    this.overlay = at.isReverse() ? inRange.descendingMap() : inRange;
    this.limit = limit;
  }

  /// A view of the changes from `from` to `to` (empty for no end).
  public static NavigableMap<ByteString, Mutation> within(
      NavigableMap<ByteString, Mutation> changes, ByteString from, ByteString to) {
    return to.isEmpty() ? changes.tailMap(from, true) : changes.subMap(from, true, to, false);
  }

  /// How many pairs to fetch. Each change hides at most one.
  int fetchLimit() {
    return IntMath.saturatedAdd(limit, overlay.size());
  }

  ScanPage merge(ScanPage fetched) {
    if (overlay.isEmpty()) {
      return fetched;
    }
    var found = new TreeMap<ByteString, KvPair>(overlay.comparator());
    fetched.pairs().forEach(pair -> found.put(pair.getKey(), pair));
    var covered = fetched.resumeAfter();
    var merged = covered == null ? overlay : overlay.headMap(covered, true);
    merged.forEach((key, mutation) -> {
      if (mutation.getOp() == Op.Put) {
        found.put(key, KvPair.newBuilder().setKey(key).setValue(mutation.getValue()).build());
      } else {
        found.remove(key);
      }
    });
    var pairs = found.values().stream().limit(limit).toList();
    return new ScanPage(pairs, pairs.size() < limit ? covered : pairs.get(limit - 1).getKey());
  }
}

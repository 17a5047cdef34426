package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.ScanCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import kvproto.kvrpcpb.KvPair;
import org.jspecify.annotations.Nullable;

/// The first pairs of a range of transactional keys. Their size is limited, so they may be fewer
/// than were asked for, or none, before the range ends. Not a public API.
///
/// @param resumeAfter the last key that it covers; null if it covers the whole range
public record ScanPage(List<KvPair> pairs, @Nullable ByteString resumeAfter) {
  /// Returns the pairs, and moves the cursor past them.
  public List<KvPair> consume(ScanCursor cursor) {
    if (resumeAfter == null) {
      cursor.finish();
    } else {
      cursor.skipThrough(resumeAfter);
    }
    return pairs;
  }

  /// The first `limit` pairs, whatever their size.
  ///
  /// @param next reads a page of up to the given number of pairs at the cursor
  static List<KvPair> readAll(ScanCursor cursor, int limit, IntFunction<ScanPage> next) {
    var pairs = new ArrayList<KvPair>();
    while (pairs.size() < limit && !cursor.isDone()) {
      pairs.addAll(next.apply(limit - pairs.size()).consume(cursor));
    }
    return pairs;
  }
}

package dev.cairn.client.routing;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import java.util.ArrayList;
import java.util.List;
import kvproto.kvrpcpb.KvPair;
import org.jspecify.annotations.Nullable;

/// Lets a scan read several Regions in one round trip, once it has found Regions with few pairs.
///
/// A step has a request at the cursor, and *speculative* ones for the cached Regions that follow.
/// Their number grows with the short Regions seen, up to the number that is expected to hold the
/// wanted pairs. A page counts only if it begins where the previous one has ended, so a full page,
/// a split or a failure just ends the step early. No page is kept between steps.
///
/// Every request is limited in bytes, and so is a step.
public final class ReadAhead {
  private static final int REGIONS_MAX = 64;
  private static final int GROWTH = 3;
  private static final int SPECULATIVE_BYTES_MAX = 8 << 20;

  /// The far end of a reverse scan may be too far away for its lookups to help.
  private static final int REVERSE_LOOKUPS_MAX = 16;

  /// The first Region may be short only because the scan began near its end.
  private static final int SHORT_REGIONS_MIN = 2;

  /// Regions that are too slow for a speculative request would otherwise be read again and again.
  private static final int PAUSE_REGIONS = 16;

  private ReadAhead() {}

  /// A request for up to `limit` pairs from the next Region of `start`, which never moves.
  ///
  /// @param speculativeBytes its share of the bytes of all speculative requests; 0 for the first
  public record Request(ScanCursor start, int limit, int speculativeBytes) {
    /// The limit of its response; 0 for that of the store.
    public int bytesMax() {
      return speculativeBytes > 0 ? speculativeBytes : PageLimit.responseBytesMax(limit);
    }

    /// What to send after the store has refused it as too large; null to give up.
    public @Nullable Request shrink() {
      if (limit == 1 || speculativeBytes > 0) {
        return null;
      }
      start.pageLimit().onTooLarge(limit);
      return new Request(start, start.pageLimit().pairs(), 0);
    }
  }

  /// The result of a [Request].
  ///
  /// @param resumeAfter null if the page ends its Region
  public record Page(
      ScanCursor start,
      RegionLocation location,
      List<KvPair> pairs,
      @Nullable ByteString resumeAfter) {
    /// A page that ends its Region unless it has `limit` pairs.
    public static Page of(
        ScanCursor start, RegionLocation location, List<KvPair> pairs, int limit) {
      return new Page(
          start,
          location,
          pairs,
          pairs.size() < limit ? null : pairs.get(pairs.size() - 1).getKey());
    }
  }

  /// The requests of one step, and the pages of those that have succeeded, in order.
  public record Step(List<Request> requests, List<Page> pages) {
    /// Returns the wanted pairs that it has, and moves the cursor past them.
    public List<KvPair> consume(ScanCursor cursor) {
      var pairs = new ArrayList<KvPair>();
      for (var page : pages) {
        int room = requests.get(0).limit - pairs.size();
        if (room == 0 || !cursor.isAt(page.start)) {
          break;
        }
        pairs.addAll(page.pairs.subList(0, Math.min(room, page.pairs.size())));
        var last = page.pairs.size() > room ? page.pairs.get(room - 1).getKey() : page.resumeAfter;
        if (last == null) {
          cursor.skipShortRegion(page.location, page.pairs.size());
        } else {
          cursor.skipThrough(last);
        }
      }
      if (pages.size() < requests.size()) {
        cursor.ignoreShortRegions(PAUSE_REGIONS);
      }
      cursor.pageLimit().onPage(pairs.size(), bytes(pairs));
      return pairs;
    }
  }

  /// The size of the keys and values.
  public static long bytes(List<KvPair> pairs) {
    long bytes = 0;
    for (var pair : pairs) {
      bytes += (long) pair.getKey().size() + pair.getValue().size();
    }
    return bytes;
  }

  /// The requests of the next step, for up to `limit` pairs. Together the speculative ones ask for
  /// about twice as many as the first.
  public static List<Request> plan(ScanCursor cursor, int limit, Router router) {
    int wanted = Math.min(limit, cursor.pageLimit().pairs());
    var requests = new ArrayList<>(List.of(new Request(cursor.copy(), wanted, 0)));
    int width = width(cursor, wanted);
    int share = (int) Math.min(wanted, 2L * wanted / width + 1);
    var next = cursor.copy();
    var location = width == 1 ? null : cachedRegion(next, router);
    while (location != null && requests.size() < width) {
      next.skipRegion(location);
      location = next.isDone() ? null : cachedRegion(next, router);
      if (location != null) {
        requests.add(new Request(next.copy(), share, SPECULATIVE_BYTES_MAX / width));
      }
    }
    return requests;
  }

  private static int width(ScanCursor cursor, int wanted) {
    long regions = cursor.shortRegions();
    if (regions < SHORT_REGIONS_MIN) {
      return 1;
    }
    double needed =
        Math.ceil((double) wanted * regions / Math.max(1, cursor.pairsOfShortRegions()));
    return (int) Math.min(needed, (double) Math.min(REGIONS_MAX, GROWTH * regions));
  }

  /// The key to look up before [#plan], if any. PD lists Regions only in ascending order, so a
  /// reverse scan fills the cache from its far end.
  public static List<Key> keysToLookUp(ScanCursor cursor, Router router) {
    if (cursor.shortRegions() < SHORT_REGIONS_MIN
        || (cursor.isReverse() && cursor.shortRegions() >= SHORT_REGIONS_MIN + REVERSE_LOOKUPS_MAX)
        || cachedRegion(cursor, router) != null) {
      return List.of();
    }
    var key = cursor.storedLow();
    for (var known = router.cached(key); known != null; known = router.cached(key)) {
      key = known.range().end();
      if (key.isEmpty()) {
        return List.of();
      }
    }
    return List.of(key);
  }

  private static @Nullable RegionLocation cachedRegion(ScanCursor cursor, Router router) {
    var location = router.cached(cursor.lookupKey());
    while (location != null) {
      var key = cursor.nextLookupKey(location);
      if (key == null) {
        break;
      }
      location = router.cached(key);
    }
    return location;
  }
}

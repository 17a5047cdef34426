package dev.cairn.dashboard;

import dev.cairn.base.bytes.Key;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.util.LinkedHashMap;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// The cursors for paging through Regions. A cursor is the id of a page's first Region, because a
/// key could be too long for a URL or have to be redacted. The start keys of recent cursors are
/// kept, so that a page survives a merge of that Region. Thread-safe.
final class PageCursors {
  private static final int REMEMBERED_MAX = 128;

  private final PlacementDriver driver;
  private final LinkedHashMap<Long, Key> recent = new LinkedHashMap<>();

  PageCursors(PlacementDriver driver) {
    this.driver = driver;
  }

  /// The cursor of the page that starts with `region`.
  synchronized String issue(RegionInfo region) {
    recent.putLast(region.id(), region.region().range().start());
    if (recent.size() > REMEMBERED_MAX) {
      recent.pollFirstEntry();
    }
    return Long.toUnsignedString(region.id());
  }

  /// The key at which the cursor's page starts.
  Key resolve(long cursor) {
    var remembered = remembered(cursor);
    if (remembered != null) {
      return remembered;
    }
    var region = driver.region(cursor);
    if (region == null) {
      throw new NoSuchElementException(
          "this page started at Region %s, which no longer exists; return to the first page"
              .formatted(Long.toUnsignedString(cursor)));
    }
    return region.region().range().start();
  }

  private synchronized @Nullable Key remembered(long cursor) {
    return recent.get(cursor);
  }
}

package dev.cairn.server.handler;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import org.jspecify.annotations.Nullable;

/// The range of a scan as clients specify it, with keys in stored form. Forward: from `start`
/// (inclusive) up to `end` (exclusive). Reverse: from `start` (exclusive) down to `end`
/// (inclusive). An empty `end` is unbounded, as is an empty `start` in reverse. The Region's bounds
/// always apply.
public record ScanRange(Key start, Key end, boolean reverse) {
  /// Returns null if the scan starts inside the Region or at its end key.
  public @Nullable RegionError check(Region region) {
    if (reverse && start.isEmpty()) {
      return region.range().end().isEmpty() ? null : new RegionError.OpenReverseScan(region.id());
    }
    boolean inRegion =
        region.range().contains(start)
            || (!region.range().end().isEmpty() && start.equals(region.range().end()));
    return inRegion ? null : new RegionError.KeyNotInRegion(start, region);
  }

  /// The intersection with a Region's range; null if it is empty.
  public @Nullable KeyRange within(KeyRange region) {
    Key from = reverse ? end : start;
    Key to = reverse ? start : end;
    Key low = from.compareTo(region.start()) < 0 ? region.start() : from;
    Key high = to.isEmpty() ? region.end() : to;
    if (!region.end().isEmpty() && high.compareTo(region.end()) > 0) {
      high = region.end();
    }
    boolean empty = !high.isEmpty() && low.compareTo(high) >= 0;
    return empty ? null : new KeyRange(low, high);
  }
}

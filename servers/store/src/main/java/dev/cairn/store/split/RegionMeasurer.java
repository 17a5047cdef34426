package dev.cairn.store.split;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Engine;
import dev.cairn.store.region.RegionSize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Measures a Region that is not being written, and reads its pairs again only if a compaction has
/// changed its size on disk. Thread-safe.
final class RegionMeasurer {
  private volatile @Nullable Measurement last;

  record Measurement(KeyRange range, long storedBytes, RegionSize size, List<Key> buckets) {}

  Measurement measure(Engine engine, KeyRange range, long bucketBytes) {
    long stored = RegionSize.storedBytes(engine, range);
    var known = last;
    if (known == null || known.storedBytes != stored || !known.range.equals(range)) {
      var size = RegionSize.measure(engine, range);
      known =
          new Measurement(
              range, stored, size, RegionSize.buckets(engine, range, size, bucketBytes));
      last = known;
    }
    return known;
  }
}

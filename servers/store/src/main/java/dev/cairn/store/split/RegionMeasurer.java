package dev.cairn.store.split;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.Engine;
import dev.cairn.store.region.RegionMeasurement;
import dev.cairn.store.region.RegionSize;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Measures a Region, and reads its pairs again only if it was written or its size on disk has
/// changed. For the time before a restart, it goes by that size alone. Thread-safe.
final class RegionMeasurer {
  /// The engine's estimate of a smaller Region is too rough to show a change.
  private static final long SAVED_BYTES_MIN = 1 << 20;

  /// Writes to other Regions change the estimate a little, since Regions share files and blocks.
  private static final int TOLERANCE_DIVISOR = 32;

  private final long region;
  private final AtomicBoolean mayHaveChanged = new AtomicBoolean();
  private volatile @Nullable RegionMeasurement last;
  private volatile boolean isFirstCall = true;

  RegionMeasurer(long region) {
    this.region = region;
  }

  /// Reports that the data may have changed. Never blocks.
  void onChange() {
    mayHaveChanged.set(true);
  }

  RegionMeasurement measure(Engine engine, KeyRange range, long bucketBytes) {
    if (mayHaveChanged.getAndSet(false)) {
      last = null;
    } else if (isFirstCall) {
      last = RegionMeasurement.load(engine, region);
    }
    isFirstCall = false;
    long stored = RegionSize.storedBytes(engine, range);
    var known = last;
    if (known == null
        || Math.abs(known.storedBytes() - stored) > stored / TOLERANCE_DIVISOR
        || known.bucketBytes() != bucketBytes
        || !known.range().equals(range)) {
      var size = RegionSize.measure(engine, range);
      var buckets = RegionSize.buckets(engine, range, size, bucketBytes);
      known = new RegionMeasurement(range, stored, bucketBytes, size, buckets);
      last = known;
      if (stored >= SAVED_BYTES_MIN) {
        known.save(engine, region);
      }
    }
    return known;
  }
}

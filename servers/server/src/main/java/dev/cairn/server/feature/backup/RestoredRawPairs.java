package dev.cairn.server.feature.backup;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RawFormat;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The raw pairs of one request of a restore. Immutable.
final class RestoredRawPairs implements RestoreLatches.Latch {
  private static final Comparator<Mutation.Put> ORDER =
      Comparator.comparing(Mutation.Put::family)
          .thenComparing(Mutation.Put::key, Arrays::compareUnsigned);

  private final List<Mutation.Put> pairs;

  RestoredRawPairs(List<Mutation.Put> pairs) {
    this.pairs = pairs.stream().sorted(ORDER).toList();
  }

  /// Whether one of the mutations puts one of its keys.
  @Override
  public boolean isWrittenBy(List<? extends Mutation> mutations) {
    for (var mutation : mutations) {
      if (mutation instanceof Mutation.Put put
          && Collections.binarySearch(pairs, put, ORDER) >= 0) {
        return true;
      }
    }
    return false;
  }

  /// A key for which `stored` has another value that is live at `nowSeconds`, or null.
  byte @Nullable [] findChanged(Reads stored, RawFormat format, long nowSeconds) {
    for (var family : ColumnFamily.values()) {
      var own = pairs.stream().filter(pair -> pair.family() == family).toList();
      if (own.isEmpty()) {
        continue;
      }
      var range = new KeyRange(Key.of(own.getFirst().key()), Key.of(own.getLast().key()).next());
      // The range is usually empty, which takes one seek.
      try (var cursor = stored.cursor(family, range)) {
        boolean hasMore = cursor.seekToFirst();
        for (int i = 0; hasMore && i < own.size(); i++) {
          var pair = own.get(i);
          hasMore =
              Arrays.compareUnsigned(cursor.key(), pair.key()) >= 0 || cursor.seek(pair.key());
          if (hasMore
              && Arrays.equals(cursor.key(), pair.key())
              && !Arrays.equals(cursor.value(), pair.value())
              && format.isLive(cursor.value(), nowSeconds)) {
            return pair.key();
          }
        }
      }
    }
    return null;
  }
}

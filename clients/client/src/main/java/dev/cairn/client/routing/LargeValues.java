package dev.cairn.client.routing;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Remembers which groups of calls have recently moved large values. Thread-safe.
///
/// @param <G> names a group
final class LargeValues<G> {
  static final int BYTES_MIN = 512 << 10;

  /// How many small transfers in a row make it forget a large one.
  private static final int REMEMBERED_TRANSFERS = 16;

  private final Map<G, AtomicInteger> transfersLeft = new ConcurrentHashMap<>();

  boolean isRecent(G group) {
    var left = transfersLeft.get(group);
    return left != null && left.get() > 0;
  }

  void onTransfer(G group, long bytes) {
    // Only a read of the map is certain to take no monitor; see BriefLock.
    var left = transfersLeft.get(group);
    if (bytes >= BYTES_MIN) {
      (left != null ? left : transfersLeft.computeIfAbsent(group, key -> new AtomicInteger()))
          .set(REMEMBERED_TRANSFERS);
    } else if (left != null && left.get() > 0) {
      left.decrementAndGet();
    }
  }
}

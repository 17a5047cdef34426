package dev.cairn.functions.run;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/// Delays the ordinary writes of a Region in which they keep invalidating what calls have read.
/// Thread-safe.
public final class HeldWrites {
  private final ConcurrentHashMap<Long, List<Runnable>> byRegion = new ConcurrentHashMap<>();

  HeldWrites() {}

  /// Runs `write` now, or when the Region is released. The caller limits the memory of such writes.
  public void submit(long region, Runnable write) {
    if (byRegion.isEmpty()
        || byRegion.computeIfPresent(
                region,
                (_, held) -> {
                  held.add(write);
                  return held;
                })
            == null) {
      write.run();
    }
  }

  void hold(long region) {
    byRegion.putIfAbsent(region, new ArrayList<>());
  }

  void release(long region) {
    var held = byRegion.remove(region);
    if (held != null) {
      held.forEach(Runnable::run);
    }
  }
}

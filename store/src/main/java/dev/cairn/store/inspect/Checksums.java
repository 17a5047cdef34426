package dev.cairn.store.inspect;

import dev.cairn.engine.Engine;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.region.ApplyState;
import dev.cairn.store.region.RegionCursors;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// Computes requested Region checksums and keeps the latest ones in memory. A caller that does not
/// find its checksum requests another.
///
/// Thread-safe.
public final class Checksums {
  private static final int KEPT_MAX = 4;
  private static final int UNDER_WAY_MAX = 32;

  private final Engine engine;
  private final Map<Long, List<RegionChecksum>> newest = new ConcurrentHashMap<>();
  private final AtomicInteger underWay = new AtomicInteger();

  /// Computes checksums of the data in `engine`.
  public Checksums(Engine engine) {
    this.engine = engine;
  }

  /// Pins the Region's current data, applied up to `at`, and computes its checksum on `runner`.
  /// Does nothing if too many are in progress or `runner` rejects the task.
  ///
  /// Call on the only thread that writes the Region's data, so that the column families are
  /// consistent.
  public void take(Region region, ApplyState at, Predicate<Runnable> runner) {
    if (underWay.incrementAndGet() > UNDER_WAY_MAX) {
      underWay.decrementAndGet();
      return;
    }
    var cursors = new RegionCursors(engine, region);
    Runnable work =
        () -> {
          try (cursors) {
            keep(region.id(), RegionChecksum.of(cursors, region, at));
          } finally {
            underWay.decrementAndGet();
          }
        };
    if (!runner.test(work)) {
      underWay.decrementAndGet();
      cursors.close();
    }
  }

  private void keep(long region, RegionChecksum checksum) {
    newest.merge(
        region,
        List.of(checksum),
        (known, added) -> {
          var all = new ArrayList<>(known);
          all.removeIf(one -> one.at().equals(checksum.at()));
          all.addAll(added);
          all.sort(Comparator.comparingLong(one -> one.at().index()));
          return List.copyOf(all.subList(Math.max(0, all.size() - KEPT_MAX), all.size()));
        });
  }

  /// Drops the checksums of a destroyed peer.
  public void forget(long region) {
    newest.remove(region);
  }

  /// The Region's latest checksums, oldest first.
  public List<RegionChecksum> of(long region) {
    return newest.getOrDefault(region, List.of());
  }
}

package dev.cairn.store.inspect;

import dev.cairn.engine.CorruptDataException;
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
public final class RegionChecksumCache {
  private static final int RETAINED_MAX = 4;
  private static final int IN_PROGRESS_MAX = 32;

  private final Engine engine;
  private final Map<Long, List<RegionChecksum>> byRegion = new ConcurrentHashMap<>();
  private final AtomicInteger inProgress = new AtomicInteger();

  /// Computes checksums of the data in `engine`.
  public RegionChecksumCache(Engine engine) {
    this.engine = engine;
  }

  /// Pins the Region's current data, applied up to `applied`, and computes its checksum on
  /// `executor`. Does nothing if too many are in progress or `executor` rejects the task.
  ///
  /// Call on the only thread that writes the Region's data, so that the column families are
  /// consistent.
  public void compute(Region region, ApplyState applied, Predicate<Runnable> executor) {
    if (inProgress.incrementAndGet() > IN_PROGRESS_MAX) {
      inProgress.decrementAndGet();
      return;
    }
    var cursors = new RegionCursors(engine, region);
    Runnable work =
        () -> {
          try (cursors) {
            add(region.id(), RegionChecksum.compute(cursors, region, applied));
          } catch (CorruptDataException _) {
            // The caller reports this replica as having no checksum.
          } finally {
            inProgress.decrementAndGet();
          }
        };
    if (!executor.test(work)) {
      inProgress.decrementAndGet();
      cursors.close();
    }
  }

  private void add(long region, RegionChecksum checksum) {
    byRegion.merge(
        region,
        List.of(checksum),
        (existing, added) -> {
          var all = new ArrayList<>(existing);
          all.removeIf(entry -> entry.at().equals(checksum.at()));
          all.addAll(added);
          all.sort(Comparator.comparingLong(entry -> entry.at().index()));
          return List.copyOf(all.subList(Math.max(0, all.size() - RETAINED_MAX), all.size()));
        });
  }

  /// Drops the checksums of a destroyed peer.
  public void remove(long region) {
    byRegion.remove(region);
  }

  /// The Region's latest checksums, oldest first.
  public List<RegionChecksum> get(long region) {
    return byRegion.getOrDefault(region, List.of());
  }
}

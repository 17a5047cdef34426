package dev.cairn.store.split;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Engine;
import dev.cairn.engine.replicated.Region;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import dev.cairn.store.config.CoprocessorSettings;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.peer.LocalPeer;
import dev.cairn.store.region.RegionMeasurement;
import dev.cairn.store.region.RegionSize;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/// Runs split checks in the background, with a limit on how many are queued. Thread-safe.
public final class SplitCheckWorker {
  private static final int QUEUED_MAX = 64;

  private final Engine engine;
  private final Settings settings;
  private final Predicate<Runnable> background;
  private final SplitBudget budget;
  private final AtomicInteger queued = new AtomicInteger();

  /// @param background runs a task in the background, or returns false if its queue is full
  public SplitCheckWorker(
      Engine engine, Settings settings, Clock clock, Predicate<Runnable> background) {
    this.budget = new SplitBudget(clock);
    this.engine = engine;
    this.settings = settings;
    this.background = background;
  }

  /// Checks the peer's Region in the background and sends it a [SplitMessage.Checked]. Returns
  /// false if too many checks are queued.
  ///
  /// @param minParts the minimum number of parts to split into, whatever the size
  boolean trySubmit(LocalPeer peer, RegionMeasurer measurer, int minParts) {
    var region = peer.region();
    if (queued.incrementAndGet() > QUEUED_MAX) {
      queued.decrementAndGet();
      return false;
    }
    boolean accepted =
        background.test(() -> {
          queued.decrementAndGet();
          peer.send(check(region, measurer, minParts, peer.services().multiRaft().metrics()));
        });
    if (!accepted) {
      queued.decrementAndGet();
    }
    return accepted;
  }

  private SplitMessage check(
      Region region, RegionMeasurer measurer, int minParts, RaftstoreMetrics metrics) {
    var limits = settings.get(CoprocessorSettings.class);
    try {
      var measured = measurer.measure(engine, region.range(), limits.bucketBytes());
      metrics.onRegionMeasured(measured.size().bytes());
      return new SplitMessage.Checked(
          region.epoch().version(),
          measured.size(),
          splitKeys(measured, minParts, limits),
          measured.buckets());
    } catch (CorruptDataException _) {
      return new SplitMessage.CheckFailed();
    }
  }

  private List<Key> splitKeys(
      RegionMeasurement measured, int minParts, CoprocessorSettings limits) {
    var range = measured.range();
    var size = measured.size();

    int parts = Math.max(minParts, size.parts(limits));
    if (parts == 1
        || (minParts == 1 && !budget.allows(limits, size.compressed(measured.storedBytes())))) {
      return List.of();
    }
    return size.isSplitByVersions(limits)
        ? RegionSize.splitKeys(engine, ColumnFamily.WRITE, range, parts)
        : RegionSize.splitKeys(engine, range, parts);
  }
}

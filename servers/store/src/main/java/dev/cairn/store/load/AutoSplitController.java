package dev.cairn.store.load;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.RandomSource;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.config.SplitSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Detects Regions that stay hot over consecutive checks, and chooses their split keys.
///
/// ```
/// cold -> hot     over a threshold since the last check: sampling starts
/// hot  -> cold    below the thresholds: samples are discarded
/// hot  -> split   hot for enough sampled checks: a key is chosen and the state is reset
/// ```
///
/// Not thread-safe.
public final class AutoSplitController {
  private static final double NANOS_PER_SECOND = 1e9;

  private final Settings settings;
  private final RandomSource random;
  private final Map<Long, HotRegion> hot = new HashMap<>();
  private final Set<Long> checked = new HashSet<>();

  public AutoSplitController(Settings settings, RandomSource random) {
    this.settings = settings;
    this.random = random;
  }

  /// The result of checking a Region.
  public sealed interface CheckResult {
    /// No split is needed.
    record NoSplit() implements CheckResult {}

    /// The Region is hot and should be split at `key`.
    record SplitAt(Key key) implements CheckResult {}

    /// The Region is hot, but no key splits its reads well enough.
    record NoSplitKey() implements CheckResult {}
  }

  /// Checks a Region, `elapsedNanos` after the previous check.
  public CheckResult check(Region region, ReadLoad load, long elapsedNanos) {
    checked.add(region.id());
    var counts = load.takeUnchecked();
    double seconds = elapsedNanos / NANOS_PER_SECOND;
    var thresholds = settings.get(SplitSettings.class);
    boolean isHot =
        counts.reads() >= thresholds.qpsThreshold() * seconds
            || counts.bytes() >= thresholds.byteThreshold().bytes() * seconds;
    var tracked = hot.get(region.id());
    if (!isHot) {
      if (tracked != null) {
        stopSampling(region.id());
      }
      return new CheckResult.NoSplit();
    }
    if (tracked == null || !tracked.load.equals(load)) {
      hot.put(region.id(), new HotRegion(load));
      load.startSampling(thresholds.sampleNum(), random);
      return new CheckResult.NoSplit();
    }
    tracked.reads.addAll(load.takeSamples());
    tracked.checks++;
    if (tracked.checks < thresholds.detectTimes()) {
      load.startSampling(thresholds.sampleNum(), random);
      return new CheckResult.NoSplit();
    }
    hot.remove(region.id());
    return SplitKeySelector.choose(region.range(), tracked.reads, thresholds)
        .<CheckResult>map(CheckResult.SplitAt::new)
        .orElseGet(CheckResult.NoSplitKey::new);
  }

  private void stopSampling(long region) {
    var tracked = hot.remove(region);
    if (tracked != null) {
      var _ = tracked.load.takeSamples();
    }
  }

  /// Ends a round of checks and drops the unchecked Regions, which this store no longer leads.
  public void endRound() {
    List.copyOf(hot.keySet()).stream()
        .filter(id -> !checked.contains(id))
        .forEach(this::stopSampling);
    checked.clear();
  }

  private static final class HotRegion {
    private final ReadLoad load;
    private final List<ReadRange> reads = new ArrayList<>();
    private int checks;

    HotRegion(ReadLoad load) {
      this.load = load;
    }
  }
}

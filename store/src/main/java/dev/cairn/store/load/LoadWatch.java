package dev.cairn.store.load;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.Dice;
import dev.cairn.engine.replicated.Region;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/// Detects Regions that stay hot over consecutive checks, and chooses their split keys.
///
/// ```
/// cold -> hot     over a threshold since the last check: sampling starts
/// hot  -> cold    below the thresholds: samples are discarded
/// hot  -> split   hot for enough sampled checks: a key is chosen and the state is reset
/// ```
///
/// Not thread-safe.
public final class LoadWatch {
  private static final double NANOS_PER_SECOND = 1e9;

  private final Supplier<LoadLimits> limits;
  private final Dice dice;
  private final Map<Long, Hot> hot = new HashMap<>();
  private final Set<Long> seen = new HashSet<>();

  /// `limits` may change at any time.
  public LoadWatch(Supplier<LoadLimits> limits, Dice dice) {
    this.limits = limits;
    this.dice = dice;
  }

  /// The result of checking a Region.
  public sealed interface Finding {
    /// No split is needed.
    record Fine() implements Finding {}

    /// The Region is hot and should be split at `key`.
    record Divide(Key key) implements Finding {}

    /// The Region is hot, but no key splits its reads well enough.
    record Indivisible() implements Finding {}
  }

  /// Checks a Region, `nanos` after the previous check.
  public Finding look(Region region, ReadLoad load, long nanos) {
    seen.add(region.id());
    var counted = load.take();
    double seconds = nanos / NANOS_PER_SECOND;
    var allowed = limits.get();
    boolean isHot =
        counted.reads() >= allowed.reads() * seconds
            || counted.bytes() >= allowed.bytes() * seconds;
    var known = hot.get(region.id());
    if (!isHot) {
      if (known != null) {
        cool(region.id());
      }
      return new Finding.Fine();
    }
    if (known == null || !known.load.equals(load)) {
      hot.put(region.id(), new Hot(load));
      load.sample(allowed.samples(), dice);
      return new Finding.Fine();
    }
    known.reads.addAll(load.takeSamples());
    known.looks++;
    if (known.looks < allowed.times()) {
      load.sample(allowed.samples(), dice);
      return new Finding.Fine();
    }
    hot.remove(region.id());
    return SplitChoice.choose(region.range(), known.reads, allowed)
        .<Finding>map(Finding.Divide::new)
        .orElseGet(Finding.Indivisible::new);
  }

  private void cool(long region) {
    var known = hot.remove(region);
    if (known != null) {
      var _ = known.load.takeSamples();
    }
  }

  /// Ends a round of checks and drops the unchecked Regions, which this store no longer leads.
  public void endRound() {
    List.copyOf(hot.keySet()).stream().filter(id -> !seen.contains(id)).forEach(this::cool);
    seen.clear();
  }

  private static final class Hot {
    private final ReadLoad load;
    private final List<Span> reads = new ArrayList<>();
    private int looks;

    Hot(ReadLoad load) {
      this.load = load;
    }
  }
}

package dev.cairn.pd.hot;

import dev.cairn.base.env.Clock;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.RegionInfo.Traffic;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Tracks hot Regions. Heartbeat traffic is summed over a ten-second period into a rate, which is
/// averaged with the previous one. A Region counts as hot only after several consecutive hot
/// periods, so a burst causes no scheduling.
///
/// Not thread-safe.
public final class HotRegions {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long PERIOD_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long FORGOTTEN_NANOS = Duration.ofMinutes(5).toNanos();

  private static final int HOT_MAX = 60;

  private static final Comparator<Map.Entry<Long, Use>> COOLEST_FIRST =
      Comparator.comparingDouble((Map.Entry<Long, Use> entry) -> entry.getValue().rates.allBytes())
          .thenComparing(Map.Entry.<Long, Use>comparingByKey().reversed());

  private final Clock clock;
  private final Map<Long, Use> uses = new HashMap<>();

  /// Creates an empty cache.
  public HotRegions(Clock clock) {
    this.clock = clock;
  }

  private static final class Use {
    private long sinceNanos;
    private Traffic sum = Traffic.NONE;
    private Rates rates = Rates.NONE;
    private int periods;

    Use(long now) {
      this.sinceNanos = now;
    }
  }

  /// Records the traffic in a Region heartbeat.
  public void report(RegionInfo info) {
    var traffic = info.traffic();
    var use = uses.get(info.id());
    long now = clock.monotonicNanos();
    if (use == null) {
      if (traffic.bytesWritten() + traffic.bytesRead() > 0) {
        // The interval that this traffic covers is unknown, so start counting now.
        uses.put(info.id(), new Use(now));
      }
      return;
    }
    use.sum =
        new Traffic(
            use.sum.bytesWritten() + traffic.bytesWritten(),
            use.sum.bytesRead() + traffic.bytesRead(),
            use.sum.keysWritten() + traffic.keysWritten(),
            use.sum.keysRead() + traffic.keysRead(),
            0,
            0);
    if (now - use.sinceNanos >= PERIOD_NANOS) {
      endPeriod(info.id(), use, now);
    }
  }

  private void endPeriod(long region, Use use, long now) {
    double seconds = (now - use.sinceNanos) / NANOS_PER_SECOND;
    var rates =
        new Rates(
            use.sum.bytesWritten() / seconds,
            use.sum.keysWritten() / seconds,
            use.sum.bytesRead() / seconds,
            use.sum.keysRead() / seconds);
    use.rates = use.periods == 0 ? rates : use.rates.followedBy(rates);
    use.sum = Traffic.NONE;
    use.sinceNanos = now;
    use.periods++;
    if (!use.rates.isWrittenMuch() && !use.rates.isReadMuch()) {
      uses.remove(region);
    }
  }

  /// The rates of the Regions that have been hot for at least `periods` periods. Only the hottest
  /// 60 are returned, since load on many Regions is not a hot spot.
  public Map<Long, Rates> hot(int periods) {
    long now = clock.monotonicNanos();
    var hottest = new PriorityQueue<Map.Entry<Long, Use>>(COOLEST_FIRST);
    for (var entries = uses.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      if (now - entry.getValue().sinceNanos > FORGOTTEN_NANOS) {
        entries.remove();
      } else if (entry.getValue().periods >= periods) {
        hottest.add(entry);
        if (hottest.size() > HOT_MAX) {
          hottest.remove();
        }
      }
    }
    var hot = new HashMap<Long, Rates>();
    hottest.forEach(entry -> hot.put(entry.getKey(), entry.getValue().rates));
    return hot;
  }

  /// The Region's hot statistics, or null if it is no longer tracked.
  public @Nullable HotRegion describe(RegionInfo region, Rates rates) {
    var use = uses.get(region.id());
    if (use == null) {
      return null;
    }
    long ageMillis = (clock.monotonicNanos() - use.sinceNanos) / 1_000_000;
    return new HotRegion(region, rates, use.periods, clock.wallMillis() - ageMillis);
  }
}

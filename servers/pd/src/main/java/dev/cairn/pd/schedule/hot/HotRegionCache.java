package dev.cairn.pd.schedule.hot;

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
public final class HotRegionCache {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long PERIOD_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long EXPIRY_NANOS = Duration.ofMinutes(5).toNanos();

  private static final int HOT_MAX = 60;

  private static final Comparator<Map.Entry<Long, RegionFlow>> COOLEST_FIRST =
      Comparator.comparingDouble(
              (Map.Entry<Long, RegionFlow> entry) -> entry.getValue().rates.totalBytes())
          .thenComparing(Map.Entry.<Long, RegionFlow>comparingByKey().reversed());

  private final Clock clock;
  private final Map<Long, RegionFlow> flows = new HashMap<>();

  /// Creates an empty cache.
  public HotRegionCache(Clock clock) {
    this.clock = clock;
  }

  private static final class RegionFlow {
    private long periodStartNanos;
    private Traffic sum = Traffic.NONE;
    private FlowRates rates = FlowRates.NONE;
    private int periods;

    RegionFlow(long now) {
      this.periodStartNanos = now;
    }
  }

  /// Records the traffic in a Region heartbeat.
  public void report(RegionInfo info) {
    var traffic = info.traffic();
    var flow = flows.get(info.id());
    long now = clock.monotonicNanos();
    if (flow == null) {
      if (traffic.bytesWritten() + traffic.bytesRead() > 0) {
        // The interval that this traffic covers is unknown, so start counting now.
        flows.put(info.id(), new RegionFlow(now));
      }
      return;
    }
    flow.sum =
        new Traffic(
            flow.sum.bytesWritten() + traffic.bytesWritten(),
            flow.sum.bytesRead() + traffic.bytesRead(),
            flow.sum.keysWritten() + traffic.keysWritten(),
            flow.sum.keysRead() + traffic.keysRead(),
            0,
            0);
    if (now - flow.periodStartNanos >= PERIOD_NANOS) {
      endPeriod(info.id(), flow, now);
    }
  }

  private void endPeriod(long region, RegionFlow flow, long now) {
    double seconds = (now - flow.periodStartNanos) / NANOS_PER_SECOND;
    var rates =
        new FlowRates(
            flow.sum.bytesWritten() / seconds,
            flow.sum.keysWritten() / seconds,
            flow.sum.bytesRead() / seconds,
            flow.sum.keysRead() / seconds);
    flow.rates = flow.periods == 0 ? rates : flow.rates.smoothWith(rates);
    flow.sum = Traffic.NONE;
    flow.periodStartNanos = now;
    flow.periods++;
    if (!flow.rates.isWriteHot() && !flow.rates.isReadHot()) {
      flows.remove(region);
    }
  }

  /// The rates of the Regions that have been hot for at least `periods` periods. Only the hottest
  /// 60 are returned, since load on many Regions is not a hot spot.
  public Map<Long, FlowRates> hotRates(int periods) {
    long now = clock.monotonicNanos();
    var hottest = new PriorityQueue<Map.Entry<Long, RegionFlow>>(COOLEST_FIRST);
    for (var entries = flows.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      if (now - entry.getValue().periodStartNanos > EXPIRY_NANOS) {
        entries.remove();
      } else if (entry.getValue().periods >= periods) {
        hottest.add(entry);
        if (hottest.size() > HOT_MAX) {
          hottest.remove();
        }
      }
    }
    var hot = new HashMap<Long, FlowRates>();
    hottest.forEach(entry -> hot.put(entry.getKey(), entry.getValue().rates));
    return hot;
  }

  /// The Region's hot statistics, or null if it is no longer tracked.
  public @Nullable HotRegion describe(RegionInfo region, FlowRates rates) {
    var flow = flows.get(region.id());
    if (flow == null) {
      return null;
    }
    long ageMillis = (clock.monotonicNanos() - flow.periodStartNanos) / 1_000_000;
    return new HotRegion(region, rates, flow.periods, clock.wallMillis() - ageMillis);
  }
}

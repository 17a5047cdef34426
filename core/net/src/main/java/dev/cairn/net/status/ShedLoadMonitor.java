package dev.cairn.net.status;

import dev.cairn.base.env.Clock;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import kvproto.cairnpb.ShedReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns a server's counts of shed requests into a metric, a warning in its log and a report for
/// the dashboard. It samples the counts, so that shedding costs only an increment. Thread-safe.
public final class ShedLoadMonitor {
  private static final Logger log = LoggerFactory.getLogger(ShedLoadMonitor.class);
  private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

  /// Clients back off for seconds, so a shorter pause does not show that an overload has ended.
  private static final long PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

  private record Increase(long nanos, String bottleneck, long requests) {}

  private final Clock clock;
  private final Supplier<Map<String, Long>> totals;
  private final Deque<Increase> increases = new ArrayDeque<>();
  private Map<String, Long> sampled = Map.of();
  private long sampledNanos;
  private long warnedNanos;
  private long ongoingSinceNanos;
  private boolean isOngoing;

  /// @param totals the requests shed since the server's start, by bottleneck
  public ShedLoadMonitor(
      PrometheusRegistry registry, Clock clock, Supplier<Map<String, Long>> totals) {
    this.clock = clock;
    this.totals = totals;
    this.sampledNanos = clock.monotonicNanos();
    this.warnedNanos = sampledNanos - WINDOW_NANOS;
    CounterWithCallback.builder()
        .name("cairn_shed_requests_total")
        .help(
            "Requests refused or dropped because of overload. The bottleneck is cpu, disk, replication, memory, lock or unknown")
        .labelNames("bottleneck")
        .callback(counter ->
            totals.get().forEach((name, total) -> counter.call(total.doubleValue(), name)))
        .register(registry);
  }

  /// Call this every few seconds. It logs at most once a minute.
  public synchronized ShedReport sample() {
    long now = clock.monotonicNanos();
    boolean hasShed = recordIncreases(now);
    increases.removeIf(increase -> now - increase.nanos >= WINDOW_NANOS);
    if (!isOngoing) {
      ongoingSinceNanos = now;
    }
    isOngoing = !increases.isEmpty() && now - increases.getLast().nanos < PAUSE_NANOS;
    var lastMinute = new TreeMap<String, Long>();
    increases.forEach(each -> lastMinute.merge(each.bottleneck, each.requests, Long::sum));
    if (hasShed && now - warnedNanos >= WINDOW_NANOS) {
      warnedNanos = now;
      var warning = log.atWarn();
      for (var entry : lastMinute.entrySet()) {
        warning = warning.addKeyValue(entry.getKey(), entry.getValue());
      }
      warning.log(
          "the server is overloaded and sheds requests; if this lasts, reduce the load or add capacity. Shed in the last minute, by bottleneck:");
    }
    long ongoingNanos = isOngoing ? increases.getLast().nanos - ongoingSinceNanos : 0;
    return ShedReport.newBuilder()
        .setTotal(sampled.values().stream().mapToLong(Long::longValue).sum())
        .putAllLastMinute(lastMinute)
        .setOngoingMs(Duration.ofNanos(ongoingNanos).toMillis())
        .build();
  }

  /// After a long time without samples, as on a PD follower, an increase may be old and is ignored.
  private boolean recordIncreases(long now) {
    int before = increases.size();
    var current = totals.get();
    if (now - sampledNanos <= WINDOW_NANOS) {
      current.forEach((bottleneck, total) -> {
        long requests = total - sampled.getOrDefault(bottleneck, 0L);
        if (requests > 0) {
          increases.add(new Increase(now, bottleneck, requests));
        }
      });
    }
    sampled = Map.copyOf(current);
    sampledNanos = now;
    return increases.size() > before;
  }
}

package dev.cairn.gateway.storage;

import dev.cairn.base.env.Clock;
import dev.cairn.client.ClusterTime;
import dev.cairn.gateway.mapping.Reading;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cluster's time, continued with monotonic time, since the gateway's own clock may be wrong.
/// Until [#isKnown] it is the own clock. Thread-safe.
public final class GatewayClock {
  private static final Logger log = LoggerFactory.getLogger(GatewayClock.class);
  private static final long TOLERANCE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Duration SKEW_TO_LOG = Duration.ofSeconds(5);

  /// After a smaller step back, arrival times wait for the clock, so that they keep their order.
  private static final long STEP_BACK_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final Clock host;
  private final AtomicLong lastArrival = new AtomicLong();
  private volatile @Nullable Offset offset;
  private final CountDownLatch firstAnswer = new CountDownLatch(1);
  private boolean isSkewLogged;

  /// @param nanos Unix time minus monotonic time
  private record Offset(long nanos, boolean isFromTimestamps) {}

  public GatewayClock(Clock host) {
    this.host = host;
  }

  public boolean isKnown() {
    return offset != null;
  }

  /// Returns false if it is still unknown after `timeout`.
  public boolean awaitKnown(Duration timeout) throws InterruptedException {
    return firstAnswer.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// Reads `cluster`, which may block or throw, and follows it.
  public void synchronize(Supplier<ClusterTime> cluster) {
    long before = host.monotonicNanos();
    var time = cluster.get();
    follow(time, before, host.monotonicNanos());
  }

  /// PD read `time` between the monotonic times `before` and `after`.
  private synchronized void follow(ClusterTime time, long before, long after) {
    long least = Reading.toNanos(time.time()) - after;
    long current = offsetNanos();
    // The own clock is only taken if it is close, however slow the response was.
    long slack = TOLERANCE_NANOS + (isKnown() ? after - before : 0);
    boolean fits = current >= least - TOLERANCE_NANOS && current <= least + slack;
    offset = new Offset(fits ? current : least, time.isFromTimestamps());
    firstAnswer.countDown();
    var skew = Duration.between(now(), own());
    boolean isSkewed = skew.abs().compareTo(SKEW_TO_LOG) > 0;
    if (isSkewed && !isSkewLogged) {
      log.atWarn()
          .addKeyValue("ahead_seconds", skew.toSeconds())
          .log("this host's clock differs from the cluster's time, which the gateway uses instead");
    }
    isSkewLogged = isSkewed;
  }

  public Instant now() {
    return at(host.monotonicNanos());
  }

  /// The time for deciding what is too old. If the cluster tells only its timestamps, those or the
  /// own clock may be ahead, so it is the earlier one.
  public Instant earliest() {
    var known = offset;
    var now = now();
    return known != null && known.isFromTimestamps && own().isBefore(now) ? own() : now;
  }

  long monotonicNanos() {
    return host.monotonicNanos();
  }

  Instant at(long monotonicNanos) {
    return Instant.EPOCH.plusNanos(offsetNanos() + monotonicNanos);
  }

  /// The time now, made later than that of the previous call.
  Instant nextArrival() {
    long now = offsetNanos() + host.monotonicNanos();
    return Instant.EPOCH.plusNanos(
        lastArrival.updateAndGet(
            last -> last >= now && last - now < STEP_BACK_NANOS_MAX ? last + 1 : now));
  }

  private long offsetNanos() {
    var known = offset;
    return known == null ? Reading.toNanos(own()) - host.monotonicNanos() : known.nanos;
  }

  private Instant own() {
    return Instant.ofEpochMilli(host.wallMillis());
  }
}

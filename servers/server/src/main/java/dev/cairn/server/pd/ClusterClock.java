package dev.cairn.server.pd;

import dev.cairn.base.env.Clock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cluster's wall time on one store, for TTLs.
///
/// It is the time last learned from PD plus monotonic time, so reading it never waits, also while
/// PD is down. The store's own clock is used while it agrees with that, and before PD has given a
/// time. Thread-safe.
public final class ClusterClock implements Clock {
  private static final Logger log = LoggerFactory.getLogger(ClusterClock.class);
  private static final long TOLERANCE_MILLIS = 1_000;

  /// How often in a row PD must give a time that fits neither this clock nor the store's. After a
  /// pause, PD's first responses rest on delayed reports.
  private static final int CONTRADICTIONS_NEEDED = 3;

  private final Clock system;

  /// The cluster's time minus monotonic time, in ms.
  private volatile @Nullable Long offset;

  private int contradictions;
  private boolean isSkewLogged;

  public ClusterClock(Clock system) {
    this.system = system;
  }

  @Override
  public long monotonicNanos() {
    return system.monotonicNanos();
  }

  @Override
  public long wallMillis() {
    long own = system.wallMillis();
    Long known = offset;
    if (known == null) {
      return own;
    }
    long continued = known + system.monotonicMillis();
    return Math.abs(own - continued) <= TOLERANCE_MILLIS ? own : continued;
  }

  /// The store's own wall clock.
  long ownMillis() {
    return system.wallMillis();
  }

  /// Whether PD has given a time.
  boolean isKnown() {
    return offset != null;
  }

  /// Takes a time that PD read after the monotonic time `sentNanos`. A `provisional` one counts
  /// only if it is the first and confirms the store's clock.
  synchronized void update(long clusterMillis, boolean provisional, long sentNanos) {
    long own = system.wallMillis();
    long now = system.monotonicMillis();
    long roundTrip = now - TimeUnit.NANOSECONDS.toMillis(sentNanos);
    boolean ownFits = fits(own, clusterMillis, roundTrip);
    Long known = offset;
    if (provisional && (known != null || !ownFits)) {
      return;
    }
    if (known != null && fits(known + now, clusterMillis, roundTrip)) {
      contradictions = 0;
      if (ownFits && Math.abs(known + now - own) <= TOLERANCE_MILLIS) {
        offset = own - now;
      }
    } else if (ownFits) {
      contradictions = 0;
      offset = own - now;
    } else if (known == null || ++contradictions >= CONTRADICTIONS_NEEDED) {
      contradictions = 0;
      offset = clusterMillis + roundTrip / 2 - now;
    }
    logSkew(own - wallMillis());
  }

  private static boolean fits(long millis, long clusterMillis, long roundTrip) {
    return millis >= clusterMillis - TOLERANCE_MILLIS
        && millis <= clusterMillis + roundTrip + TOLERANCE_MILLIS;
  }

  private void logSkew(long millis) {
    boolean isSkewed = Math.abs(millis) > TOLERANCE_MILLIS;
    if (isSkewed && !isSkewLogged) {
      log.atWarn()
          .addKeyValue("ahead_ms", millis)
          .log(
              "this store's clock differs from the cluster's time, which TTLs follow instead;"
                  + " check the clocks of the stores and PD");
    } else if (!isSkewed && isSkewLogged) {
      log.atInfo().log("this store's clock agrees with the cluster's time again");
    }
    isSkewLogged = isSkewed;
  }
}

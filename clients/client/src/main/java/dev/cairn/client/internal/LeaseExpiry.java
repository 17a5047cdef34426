package dev.cairn.client.internal;

import dev.cairn.base.tso.Timestamps;
import java.time.Duration;
import java.util.List;

/// Decides by PD's timestamps whether the lease of a lock or a saga has ended.
public final class LeaseExpiry {
  /// Well above the default of PD's `tso-save-interval`.
  private static final long LEAD_MILLIS_MAX = 10_000;

  /// TiKV's PD advances the physical part only every 50 ms.
  private static final List<Duration> PAUSES =
      List.of(Duration.ofMillis(1), Duration.ofMillis(100));

  private LeaseExpiry() {}

  /// A new PD leader starts with timestamps that are seconds ahead, and keeps their physical part
  /// until its clock gets there. So a recent expiry has passed only if that part is advancing.
  public static boolean hasPassed(TxnContext context, long expiryMillis, long timestamp) {
    long nowMillis = Timestamps.physicalMillis(timestamp);
    if (expiryMillis > nowMillis) {
      return false;
    }
    if (nowMillis - expiryMillis > LEAD_MILLIS_MAX) {
      return true;
    }
    for (var pause : PAUSES) {
      context.cluster().pause(pause);
      if (Timestamps.physicalMillis(context.client().now()) > nowMillis) {
        return true;
      }
    }
    return false;
  }
}

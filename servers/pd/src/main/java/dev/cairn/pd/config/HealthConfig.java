package dev.cairn.pd.config;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import java.time.Duration;

/// The configuration of store health checks.
///
/// @param interval Time between checks of each store. At least 100ms.
/// @param timeout Time after which a store that has not responded fails the check. Not 0, and at
///   most `interval`.
/// @param threshold Number of consecutive failed checks after which a store counts as offline. At
///   least 2.
/// @param leaseTtl A store whose last heartbeat is older than this also fails the check. By default
///   stores send one every 3s.
/// @param enableFailover Whether health affects scheduling. If false, it is only reported.
/// @param writeLatency When a store counts as overloaded by its write latency, in milliseconds.
/// @param cpu When a store counts as overloaded by its machine's CPU usage, in percent.
/// @param memory When a store counts as overloaded by its machine's memory usage, in percent.
public record HealthConfig(
    @Default("5s") Duration interval,
    @Default("2s") Duration timeout,
    @Default("3") int threshold,
    @Default("10s") Duration leaseTtl,
    @Default("true") boolean enableFailover,
    @Default("above=500,duration=10s") Trigger writeLatency,
    Trigger cpu,
    Trigger memory) {
  /// A check every 5 s; three failures in a row make a store offline.
  public static final HealthConfig DEFAULT = ConfigRecords.defaults(HealthConfig.class);

  public HealthConfig {
    checkArgument(interval.toMillis() >= 100, "interval must be at least 100 ms");
    checkArgument(
        timeout.isPositive() && timeout.compareTo(interval) <= 0,
        "timeout must be positive, and no longer than interval");
    checkArgument(
        threshold >= 2, "threshold must be at least 2: a single failed check is inconclusive");
    checkArgument(leaseTtl.isPositive(), "lease-ttl must be positive");
  }
}

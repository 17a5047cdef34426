package dev.cairn.pd.health;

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
    Duration interval,
    Duration timeout,
    int threshold,
    Duration leaseTtl,
    boolean enableFailover,
    Trigger writeLatency,
    Trigger cpu,
    Trigger memory) {
  /// A check every 5 s; three failures in a row make a store offline.
  public static final HealthConfig DEFAULT =
      new HealthConfig(
          /* interval= */ Duration.ofSeconds(5),
          /* timeout= */ Duration.ofSeconds(2),
          /* threshold= */ 3,
          /* leaseTtl= */ Duration.ofSeconds(10),
          /* enableFailover= */ true,
          /* writeLatency= */ new Trigger(
              /* enable= */ true, /* above= */ 500, /* duration= */ Duration.ofSeconds(10)),
          /* cpu= */ new Trigger(
              /* enable= */ true, /* above= */ 95, /* duration= */ Duration.ofSeconds(60)),
          /* memory= */ new Trigger(
              /* enable= */ true, /* above= */ 95, /* duration= */ Duration.ofSeconds(60)));

  public HealthConfig {
    require(interval.toMillis() >= 100, "interval must be at least 100 ms");
    require(
        timeout.isPositive() && timeout.compareTo(interval) <= 0,
        "timeout must be positive, and no longer than interval");
    require(threshold >= 2, "threshold must be at least 2: a single failed check is inconclusive");
    require(leaseTtl.isPositive(), "lease-ttl must be positive");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}

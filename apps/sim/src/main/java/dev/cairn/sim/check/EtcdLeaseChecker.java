package dev.cairn.sim.check;

import java.util.List;
import java.util.Optional;

/// Checks that etcd leases last for their TTL and that their keys are deleted on expiry.
public final class EtcdLeaseChecker {
  private EtcdLeaseChecker() {}

  /// A lease's expiry, as its client observed it through the attached key.
  ///
  /// @param ttlNanos the TTL of the last grant or renewal
  /// @param elapsedNanos the time since that request was sent, by the fastest PD member's clock
  /// @param keyDeleted whether the key had been deleted by then
  public record Expiry(
      int client, long lease, long ttlNanos, long elapsedNanos, boolean keyDeleted) {}

  /// Returns an anomaly for the first lease that expired early or never.
  public static Optional<Anomaly> findAnomaly(List<Expiry> expiries) {
    return expiries.stream()
        .filter(expiry -> !expiry.keyDeleted() || expiry.elapsedNanos() < expiry.ttlNanos())
        .findFirst()
        .map(expiry ->
            new Anomaly(
                expiry.keyDeleted()
                    ? "a lease never expires early"
                    : "an expired lease's keys are deleted",
                expiry.toString(),
                List.of()));
  }
}

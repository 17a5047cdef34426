package dev.cairn.sim.check;

import java.util.List;
import java.util.Optional;

/// Checks that etcd leases last for their TTL and that their keys are deleted on expiry.
public final class LeaseCheck {
  private LeaseCheck() {}

  /// A lease's expiry, as its client observed it through the attached key.
  ///
  /// @param ttlNanos the TTL of the last grant or renewal
  /// @param sinceNanos the time since that request was sent, by the fastest PD member's clock
  /// @param gone whether the key had been deleted by then
  public record Ending(int client, long lease, long ttlNanos, long sinceNanos, boolean gone) {}

  /// Returns an anomaly for the first lease that expired early or never.
  public static Optional<Complaint> complain(List<Ending> endings) {
    return endings.stream()
        .filter(ending -> !ending.gone() || ending.sinceNanos() < ending.ttlNanos())
        .findFirst()
        .map(ending ->
            new Complaint(
                ending.gone()
                    ? "a lease never expires early"
                    : "an expired lease's keys are deleted",
                ending.toString(),
                List.of()));
  }
}

package dev.cairn.sim.check;

import java.util.List;
import java.util.Optional;

/// Whether leases last as long as they were granted for, and take their keys with them.
public final class LeaseCheck {
  private LeaseCheck() {}

  /// The end of a lease, as its client saw it by its key.
  ///
  /// @param client who had it
  /// @param lease its id
  /// @param ttlNanos for how long it was granted, or renewed, last
  /// @param sinceNanos how long ago that was asked for, by the fastest clock that may count
  /// @param gone whether its key was gone by then
  public record Ending(int client, long lease, long ttlNanos, long sinceNanos, boolean gone) {}

  /// The first lease that ended early, or not at all.
  public static Optional<Complaint> complain(List<Ending> endings) {
    return endings.stream()
        .filter(ending -> !ending.gone() || ending.sinceNanos() < ending.ttlNanos())
        .findFirst()
        .map(ending ->
            new Complaint(
                ending.gone() ? "a lease never ends early" : "a lease takes its keys with it",
                ending.toString(),
                List.of()));
  }
}

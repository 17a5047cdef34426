package dev.cairn.sim.check;

import java.util.List;
import java.util.Optional;

/// Checks that a transaction with unexpired pessimistic locks on all its keys can commit: planned
/// Region changes must not lose locks.
public final class LockCheck {
  private LockCheck() {}

  /// A transaction that was rolled back although its locks had not expired.
  ///
  /// @param at when, in nanoseconds of virtual time
  /// @param why the store's error
  public record Refusal(int client, long at, String why) {}

  /// Valid only for runs in which every leader change was planned.
  public static Optional<Complaint> complain(List<Refusal> refusals) {
    return refusals.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Complaint(
                "a transaction that holds its locks can commit",
                "%d transactions lost locks that had not expired".formatted(refusals.size()),
                refusals.stream()
                    .map(one ->
                        "client %d, at %.3f s: %s"
                            .formatted(one.client(), one.at() / 1e9, one.why()))
                    .toList()));
  }
}

package dev.cairn.sim.check;

import java.util.List;
import java.util.Optional;

/// Checks that a transaction with unexpired pessimistic locks on all its keys can commit: planned
/// Region changes must not lose locks.
public final class LockLossChecker {
  private LockLossChecker() {}

  /// A transaction that was rolled back although its locks had not expired.
  ///
  /// @param at when, in nanoseconds of virtual time
  /// @param reason the store's error
  public record LockLoss(int client, long at, String reason) {}

  /// Valid only for runs in which every leader change was planned.
  public static Optional<Anomaly> findAnomaly(List<LockLoss> losses) {
    return losses.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Anomaly(
                "a transaction that holds its locks can commit",
                "%d transactions lost locks that had not expired".formatted(losses.size()),
                losses.stream()
                    .map(loss ->
                        "client %d, at %.3f s: %s"
                            .formatted(loss.client(), loss.at() / 1e9, loss.reason()))
                    .toList()));
  }
}

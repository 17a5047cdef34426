package dev.cairn.sim.check;

import java.util.List;
import java.util.Optional;

/// Who has locked all keys that it needs can commit, as long as its locks have not run out: no
/// change of a Region that is planned takes them away.
public final class LockCheck {
  private LockCheck() {}

  /// A transaction that was refused although it had its locks, and had them in time.
  ///
  /// @param client who began it
  /// @param at when it was refused, in nanoseconds since the world began
  /// @param why what the store said
  public record Refusal(int client, long at, String why) {}

  /// Judges a run in which no leader went without a word.
  public static Optional<Complaint> complain(List<Refusal> refusals) {
    return refusals.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Complaint(
                "who has locked its keys can commit",
                "%d transactions lost locks that had not run out".formatted(refusals.size()),
                refusals.stream()
                    .map(one ->
                        "client %d, at %.3f s: %s"
                            .formatted(one.client(), one.at() / 1e9, one.why()))
                    .toList()));
  }
}

package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks that the owner of a transaction and all who aborted it were told the same outcome.
public final class AbortChecker {
  private final Map<Long, List<Answer>> byStartTs = new TreeMap<>();
  private int aborts;

  /// @param commitTs 0 for a rollback
  private record Answer(String receiver, long commitTs) {}

  /// Records the definite outcome of a commit; `commitTs` is 0 for a rollback.
  public void onOwnerTold(long startTs, long commitTs) {
    add(startTs, new Answer("its owner", commitTs));
  }

  /// The same for an abort.
  public void onAborterTold(long startTs, long commitTs) {
    aborts++;
    add(startTs, new Answer("an abort", commitTs));
  }

  private void add(long startTs, Answer answer) {
    byStartTs.computeIfAbsent(startTs, _ -> new ArrayList<>()).add(answer);
  }

  /// The number of aborts that had an outcome.
  public int aborts() {
    return aborts;
  }

  public Optional<Anomaly> findAnomaly() {
    return byStartTs.entrySet().stream()
        .filter(entry -> entry.getValue().stream().map(Answer::commitTs).distinct().count() > 1)
        .findFirst()
        .map(entry ->
            new Anomaly(
                "an abort reports the transaction's outcome",
                "transaction " + entry.getKey() + " has two outcomes",
                entry.getValue().stream().map(AbortChecker::describe).toList()));
  }

  private static String describe(Answer answer) {
    return answer.receiver
        + (answer.commitTs == 0 ? " saw a rollback" : " saw a commit at " + answer.commitTs);
  }
}

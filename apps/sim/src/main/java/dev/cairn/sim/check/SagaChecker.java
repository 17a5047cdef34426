package dev.cairn.sim.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// Checks that every saga and TCC transaction ends all done or all compensated.
public final class SagaChecker {
  private SagaChecker() {}

  /// How a run has ended.
  public enum Outcome {
    NEVER_STARTED,
    UNFINISHED,
    COMPLETED,
    COMPENSATED
  }

  /// What a participant can do.
  public enum Operation {
    APPLY,
    CONFIRM,
    CANCEL;

    /// The entry in a run's list of effects.
    public String at(int step) {
      return name() + step;
    }
  }

  /// One run at the end of the simulation.
  ///
  /// @param reported the final outcomes that coordinators have returned
  /// @param effects the committed operations, in order
  public record Run(
      String id,
      boolean isTcc,
      int steps,
      Outcome outcome,
      Set<Outcome> reported,
      List<String> effects) {}

  /// Returns the first anomaly of a run, or of the balances, which must add up to `total`.
  public static Optional<Anomaly> findAnomaly(
      List<Run> runs, Map<String, Long> balances, long total) {
    for (var run : runs) {
      if (run.outcome() == Outcome.UNFINISHED || !run.effects().equals(expectedEffects(run))) {
        return anomaly("a run ends all done or all compensated", run);
      }
      if (!Set.of(run.outcome()).containsAll(run.reported())) {
        return anomaly("the outcome of a run never changes", run);
      }
    }
    long sum = balances.values().stream().mapToLong(Long::longValue).sum();
    return sum == total
        ? Optional.empty()
        : Optional.of(
            new Anomaly(
                "sagas conserve the total",
                "the balances add up to " + sum + ", not " + total,
                List.of(balances.toString())));
  }

  private static List<String> expectedEffects(Run run) {
    var effects = new ArrayList<String>();
    if (run.outcome() == Outcome.COMPLETED) {
      effects.addAll(inOrder(Operation.APPLY, run.steps()));
      effects.addAll(inOrder(Operation.CONFIRM, run.isTcc() ? run.steps() : 0));
    } else if (run.outcome() == Outcome.COMPENSATED) {
      int applied = Math.min(run.steps(), run.effects().size() / 2);
      effects.addAll(inOrder(Operation.APPLY, applied));
      effects.addAll(inOrder(Operation.CANCEL, applied).reversed());
    }
    return effects;
  }

  private static List<String> inOrder(Operation operation, int steps) {
    return IntStream.range(0, steps).mapToObj(operation::at).toList();
  }

  private static Optional<Anomaly> anomaly(String invariant, Run run) {
    var description =
        "%s is %s, was reported as %s, and has the effects %s"
            .formatted(run.id(), run.outcome(), run.reported(), run.effects());
    return Optional.of(new Anomaly(invariant, description, List.of()));
  }
}

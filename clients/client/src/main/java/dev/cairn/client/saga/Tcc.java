package dev.cairn.client.saga;

import dev.cairn.client.policy.Durations;
import java.time.Duration;
import java.util.List;

/// A try-confirm-cancel transaction. The participants are tried in order. If all succeed, all are
/// confirmed in order; otherwise the failed one and those before it are cancelled in reverse order.
/// Immutable: each method returns a new definition.
public final class Tcc extends Definition {
  private Tcc(String name, List<Step> steps, Duration timeout) {
    super(true, name, steps, timeout);
  }

  /// A transaction without participants and without a timeout.
  public static Tcc named(String name) {
    return new Tcc(name, List.of(), Duration.ZERO);
  }

  /// Appends a participant. `cancel` is also called if `tryAction` failed or never arrived.
  public Tcc participant(String name, StepAction tryAction, StepAction confirm, StepAction cancel) {
    return new Tcc(name(), stepsAnd(new Step(name, tryAction, confirm, cancel)), timeout);
  }

  /// Cancels a run whose tries have not all succeeded this long after its start. A run that has
  /// decided to confirm is never cancelled.
  public Tcc timeout(Duration limit) {
    return new Tcc(name(), steps, Durations.check("timeout", limit));
  }
}

package dev.cairn.client.saga;

import dev.cairn.client.policy.Durations;
import java.time.Duration;
import java.util.List;

/// Steps that run in order. If one fails, it and the steps before it are compensated in reverse
/// order. Immutable: each method returns a new saga.
///
/// ```java
/// var order = Saga.named("order")
///     .step("stock", stock::reserve, stock::release)
///     .step("payment", payments::charge, payments::refund)
///     .timeout(Duration.ofMinutes(1));
/// ```
public final class Saga extends Definition {
  private Saga(String name, List<Step> steps, Duration timeout) {
    super(false, name, steps, timeout);
  }

  /// A saga without steps and without a timeout.
  public static Saga named(String name) {
    return new Saga(name, List.of(), Duration.ZERO);
  }

  /// Appends a step. `compensation` is also called if `action` failed or never arrived.
  public Saga step(String name, StepAction action, StepAction compensation) {
    return new Saga(
        name(), stepsAnd(new Step(name, action, StepAction.NONE, compensation)), timeout);
  }

  /// Compensates a run whose actions have not all succeeded this long after its start.
  public Saga timeout(Duration limit) {
    return new Saga(name(), steps, Durations.check("timeout", limit));
  }
}

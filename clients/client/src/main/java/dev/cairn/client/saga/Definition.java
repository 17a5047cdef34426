package dev.cairn.client.saga;

import dev.cairn.client.internal.Names;
import dev.cairn.client.saga.internal.Signature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A [Saga] or a [Tcc] transaction. Immutable. A stored run belongs to the definition with the same
/// kind, name and step names.
public abstract sealed class Definition permits Saga, Tcc {
  private static final int STEPS_MAX = 256;

  final List<Step> steps;
  final Signature signature;

  /// Zero for none.
  final Duration timeout;

  Definition(boolean isTcc, String name, List<Step> steps, Duration timeout) {
    this.steps = List.copyOf(steps);
    this.signature =
        new Signature(
            isTcc, Names.check("the name", name), steps.stream().map(Step::name).toList());
    this.timeout = timeout;
  }

  /// The name of this definition.
  public final String name() {
    return signature.name();
  }

  final List<Step> stepsAnd(Step next) {
    if (signature.steps().contains(next.name())) {
      throw new IllegalArgumentException(this + " already has a step '" + next.name() + "'");
    }
    if (steps.size() == STEPS_MAX) {
      throw new IllegalArgumentException("'" + name() + "' has more than " + STEPS_MAX + " steps");
    }
    var all = new ArrayList<>(steps);
    all.add(next);
    return all;
  }

  @Override
  public final String toString() {
    return signature.toString();
  }
}

package dev.cairn.client.saga;

import dev.cairn.client.internal.Names;
import java.util.Objects;

/// A step of a saga, or a participant of a TCC transaction.
record Step(String name, StepAction action, StepAction confirm, StepAction compensation) {
  Step {
    Names.check("the step name", name);
    Objects.requireNonNull(action, "the action or try is null");
    Objects.requireNonNull(confirm, "the confirm is null");
    Objects.requireNonNull(compensation, "the compensation or cancel is null");
  }
}

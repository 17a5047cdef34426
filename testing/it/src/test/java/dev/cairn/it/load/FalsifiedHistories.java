package dev.cairn.it.load;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Alters a correct history, so that a test can require its checker to reject it.
public final class FalsifiedHistories {
  private FalsifiedHistories() {}

  /// A copy of the history in which one read returns a value overwritten before the read began.
  public static List<RegisterOperation> withStaleRead(List<RegisterOperation> history) {
    Map<String, RegisterOperation> replacements = new HashMap<>();
    var wrong = new ArrayList<>(history);
    for (var swap : history) {
      if (swap.outcome() instanceof RegisterOutcome.Swapped(var wrote, var previous)
          && wrote
          && previous.isPresent()) {
        replacements.putIfAbsent(swap.key(), swap);
      }
    }
    for (int i = history.size() - 1; i >= 0; i--) {
      var read = history.get(i);
      var swap = replacements.get(read.key());
      if (swap != null
          && swap.call() instanceof RegisterCall.CompareAndSet(_, var replaced, _)
          && read.outcome() instanceof RegisterOutcome.Read
          && read.invokedAt() > swap.completedAt()) {
        wrong.set(
            i,
            new RegisterOperation(
                read.number(),
                read.client(),
                read.invokedAt(),
                read.completedAt(),
                read.call(),
                new RegisterOutcome.Read(replaced)));
        return wrong;
      }
    }
    throw new AssertionError("no read follows a swap");
  }
}

package dev.cairn.sim.check;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Shrinks a non-linearizable history until it is short enough to read. It removes only operations
/// whose absence cannot create a new anomaly: everything after the first invalid result, a prefix
/// if the rest is invalid for every initial value, reads, unobserved writes, and deletions if no
/// operation observed an empty register.
final class HistoryShrinker {
  private static final int CHUNK_MAX = 256;
  private static final String ANY = "any earlier value";

  private final Predicate<List<RegisterOperation>> isInvalid;

  HistoryShrinker(Predicate<List<RegisterOperation>> isInvalid) {
    this.isInvalid = isInvalid;
  }

  List<RegisterOperation> shrink(List<RegisterOperation> operations) {
    var kept = shortestPrefix(operations);
    var end = shortestSuffix(kept);
    Predicate<List<RegisterOperation>> stillInvalid = isInvalid;
    if (end.size() < kept.size()) {
      kept = end;
      stillInvalid = this::isInvalidForAnyInitialValue;
    }
    for (int chunk = CHUNK_MAX; chunk >= 1; chunk /= 2) {
      kept = withoutChunks(kept, chunk, stillInvalid);
    }
    // Writes that only the removed operations observed can now be removed too.
    for (int before = kept.size() + 1; kept.size() < before; ) {
      before = kept.size();
      kept = withoutChunks(kept, 1, stillInvalid);
    }
    return kept;
  }

  /// The shortest suffix that starts while no operation is in flight and is invalid for every
  /// initial value. Operations that never completed are kept: they may take effect at any time.
  private List<RegisterOperation> shortestSuffix(List<RegisterOperation> operations) {
    var byInvocation =
        operations.stream().sorted(Comparator.comparingLong(RegisterOperation::invokedAt)).toList();
    var cutPoints = new ArrayList<Long>();
    long lastCompletion = Long.MIN_VALUE;
    for (var operation : byInvocation) {
      if (operation.invokedAt() > lastCompletion) {
        cutPoints.add(operation.invokedAt());
      }
      if (operation.completedAt() != RegisterOperation.NEVER) {
        lastCompletion = Math.max(lastCompletion, operation.completedAt());
      }
    }
    int low = 0;
    int high = cutPoints.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) / 2;
      if (isInvalidForAnyInitialValue(from(byInvocation, cutPoints.get(middle)))) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    var end = from(byInvocation, cutPoints.get(low));
    return isInvalidForAnyInitialValue(end) ? end : operations;
  }

  private static List<RegisterOperation> from(List<RegisterOperation> operations, long moment) {
    return operations.stream().filter(operation -> operation.completedAt() >= moment).toList();
  }

  /// Whether the operations are non-linearizable for every initial value of the register.
  private boolean isInvalidForAnyInitialValue(List<RegisterOperation> operations) {
    if (operations.isEmpty()) {
      return false;
    }
    var before = LinearizabilityChecker.observedValues(operations);
    for (var operation : operations) {
      LinearizabilityChecker.writtenValue(operation).ifPresent(before::remove);
    }
    before.add(ANY);
    return isInvalid.test(operations)
        && before.stream().allMatch(value -> isInvalid.test(withInitialValue(value, operations)));
  }

  private static List<RegisterOperation> withInitialValue(
      String value, List<RegisterOperation> operations) {
    var key = operations.getFirst().key();
    long first = operations.stream().mapToLong(RegisterOperation::invokedAt).min().orElseThrow();
    var all = new ArrayList<RegisterOperation>();
    var put = new RegisterCall.Put(key, value);
    all.add(new RegisterOperation(-1, -1, first - 2, first - 1, put, new RegisterOutcome.Done()));
    all.addAll(operations);
    return all;
  }

  private List<RegisterOperation> shortestPrefix(List<RegisterOperation> operations) {
    long[] completions =
        operations.stream()
            .mapToLong(RegisterOperation::completedAt)
            .filter(at -> at != RegisterOperation.NEVER)
            .sorted()
            .toArray();
    int low = 0;
    int high = completions.length - 1;
    while (low < high) {
      int middle = (low + high) / 2;
      if (isInvalid.test(until(operations, completions[middle]))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return until(operations, completions[low]);
  }

  /// The history as it was known at time `at`.
  private static List<RegisterOperation> until(List<RegisterOperation> operations, long at) {
    var known = new ArrayList<RegisterOperation>();
    for (var operation : operations) {
      if (operation.invokedAt() <= at) {
        if (operation.completedAt() <= at) {
          known.add(operation);
        } else if (!(operation.outcome() instanceof RegisterOutcome.Read)) {
          known.add(
              new RegisterOperation(
                  operation.number(),
                  operation.client(),
                  operation.invokedAt(),
                  RegisterOperation.NEVER,
                  operation.call(),
                  new RegisterOutcome.Unknown()));
        }
      }
    }
    return known;
  }

  private static List<RegisterOperation> withoutChunks(
      List<RegisterOperation> operations, int chunk, Predicate<List<RegisterOperation>> isInvalid) {
    var kept = new ArrayList<>(operations);
    for (int end = kept.size(); end > 0; end -= chunk) {
      int from = Math.max(0, end - chunk);
      var seen = LinearizabilityChecker.observedValues(kept);
      boolean emptySeen = kept.stream().anyMatch(HistoryShrinker::sawEmpty);
      var rest = new ArrayList<RegisterOperation>(kept.subList(0, from));
      for (var operation : kept.subList(from, end)) {
        if (!isRemovable(operation, seen, emptySeen)) {
          rest.add(operation);
        }
      }
      rest.addAll(kept.subList(end, kept.size()));
      if (rest.size() < kept.size() && isInvalid.test(rest)) {
        kept = rest;
      }
      end = Math.min(end, kept.size() + chunk);
    }
    return kept;
  }

  private static boolean isRemovable(
      RegisterOperation operation, Set<String> seen, boolean emptySeen) {
    return switch (operation.outcome()) {
      case RegisterOutcome.Read _, RegisterOutcome.Refused _ -> true;
      case RegisterOutcome.Swapped(var wrote, _) ->
          !wrote || isUnobserved(operation, seen, emptySeen);
      case RegisterOutcome.Done _, RegisterOutcome.Unknown _ ->
          isUnobserved(operation, seen, emptySeen);
    };
  }

  private static boolean isUnobserved(
      RegisterOperation operation, Set<String> seen, boolean emptySeen) {
    return LinearizabilityChecker.writtenValue(operation)
        .map(value -> !seen.contains(value))
        .orElse(!emptySeen);
  }

  /// Whether the operation's result or possible effect depends on an empty register.
  private static boolean sawEmpty(RegisterOperation operation) {
    boolean returnedEmpty =
        switch (operation.outcome()) {
          case RegisterOutcome.Read(var value) -> value.isEmpty();
          case RegisterOutcome.Swapped(_, var previous) -> previous.isEmpty();
          case RegisterOutcome.Done _, RegisterOutcome.Refused _, RegisterOutcome.Unknown _ ->
              false;
        };
    return returnedEmpty
        || (operation.call() instanceof RegisterCall.CompareAndSet(_, var expected, _)
            && expected.isEmpty());
  }
}

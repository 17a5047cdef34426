package dev.cairn.sim.check;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks that register histories are linearizable: each operation appears to take effect
/// atomically between its invocation and its completion (Herlihy & Wing 1990).
///
/// Registers are independent and are checked separately. Rejected operations are dropped. So is a
/// write with an unknown outcome whose value was never observed: it cannot affect the verdict,
/// because values are unique and a compare-and-set always returns the value it found.
public final class LinearizabilityChecker {
  private static final int CONFIGURATIONS_MAX = 2_000_000;

  private final int configurationsMax;

  /// Limits the configurations explored per register, which bounds memory and time.
  public LinearizabilityChecker(int configurationsMax) {
    this.configurationsMax = configurationsMax;
  }

  /// Checks with a default limit that ordinary test histories do not reach.
  public static LinearizabilityVerdict check(List<RegisterOperation> history) {
    return new LinearizabilityChecker(CONFIGURATIONS_MAX).checkHistory(history);
  }

  /// Like [#check], but returns an anomaly. An undecided history also counts as one.
  public static Optional<Anomaly> findAnomaly(List<RegisterOperation> history) {
    return switch (check(history)) {
      case LinearizabilityVerdict.Linearizable _ -> Optional.empty();
      case LinearizabilityVerdict.Violated(var key, var operations) ->
          Optional.of(
              new Anomaly(
                  "registers are linearizable",
                  "no order of these operations on " + key + " explains their results",
                  operations.stream().map(LinearizabilityChecker::format).toList(),
                  operations.stream().map(RegisterOperation::number).toList()));
      case LinearizabilityVerdict.Undecided(var key, var configurations) ->
          Optional.of(
              new Anomaly(
                  "the linearizability search finishes",
                  "gave up on %s after %d configurations".formatted(key, configurations),
                  List.of()));
    };
  }

  /// Formats an operation as one line of a report.
  static String format(RegisterOperation operation) {
    var completedAt =
        operation.completedAt() == RegisterOperation.NEVER
            ? "?"
            : "%.6f".formatted(operation.completedAt() / 1e9);
    return "%.6f - %s s  client %d  #%d  %s -> %s"
        .formatted(
            operation.invokedAt() / 1e9,
            completedAt,
            operation.client(),
            operation.number(),
            operation.call(),
            operation.outcome());
  }

  /// Checks the history with this instance's limit.
  public LinearizabilityVerdict checkHistory(List<RegisterOperation> history) {
    Map<String, List<RegisterOperation>> byKey = new TreeMap<>();
    for (var operation : history) {
      if (!(operation.outcome() instanceof RegisterOutcome.Refused)) {
        byKey.computeIfAbsent(operation.key(), _ -> new ArrayList<>()).add(operation);
      }
    }
    for (var register : byKey.entrySet()) {
      var operations = withoutUnobservedWrites(register.getValue());
      switch (search(operations)) {
        case LINEARIZABLE -> {}
        case NOT_LINEARIZABLE -> {
          var minimal = new HistoryShrinker(this::isNotLinearizable).shrink(operations);
          return new LinearizabilityVerdict.Violated(register.getKey(), minimal);
        }
        case LIMIT_REACHED -> {
          return new LinearizabilityVerdict.Undecided(register.getKey(), configurationsMax);
        }
      }
    }
    return new LinearizabilityVerdict.Linearizable();
  }

  private LinearizationSearch.SearchResult search(List<RegisterOperation> operations) {
    return new LinearizationSearch(operations, configurationsMax).run();
  }

  private boolean isNotLinearizable(List<RegisterOperation> operations) {
    return search(withoutUnobservedWrites(operations))
        == LinearizationSearch.SearchResult.NOT_LINEARIZABLE;
  }

  private static List<RegisterOperation> withoutUnobservedWrites(
      List<RegisterOperation> operations) {
    var observed = observedValues(operations);
    return operations.stream()
        .filter(operation ->
            !(operation.outcome() instanceof RegisterOutcome.Unknown)
                || operation.call() instanceof RegisterCall.Delete
                || writtenValue(operation).map(observed::contains).orElse(false))
        .toList();
  }

  /// The value that the operation writes if it takes effect.
  static Optional<String> writtenValue(RegisterOperation operation) {
    return switch (operation.call()) {
      case RegisterCall.Put(_, var value) -> Optional.of(value);
      case RegisterCall.CompareAndSet(_, _, var value) -> Optional.of(value);
      case RegisterCall.Get _, RegisterCall.Delete _ -> Optional.empty();
    };
  }

  /// All values that some result may depend on.
  static Set<String> observedValues(List<RegisterOperation> operations) {
    var observed = new TreeSet<String>();
    for (var operation : operations) {
      switch (operation.outcome()) {
        case RegisterOutcome.Read(var value) -> value.ifPresent(observed::add);
        case RegisterOutcome.Swapped(_, var previous) -> previous.ifPresent(observed::add);
        case RegisterOutcome.Done _, RegisterOutcome.Refused _, RegisterOutcome.Unknown _ -> {}
      }
      // A compare-and-set with an unknown outcome may have found its expected value.
      if (operation.call() instanceof RegisterCall.CompareAndSet(_, var expected, _)) {
        expected.ifPresent(observed::add);
      }
    }
    return observed;
  }
}

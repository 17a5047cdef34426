package dev.cairn.sim.check;

import dev.cairn.sim.history.Call;
import dev.cairn.sim.history.Operation;
import dev.cairn.sim.history.Outcome;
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
public final class Linearizability {
  private static final int CONFIGURATIONS_MAX = 2_000_000;

  private final int configurationsMax;

  /// Limits the configurations explored per register, which bounds memory and time.
  public Linearizability(int configurationsMax) {
    this.configurationsMax = configurationsMax;
  }

  /// Checks with a default limit that ordinary test histories do not reach.
  public static Verdict check(List<Operation> history) {
    return new Linearizability(CONFIGURATIONS_MAX).judge(history);
  }

  /// Like [#check], but returns an anomaly. An undecided history also counts as one.
  public static Optional<Complaint> complain(List<Operation> history) {
    return switch (check(history)) {
      case Verdict.Linearizable _ -> Optional.empty();
      case Verdict.Violated(var key, var operations) ->
          Optional.of(
              new Complaint(
                  "registers are linearizable",
                  "no order of these operations on " + key + " explains their results",
                  operations.stream().map(Linearizability::line).toList(),
                  operations.stream().map(Operation::number).toList()));
      case Verdict.Undecided(var key, var configurations) ->
          Optional.of(
              new Complaint(
                  "the linearizability search finishes",
                  "gave up on %s after %d configurations".formatted(key, configurations),
                  List.of()));
    };
  }

  /// Formats an operation as one line of a report.
  static String line(Operation operation) {
    var answered =
        operation.answered() == Operation.NEVER
            ? "?"
            : "%.6f".formatted(operation.answered() / 1e9);
    return "%.6f - %s s  client %d  #%d  %s -> %s"
        .formatted(
            operation.asked() / 1e9,
            answered,
            operation.client(),
            operation.number(),
            operation.call(),
            operation.outcome());
  }

  /// Checks the history with this instance's limit.
  public Verdict judge(List<Operation> history) {
    Map<String, List<Operation>> byKey = new TreeMap<>();
    for (var operation : history) {
      if (!(operation.outcome() instanceof Outcome.Refused)) {
        byKey.computeIfAbsent(operation.key(), _ -> new ArrayList<>()).add(operation);
      }
    }
    for (var register : byKey.entrySet()) {
      var operations = withoutUnseen(register.getValue());
      switch (search(operations)) {
        case ORDERED -> {}
        case NO_ORDER -> {
          var shrunken = new Shrinking(this::contradict).shrink(operations);
          return new Verdict.Violated(register.getKey(), shrunken);
        }
        case GAVE_UP -> {
          return new Verdict.Undecided(register.getKey(), configurationsMax);
        }
      }
    }
    return new Verdict.Linearizable();
  }

  private OrderSearch.Found search(List<Operation> operations) {
    return new OrderSearch(operations, configurationsMax).run();
  }

  private boolean contradict(List<Operation> operations) {
    return search(withoutUnseen(operations)) == OrderSearch.Found.NO_ORDER;
  }

  private static List<Operation> withoutUnseen(List<Operation> operations) {
    var seen = seenValues(operations);
    return operations.stream()
        .filter(operation ->
            !(operation.outcome() instanceof Outcome.Unknown)
                || operation.call() instanceof Call.Delete
                || written(operation).map(seen::contains).orElse(false))
        .toList();
  }

  /// The value that the operation writes if it takes effect.
  static Optional<String> written(Operation operation) {
    return switch (operation.call()) {
      case Call.Put(_, var value) -> Optional.of(value);
      case Call.CompareAndSet(_, _, var value) -> Optional.of(value);
      case Call.Get _, Call.Delete _ -> Optional.empty();
    };
  }

  /// All values that some result may depend on.
  static Set<String> seenValues(List<Operation> operations) {
    var seen = new TreeSet<String>();
    for (var operation : operations) {
      switch (operation.outcome()) {
        case Outcome.Read(var value) -> value.ifPresent(seen::add);
        case Outcome.Swapped(_, var previous) -> previous.ifPresent(seen::add);
        case Outcome.Done _, Outcome.Refused _, Outcome.Unknown _ -> {}
      }
      // A compare-and-set with an unknown outcome may have found its expected value.
      if (operation.call() instanceof Call.CompareAndSet(_, var expected, _)) {
        expected.ifPresent(seen::add);
      }
    }
    return seen;
  }
}

package dev.cairn.sim.check;

import static dev.cairn.sim.check.HistoryBuilder.delete;
import static dev.cairn.sim.check.HistoryBuilder.done;
import static dev.cairn.sim.check.HistoryBuilder.get;
import static dev.cairn.sim.check.HistoryBuilder.getNothing;
import static dev.cairn.sim.check.HistoryBuilder.noSwap;
import static dev.cairn.sim.check.HistoryBuilder.put;
import static dev.cairn.sim.check.HistoryBuilder.putRefused;
import static dev.cairn.sim.check.HistoryBuilder.putUnknown;
import static dev.cairn.sim.check.HistoryBuilder.simulated;
import static dev.cairn.sim.check.HistoryBuilder.swap;
import static dev.cairn.sim.check.HistoryBuilder.unknown;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("full")
final class LinearizabilityCheckerTest {
  static List<Arguments> good() {
    return List.of(
        named("an empty history"),
        named("an empty register", getNothing(0, 1)),
        named("a read of what was written", put(0, 1, "a"), get(2, 3, "a")),
        named("concurrent with a write: before it", put(0, 10, "a"), getNothing(1, 2)),
        named("concurrent with a write: after it", put(0, 10, "a"), get(1, 2, "a")),
        named("two writes in either order", put(0, 10, "a"), put(0, 10, "b"), get(11, 12, "a")),
        named("completed as the other is invoked", put(0, 5, "a"), getNothing(5, 6)),
        named("deleted", put(0, 1, "a"), delete(2, 3), getNothing(4, 5)),
        named("swapped", put(0, 1, "a"), swap(2, 3, "a", "b"), get(4, 5, "b")),
        named("not swapped", put(0, 1, "a"), noSwap(2, 3, "b", "a"), get(4, 5, "a")),
        named("one of two swaps", put(0, 1, "a"), swap(2, 9, "a", "b"), noSwap(2, 9, "a", "b")),
        named("unknown and never seen", putUnknown(0, "a"), getNothing(5, 6)),
        named("unknown and seen", putUnknown(0, "a"), get(5, 6, "a")),
        named(
            "unknown and late", putUnknown(0, "a"), put(1, 2, "b"), get(3, 4, "b"), get(5, 6, "a")),
        named(
            "an unknown deletion",
            put(0, 1, "a"),
            unknown(2, new RegisterCall.Delete("x")),
            get(3, 4, "a")),
        named(
            "an unknown deletion that happened late",
            put(0, 1, "a"),
            unknown(2, new RegisterCall.Delete("x")),
            get(3, 4, "a"),
            getNothing(5, 6)),
        named("refused", put(0, 1, "a"), putRefused(2, 3, "b"), get(4, 5, "a")));
  }

  static List<Arguments> bad() {
    return List.of(
        named("a stale read", put(0, 1, "a"), put(2, 3, "b"), get(4, 5, "a")),
        named("a lost write", put(0, 1, "a"), getNothing(2, 3)),
        named("a value that was never written", put(0, 1, "a"), get(2, 3, "z")),
        named("from the future", get(0, 1, "a"), put(2, 3, "a")),
        named("new, then old", put(0, 1, "a"), put(2, 9, "b"), get(3, 4, "b"), get(5, 6, "a")),
        named("a refused write that is seen", putRefused(0, 1, "a"), get(2, 3, "a")),
        named("a deletion that did nothing", put(0, 1, "a"), delete(2, 3), get(4, 5, "a")),
        named("two swaps of one value", put(0, 1, "a"), swap(2, 9, "a", "b"), swap(2, 9, "a", "c")),
        named(
            "a swap of an overwritten value", put(0, 1, "a"), put(2, 3, "b"), swap(4, 5, "a", "c")),
        named("a failed swap of the current value", put(0, 1, "a"), noSwap(2, 3, "a", "a")),
        named("an unknown write undone", putUnknown(0, "a"), get(2, 3, "a"), getNothing(4, 5)),
        named("read before the write was invoked", get(0, 1, "a"), putUnknown(2, "a")));
  }

  private static Arguments named(String name, RegisterOperation... operations) {
    return Arguments.of(name, HistoryBuilder.of(operations));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("good")
  void acceptsALinearizableHistory(String name, List<RegisterOperation> history) {
    assertThat(LinearizabilityChecker.check(history))
        .as(name)
        .isInstanceOf(LinearizabilityVerdict.Linearizable.class);
    assertThat(LinearizabilityChecker.findAnomaly(history)).isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("bad")
  void rejectsANonLinearizableHistory(String name, List<RegisterOperation> history) {
    assertThat(LinearizabilityChecker.check(history))
        .as(name)
        .isInstanceOf(LinearizabilityVerdict.Violated.class);
    assertThat(LinearizabilityChecker.findAnomaly(history).orElseThrow().operations()).isNotEmpty();
  }

  @Test
  void registersAreCheckedIndependently() {
    var read = done(0, 1, new RegisterCall.Get("y"), new RegisterOutcome.Read(Optional.of("b")));
    var wrong = HistoryBuilder.of(put(0, 1, "a"), get(2, 3, "a"), read);
    assertThat(LinearizabilityChecker.check(wrong))
        .isEqualTo(new LinearizabilityVerdict.Violated("y", List.of(wrong.get(1))));
  }

  @Test
  void agreesWithBruteForce() {
    int accepted = 0;
    int refused = 0;
    for (int seed = 0; seed < 6_000; seed++) {
      var random = new SplittableRandom(seed);
      var history = simulated(random, 3, 2 + random.nextInt(5), 8);
      if (random.nextInt(3) > 0) {
        history = withOneResultChanged(random, history);
      }
      boolean possible = BruteForceChecker.explains(history);
      assertThat(
              LinearizabilityChecker.check(history) instanceof LinearizabilityVerdict.Linearizable)
          .as("seed %d: %s", seed, history)
          .isEqualTo(possible);
      accepted += possible ? 1 : 0;
      refused += possible ? 0 : 1;
    }
    assertThat(accepted).isGreaterThan(1_000);
    assertThat(refused).isGreaterThan(1_000);
  }

  @Test
  void longHistoriesOfManyClientsAreAccepted() {
    var history = simulated(new SplittableRandom(1), 8, 50_000, 10_000);
    assertThat(LinearizabilityChecker.check(history))
        .isInstanceOf(LinearizabilityVerdict.Linearizable.class);
  }

  @Test
  void aViolationIsShrunkToTheConflictingOperations() {
    for (int seed = 0; seed < 30; seed++) {
      var history = withStaleRead(simulated(new SplittableRandom(seed), 4, 600, 200));
      var verdict = LinearizabilityChecker.check(history);
      assertThat(verdict).isInstanceOf(LinearizabilityVerdict.Violated.class);
      var shrunken = ((LinearizabilityVerdict.Violated) verdict).operations();
      assertThat(shrunken).as("seed %d", seed).hasSizeBetween(1, 8);
      assertThat(BruteForceChecker.explains(shrunken)).as("seed %d: %s", seed, shrunken).isFalse();
      assertThat(history.stream().map(RegisterOperation::call))
          .containsAll(shrunken.stream().map(RegisterOperation::call).toList());
    }
  }

  @Test
  void aHistoryOverTheSearchLimitIsUndecided() {
    var operations = new ArrayList<RegisterOperation>();
    for (int i = 0; i < 20; i++) {
      operations.add(put(0, 100, "v" + i));
    }
    operations.add(get(101, 102, "v0"));
    operations.add(get(103, 104, "v1"));
    var verdict =
        new LinearizabilityChecker(1_000).checkHistory(HistoryBuilder.numbered(operations));
    assertThat(verdict).isEqualTo(new LinearizabilityVerdict.Undecided("x", 1_000));
  }

  /// Makes the last read return a value that was overwritten before the read began.
  private static List<RegisterOperation> withStaleRead(List<RegisterOperation> history) {
    var wrong = new ArrayList<>(history);
    for (int i = history.size() - 1; i >= 0; i--) {
      var read = history.get(i);
      if (read.outcome() instanceof RegisterOutcome.Read) {
        wrong.set(
            i,
            done(
                read.invokedAt(),
                read.completedAt(),
                read.call(),
                new RegisterOutcome.Read(Optional.of(firstReplaced(history)))));
        return HistoryBuilder.numbered(wrong);
      }
    }
    throw new AssertionError("the history has no read");
  }

  private static String firstReplaced(List<RegisterOperation> history) {
    for (var one : history) {
      if (one.call() instanceof RegisterCall.Put(_, var value)
          && one.outcome() instanceof RegisterOutcome.Done) {
        return value;
      }
    }
    throw new AssertionError("the history has no write");
  }

  private static List<RegisterOperation> withOneResultChanged(
      SplittableRandom random, List<RegisterOperation> history) {
    var wrong = new ArrayList<>(history);
    int chosen = random.nextInt(history.size());
    var one = history.get(chosen);
    var other = Optional.of("v" + random.nextInt(history.size()));
    RegisterOutcome outcome =
        switch (one.outcome()) {
          case RegisterOutcome.Read _ -> new RegisterOutcome.Read(other);
          case RegisterOutcome.Swapped(var wrote, var previous) ->
              new RegisterOutcome.Swapped(!wrote, previous);
          case RegisterOutcome.Done _ -> new RegisterOutcome.Refused();
          case RegisterOutcome.Refused _, RegisterOutcome.Unknown _ -> one.outcome();
        };
    wrong.set(
        chosen,
        new RegisterOperation(
            one.number(), one.client(), one.invokedAt(), one.completedAt(), one.call(), outcome));
    return wrong;
  }

  /// A brute-force checker: tries every order with every subset of the unknown operations.
  private static final class BruteForceChecker {
    private final List<RegisterOperation> operations;
    private final boolean[] done;

    private BruteForceChecker(List<RegisterOperation> operations) {
      this.operations = operations;
      this.done = new boolean[operations.size()];
    }

    static boolean explains(List<RegisterOperation> history) {
      var all =
          history.stream()
              .filter(one -> !(one.outcome() instanceof RegisterOutcome.Refused))
              .toList();
      return new BruteForceChecker(all).goesOn(Optional.empty());
    }

    private boolean goesOn(Optional<String> held) {
      boolean complete = true;
      for (int i = 0; i < done.length; i++) {
        complete &= done[i] || operations.get(i).outcome() instanceof RegisterOutcome.Unknown;
      }
      if (complete) {
        return true;
      }
      for (int i = 0; i < done.length; i++) {
        if (!done[i] && mayBeNext(i)) {
          var after = apply(operations.get(i), held);
          if (after.isPresent()) {
            done[i] = true;
            boolean found = goesOn(after.get());
            done[i] = false;
            if (found) {
              return true;
            }
          }
        }
      }
      return false;
    }

    private boolean mayBeNext(int candidate) {
      for (int i = 0; i < done.length; i++) {
        if (!done[i] && operations.get(i).completedAt() < operations.get(candidate).invokedAt()) {
          return false;
        }
      }
      return true;
    }

    /// The register's value after the operation; empty if the operation is impossible here.
    private static Optional<Optional<String>> apply(RegisterOperation one, Optional<String> held) {
      return switch (one.call()) {
        case RegisterCall.Get _ ->
            one.outcome().equals(new RegisterOutcome.Read(held))
                ? Optional.of(held)
                : Optional.empty();
        case RegisterCall.Put(_, var value) -> Optional.of(Optional.of(value));
        case RegisterCall.Delete _ -> Optional.of(Optional.empty());
        case RegisterCall.CompareAndSet(_, var expected, var value) -> {
          boolean writes = expected.equals(held);
          boolean fits =
              one.outcome() instanceof RegisterOutcome.Unknown
                  || one.outcome().equals(new RegisterOutcome.Swapped(writes, held));
          yield fits ? Optional.of(writes ? Optional.of(value) : held) : Optional.empty();
        }
      };
    }
  }
}

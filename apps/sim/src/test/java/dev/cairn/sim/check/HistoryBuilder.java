package dev.cairn.sim.check;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// Builds register histories from invocation and completion times. The checker ignores clients.
final class HistoryBuilder {
  private HistoryBuilder() {}

  /// Sorts the operations by invocation time and numbers them.
  static List<RegisterOperation> of(RegisterOperation... operations) {
    return numbered(Arrays.asList(operations));
  }

  static List<RegisterOperation> numbered(List<RegisterOperation> operations) {
    var numbered = new ArrayList<RegisterOperation>();
    operations.stream()
        .sorted(Comparator.comparingLong(RegisterOperation::invokedAt))
        .forEach(one ->
            numbered.add(
                new RegisterOperation(
                    numbered.size(),
                    one.client(),
                    one.invokedAt(),
                    one.completedAt(),
                    one.call(),
                    one.outcome())));
    return numbered;
  }

  static RegisterOperation get(long invokedAt, long completedAt, String value) {
    return done(
        invokedAt,
        completedAt,
        new RegisterCall.Get("x"),
        new RegisterOutcome.Read(Optional.of(value)));
  }

  static RegisterOperation getNothing(long invokedAt, long completedAt) {
    return done(
        invokedAt,
        completedAt,
        new RegisterCall.Get("x"),
        new RegisterOutcome.Read(Optional.empty()));
  }

  static RegisterOperation put(long invokedAt, long completedAt, String value) {
    return done(
        invokedAt, completedAt, new RegisterCall.Put("x", value), new RegisterOutcome.Done());
  }

  static RegisterOperation putUnknown(long invokedAt, String value) {
    return unknown(invokedAt, new RegisterCall.Put("x", value));
  }

  static RegisterOperation putRefused(long invokedAt, long completedAt, String value) {
    return done(
        invokedAt, completedAt, new RegisterCall.Put("x", value), new RegisterOutcome.Refused());
  }

  static RegisterOperation delete(long invokedAt, long completedAt) {
    return done(invokedAt, completedAt, new RegisterCall.Delete("x"), new RegisterOutcome.Done());
  }

  /// A compare-and-set that wrote.
  static RegisterOperation swap(long invokedAt, long completedAt, String expected, String value) {
    return done(
        invokedAt,
        completedAt,
        new RegisterCall.CompareAndSet("x", Optional.of(expected), value),
        new RegisterOutcome.Swapped(true, Optional.of(expected)));
  }

  /// A compare-and-set that did not write.
  static RegisterOperation noSwap(long invokedAt, long completedAt, String expected, String found) {
    return done(
        invokedAt,
        completedAt,
        new RegisterCall.CompareAndSet("x", Optional.of(expected), "never " + expected),
        new RegisterOutcome.Swapped(false, Optional.of(found)));
  }

  static RegisterOperation unknown(long invokedAt, RegisterCall call) {
    return new RegisterOperation(
        0, 0, invokedAt, RegisterOperation.NEVER, call, new RegisterOutcome.Unknown());
  }

  static RegisterOperation done(
      long invokedAt, long completedAt, RegisterCall call, RegisterOutcome outcome) {
    return new RegisterOperation(0, 0, invokedAt, completedAt, call, outcome);
  }

  /// A random history of a correct register: each client has one operation in flight, which takes
  /// effect at a random time before it completes. One write in `oneLostIn` never completes.
  static List<RegisterOperation> simulated(
      SplittableRandom random, int clients, int operations, int oneLostIn) {
    var pending = new ArrayList<RegisterOperation>();
    long[] free = new long[clients];
    record Planned(long effectAt, long invokedAt, long completedAt, int client) {}
    var planned = new ArrayList<Planned>();
    for (int i = 0; i < operations; i++) {
      int client = random.nextInt(clients);
      long invokedAt = free[client] + random.nextLong(20);
      long completedAt = invokedAt + 2 + random.nextLong(30);
      free[client] = completedAt + 1;
      planned.add(
          new Planned(
              invokedAt + random.nextLong(completedAt - invokedAt),
              invokedAt,
              completedAt,
              client));
    }
    planned.sort(Comparator.comparingLong(Planned::effectAt));
    Optional<String> held = Optional.empty();
    for (int i = 0; i < planned.size(); i++) {
      var plan = planned.get(i);
      var value = "v" + i;
      RegisterCall call;
      RegisterOutcome outcome;
      switch (random.nextInt(6)) {
        case 0, 1 -> {
          call = new RegisterCall.Put("x", value);
          outcome = new RegisterOutcome.Done();
          held = Optional.of(value);
        }
        case 2 -> {
          call = new RegisterCall.Delete("x");
          outcome = new RegisterOutcome.Done();
          held = Optional.empty();
        }
        case 3 -> {
          boolean hits = random.nextBoolean();
          var expected = hits ? held : Optional.of("not " + i);
          call = new RegisterCall.CompareAndSet("x", expected, value);
          outcome = new RegisterOutcome.Swapped(hits, held);
          held = hits ? Optional.of(value) : held;
        }
        default -> {
          call = new RegisterCall.Get("x");
          outcome = new RegisterOutcome.Read(held);
        }
      }
      boolean lost = random.nextInt(oneLostIn) == 0 && !(outcome instanceof RegisterOutcome.Read);
      pending.add(
          new RegisterOperation(
              0,
              plan.client(),
              plan.invokedAt(),
              lost ? RegisterOperation.NEVER : plan.completedAt(),
              call,
              lost ? new RegisterOutcome.Unknown() : outcome));
    }
    return numbered(pending);
  }
}

package dev.cairn.sim.check;

import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOperation;
import dev.cairn.sim.history.RegisterOutcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Searches for a linearization of one register's operations. This is Wing & Gong's (1993)
/// backtracking over a list of calls and returns, with Lowe's (2017) cache of visited
/// configurations. A configuration is the set of linearized operations and the register's value.
///
/// An instance runs one search.
final class LinearizationSearch {
  private static final int ABSENT = 0;

  private final int configurationsMax;
  private final List<Step> steps = new ArrayList<>();
  private final Map<String, Integer> values = new HashMap<>();
  private final Event head = new Event(null, false, -1);
  private int requiredCount;

  enum SearchResult {
    /// A linearization exists.
    LINEARIZABLE,
    /// No linearization exists.
    NOT_LINEARIZABLE,
    /// The configuration limit was reached.
    LIMIT_REACHED
  }

  private enum Effect {
    READ,
    WRITE,
    SWAP,
    SWAP_FAILED
  }

  /// An operation with its values mapped to integers.
  ///
  /// @param valueBefore the value the register must hold before, if that matters
  /// @param valueAfter the value it holds afterwards
  /// @param required whether the operation must be linearized
  private record Step(
      int number,
      Effect effect,
      int valueBefore,
      int valueAfter,
      int expectedValue,
      boolean required) {
    boolean isEnabled(int current) {
      return switch (effect) {
        case READ, SWAP -> current == valueBefore;
        case WRITE -> true;
        case SWAP_FAILED -> current == valueBefore && current != expectedValue;
      };
    }

    int after(int current) {
      return switch (effect) {
        case READ, SWAP_FAILED -> current;
        case WRITE, SWAP -> valueAfter;
      };
    }
  }

  /// A call or a return in the linked list. A call points to its return, if it has one.
  private static final class Event {
    private final @Nullable Step step;
    private final boolean call;
    private final long at;
    private @Nullable Event returnEvent;
    private @Nullable Event before;
    private @Nullable Event next;

    Event(@Nullable Step step, boolean call, long at) {
      this.step = step;
      this.call = call;
      this.at = at;
    }

    void unlink() {
      if (before != null) {
        before.next = next;
      }
      if (next != null) {
        next.before = before;
      }
    }

    void relink() {
      if (before != null) {
        before.next = this;
      }
      if (next != null) {
        next.before = this;
      }
    }
  }

  private record Configuration(BitSet linearized, int current) {}

  private record Choice(Event call, int previousValue) {}

  LinearizationSearch(List<RegisterOperation> operations, int configurationsMax) {
    this.configurationsMax = configurationsMax;
    var events = new ArrayList<Event>();
    for (var operation : operations) {
      var step = step(operation);
      var call = new Event(step, true, operation.invokedAt());
      events.add(call);
      steps.add(step);
      if (step.required()) {
        var returnEvent = new Event(step, false, operation.completedAt());
        call.returnEvent = returnEvent;
        events.add(returnEvent);
        requiredCount++;
      }
    }
    // On equal times a call sorts before a return, which allows more orders.
    events.sort((a, b) -> {
      int byTime = Long.compare(a.at, b.at);
      return byTime != 0 ? byTime : Boolean.compare(b.call, a.call);
    });
    Event last = head;
    for (var event : events) {
      last.next = event;
      event.before = last;
      last = event;
    }
  }

  private int number(Optional<String> value) {
    return value.map(text -> values.computeIfAbsent(text, _ -> values.size() + 1)).orElse(ABSENT);
  }

  private Step step(RegisterOperation operation) {
    int number = steps.size();
    return switch (operation.outcome()) {
      case RegisterOutcome.Read(var value) -> {
        int read = number(value);
        yield new Step(number, Effect.READ, read, read, 0, true);
      }
      case RegisterOutcome.Done _ -> write(operation, number, true);
      case RegisterOutcome.Swapped(var wrote, var previous) -> {
        var call = (RegisterCall.CompareAndSet) operation.call();
        int expected = number(call.expected());
        yield wrote
            ? new Step(
                number, Effect.SWAP, expected, number(Optional.of(call.value())), expected, true)
            : new Step(number, Effect.SWAP_FAILED, number(previous), 0, expected, true);
      }
      case RegisterOutcome.Unknown _ -> write(operation, number, false);
      case RegisterOutcome.Refused _ ->
          throw new IllegalArgumentException("rejected operation: " + operation);
    };
  }

  private Step write(RegisterOperation operation, int number, boolean required) {
    return switch (operation.call()) {
      case RegisterCall.Put(_, var value) ->
          new Step(number, Effect.WRITE, 0, number(Optional.of(value)), 0, required);
      case RegisterCall.Delete _ -> new Step(number, Effect.WRITE, 0, ABSENT, 0, required);
      case RegisterCall.CompareAndSet(_, var expected, var value) ->
          new Step(number, Effect.SWAP, number(expected), number(Optional.of(value)), 0, required);
      case RegisterCall.Get _ ->
          throw new IllegalArgumentException("read without a result: " + operation);
    };
  }

  SearchResult run() {
    Set<Configuration> visited = new HashSet<>();
    var chosen = new ArrayList<Choice>();
    var linearized = new BitSet(steps.size());
    int current = ABSENT;
    int remaining = requiredCount;
    Event at = head.next;
    while (remaining > 0) {
      if (at != null && at.call) {
        var step = step(at);
        if (step.isEnabled(current) && markVisited(visited, linearized, step, current)) {
          if (visited.size() > configurationsMax) {
            return SearchResult.LIMIT_REACHED;
          }
          chosen.add(new Choice(at, current));
          current = step.after(current);
          linearized.set(step.number());
          remaining -= step.required() ? 1 : 0;
          lift(at);
          at = head.next;
        } else {
          at = at.next;
        }
        continue;
      }
      // Reached the return of an operation that is not linearized, or tried all calls: backtrack.
      if (chosen.isEmpty()) {
        return SearchResult.NOT_LINEARIZABLE;
      }
      var lastChoice = chosen.removeLast();
      var step = step(lastChoice.call());
      current = lastChoice.previousValue();
      linearized.clear(step.number());
      remaining += step.required() ? 1 : 0;
      unlift(lastChoice.call());
      at = lastChoice.call().next;
    }
    return SearchResult.LINEARIZABLE;
  }

  private static Step step(Event event) {
    if (event.step == null) {
      throw new IllegalStateException("the list head has no operation");
    }
    return event.step;
  }

  private static boolean markVisited(
      Set<Configuration> visited, BitSet linearized, Step step, int current) {
    var after = (BitSet) linearized.clone();
    after.set(step.number());
    return visited.add(new Configuration(after, step.after(current)));
  }

  private static void lift(Event call) {
    call.unlink();
    if (call.returnEvent != null) {
      call.returnEvent.unlink();
    }
  }

  private static void unlift(Event call) {
    if (call.returnEvent != null) {
      call.returnEvent.relink();
    }
    call.relink();
  }
}

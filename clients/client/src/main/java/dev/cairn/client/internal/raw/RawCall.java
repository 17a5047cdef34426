package dev.cairn.client.internal.raw;

import dev.cairn.client.error.UndeterminedException;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.client.routing.CallDeadline;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The state that the requests of one raw operation share. Thread-safe.

public final class RawCall {
  final String name;
  final CallDeadline deadline;
  final RawOptions options;
  final ReadMode readMode;

  /// Counts the writes that were applied or may have been. A write is counted before it is sent.
  private final AtomicInteger possibleEffects = new AtomicInteger();

  private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();

  RawCall(String name, CallDeadline deadline, RawOptions options, ReadMode readMode) {
    this.readMode = readMode;
    this.name = name;
    this.deadline = deadline;
    this.options = options;
  }

  /// Throws if no further request may be sent.
  void checkActive() {
    var first = failure.get();
    if (first != null) {
      throw first;
    }
    deadline.check(name);
  }

  /// Counts a write, or throws if the call has ended. Counting comes first, so that [#fail] cannot
  /// miss a write that is about to be sent.
  void beforeWrite() {
    possibleEffects.incrementAndGet();
    var first = failure.get();
    if (first != null) {
      onWriteNotApplied();
      throw first;
    }
  }

  void onWriteNotApplied() {
    possibleEffects.decrementAndGet();
  }

  /// Stops further requests. Only the first cause is kept.
  void abort(RuntimeException cause) {
    failure.compareAndSet(null, cause);
  }

  /// Stops further requests, and returns the exception for the caller.
  RuntimeException fail(RuntimeException cause) {
    abort(cause);
    var first = Objects.requireNonNullElse(failure.get(), cause);
    return possibleEffects.get() == 0 || first instanceof UndeterminedException
        ? first
        : new UndeterminedException(
            "the " + name + " may have been applied, in part or completely: " + first.getMessage(),
            first);
  }
}

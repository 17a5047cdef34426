package dev.cairn.client.routing;

import dev.cairn.base.env.Clock;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.net.channel.Deadline;
import java.time.Duration;

/// The deadline of one call, and what its requests have met so far. Thread-safe.

public final class CallDeadline {
  private final Deadline deadline;
  private final Duration timeout;
  private volatile String lastError = "no attempt was made";
  private volatile boolean prefersLeader;
  private volatile boolean redirected;
  private volatile boolean skippedLastDelay;

  CallDeadline(Duration timeout, Clock clock) {
    this.deadline = Deadline.in(timeout, clock);
    this.timeout = timeout;
  }

  /// Whether the deadline has passed.
  public boolean expired() {
    return deadline.expired();
  }

  /// The time left; zero once the deadline has passed.
  public Duration remaining() {
    return deadline.remaining();
  }

  /// The time left, capped at `limit`.
  public Duration remainingAtMost(Duration limit) {
    return deadline.remainingAtMost(limit);
  }

  /// The wait before a retry: `backoff`, or none if the last response named the leader. Two waits
  /// in a row are never skipped, because stores may name each other or a leader that is down.
  public Duration retryDelay(Duration backoff) {
    boolean skip = redirected && !skippedLastDelay;
    redirected = false;
    skippedLastDelay = skip;
    return skip ? Duration.ZERO : remainingAtMost(backoff);
  }

  /// Records that a store has named another one as the leader.
  void recordRedirect() {
    redirected = true;
  }

  /// Records the cause of a retry.
  public void recordError(String message) {
    lastError = message;
  }

  /// The latest recorded error.
  public String lastError() {
    return lastError;
  }

  /// Throws [UnavailableException] if the deadline has passed.
  public void check(String operation) {
    if (expired()) {
      throw new UnavailableException(
          operation + " timed out after " + timeout.toMillis() + " ms; last error: " + lastError,
          null);
    }
  }

  /// Whether the next replica read goes to the leader, because the last one failed.
  boolean prefersLeader() {
    return prefersLeader;
  }

  void setPrefersLeader(boolean value) {
    prefersLeader = value;
  }
}

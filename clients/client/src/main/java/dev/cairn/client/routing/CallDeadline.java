package dev.cairn.client.routing;

import dev.cairn.base.env.Clock;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.net.channel.Deadline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The deadline of one call, and what its requests have met so far. Thread-safe.

public final class CallDeadline {
  /// Enough to go from a failed leader to a follower and on to the new leader. There must be a
  /// limit, because stores may name each other.
  private static final int SKIPPED_DELAYS_MAX = 2;

  /// An election that takes longer needs more than frequent attempts.
  private static final Duration ELECTION_MAX = Duration.ofSeconds(3);

  private final Deadline deadline;
  private final Duration timeout;
  private volatile String lastError = "no attempt was made";
  private volatile boolean prefersLeader;
  private volatile long unreachableStore;
  private boolean redirected;
  private int skippedDelays;
  private @Nullable Duration delayLimit;
  private Duration delayMin = Duration.ZERO;
  private volatile boolean isAdmitted;
  private volatile boolean isSpeculative;
  private CallLimiter.@Nullable Destination failedAt;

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

  /// The wait before a retry: `backoff`, less during an election, more beyond the retry budget, or
  /// none if the last failure showed where to go instead.
  public synchronized Duration retryDelay(Duration backoff) {
    boolean skip = redirected && skippedDelays < SKIPPED_DELAYS_MAX;
    redirected = false;
    skippedDelays = skip ? skippedDelays + 1 : 0;
    var delay = delayLimit != null && delayLimit.compareTo(backoff) < 0 ? delayLimit : backoff;
    delay = delay.compareTo(delayMin) < 0 ? delayMin : delay;
    delayLimit = null;
    delayMin = Duration.ZERO;
    return skip ? Duration.ZERO : remainingAtMost(delay);
  }

  /// Whether the call is recent enough that an election may be all it waits for.
  boolean mayAwaitElection() {
    return timeout.minus(remaining()).compareTo(ELECTION_MAX) < 0;
  }

  /// Whether the [CallLimiter] has admitted a request of this call.
  public boolean isAdmitted() {
    return isAdmitted;
  }

  /// Records that the [CallLimiter] has admitted a request of this call.
  public void markAdmitted() {
    isAdmitted = true;
  }

  /// Whether this is the short deadline of a [Router#speculationOf]. A request that misses it shows
  /// neither overload nor a failed leader.
  public boolean isSpeculative() {
    return isSpeculative;
  }

  void markSpeculative() {
    isSpeculative = true;
  }

  /// Replaces the destination of the latest request that was not served, and returns the previous
  /// one.
  public synchronized CallLimiter.@Nullable Destination exchangeFailedDestination(
      CallLimiter.@Nullable Destination next) {
    var previous = failedAt;
    failedAt = next;
    return previous;
  }

  synchronized void extendNextDelay(Duration min) {
    delayMin = min;
  }

  synchronized void limitNextDelay(Duration limit) {
    delayLimit = limit;
  }

  /// Records that the next request goes to another store, which may serve it at once.
  synchronized void recordRedirect() {
    redirected = true;
  }

  /// The store that last failed to respond or was too far behind, or 0.
  long unreachableStore() {
    return unreachableStore;
  }

  void setUnreachableStore(long store) {
    unreachableStore = store;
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

package dev.cairn.client.routing;

import com.google.common.collect.Comparators;
import dev.cairn.base.env.Clock;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.rpc.channel.Deadline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The deadline of one call, and what its requests have met so far. Thread-safe.
///
/// The timeout of a large call limits the time without progress: it starts again after each MiB
/// that the call has read or written.
public final class CallDeadline {
  /// Enough to go from a failed leader to a follower and on to the new leader. There must be a
  /// limit, because stores may name each other.
  private static final int SKIPPED_DELAYS_MAX = 2;

  /// An election that takes longer needs more than frequent attempts.
  private static final Duration ELECTION_MAX = Duration.ofSeconds(3);

  private static final long PROGRESS_BYTES = 1 << 20;

  /// An error is late if it occurs in the last of this many parts of the timeout.
  private static final int LATE_DIVISOR = 4;

  private final Clock clock;
  private final Duration timeout;
  private final @Nullable CallDeadline enclosing;
  private volatile Deadline deadline;
  private long progressBytes;
  private volatile String lastError = "no attempt was made";
  private volatile boolean hasLateError;
  private volatile Duration attemptTimeoutMin = Duration.ZERO;
  private boolean hasBegunCommit;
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
    this(timeout, clock, null);
  }

  private CallDeadline(Duration timeout, Clock clock, @Nullable CallDeadline enclosing) {
    this.clock = clock;
    this.timeout = timeout;
    this.enclosing = enclosing;
    this.deadline = Deadline.in(timeout, clock);
  }

  /// A new deadline with the same timeout, for a step of `call`. It passes at the latest with that
  /// of `call`, to which it reports its progress.
  public CallDeadline asStepOf(CallDeadline call) {
    return new CallDeadline(timeout, clock, call);
  }

  /// Whether the deadline has passed.
  public boolean expired() {
    return deadline.expired() || (enclosing != null && enclosing.expired());
  }

  /// The time left; zero once the deadline has passed.
  public Duration remaining() {
    return remainingAtMost(timeout);
  }

  /// The time left, capped at `limit`.
  public Duration remainingAtMost(Duration limit) {
    return deadline.remainingAtMost(enclosing == null ? limit : enclosing.remainingAtMost(limit));
  }

  /// Counts finished work. It has no effect once the deadline has passed.
  public void addProgress(long bytes) {
    if (enclosing != null) {
      enclosing.addProgress(bytes);
    }
    synchronized (this) {
      progressBytes += bytes;
      if (progressBytes >= PROGRESS_BYTES && !expired()) {
        progressBytes = 0;
        hasLateError = false;
        deadline = Deadline.in(timeout, clock);
      }
    }
  }

  /// Records that its requests have so many keys that a busy store may need seconds for them.
  /// Repeating one early would only add to that work.
  public void expectSlowRequests() {
    attemptTimeoutMin = timeout.dividedBy(2);
  }

  /// A [speculative][#isSpeculative] deadline for one request that may take all of `time`.
  public CallDeadline slowSpeculation(Duration time) {
    var speculation = new CallDeadline(remainingAtMost(time), clock);
    speculation.attemptTimeoutMin = time;
    speculation.markAdmitted();
    speculation.markSpeculative();
    return speculation;
  }

  /// How long the next request may take, if an ordinary one gets `usual`.
  public Duration attemptTimeout(Duration usual) {
    return remainingAtMost(Comparators.max(usual, attemptTimeoutMin));
  }

  /// Records on the enclosing call, if there is one, that a commit is about to be sent.
  public void beginCommit() {
    if (enclosing != null) {
      synchronized (enclosing) {
        enclosing.hasBegunCommit = true;
      }
    }
  }

  /// Makes the deadline pass now. Returns whether a step has begun a commit; otherwise none can.
  public synchronized boolean expire() {
    deadline = Deadline.in(Duration.ZERO, clock);
    return hasBegunCommit;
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

  /// Records the cause of a retry. A last request that the deadline has cut short does not replace
  /// the cause that has used up the time.
  public void recordError(String message) {
    var left = remaining();
    if (!left.isZero() || !hasLateError) {
      lastError = message;
      hasLateError = left.compareTo(timeout.dividedBy(LATE_DIVISOR)) < 0;
    }
  }

  /// Whether an error was recorded shortly before the deadline.
  public boolean hasLateError() {
    return hasLateError;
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

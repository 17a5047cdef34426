package dev.cairn.base.admission;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/// The waiters of one [Precedence], and their order. Not thread-safe.
///
/// | queue | first | reason |
/// |---|---|---|
/// | short | oldest | It is fair, and all are served in time. |
/// | long, of a steady length | oldest | A fixed number of callers take turns. The other order would starve some. |
/// | long, and growing, shrinking or too long for the deadlines | newest | In a burst, and after it, all calls would otherwise be slow. |
///
/// The second row needs [known deadlines][AdmissionPolicy#knowsDeadlines], or only large work.
/// Otherwise a queue that moves but stays long refuses its old waiters, while their callers are
/// still there to be told.
final class Backlog {
  /// A queue is long once its oldest entry has waited for this time.
  private static final long LONG_WAIT_NANOS = 200_000_000;

  /// A burst may have 8,000 waiters for each second that they can wait.
  private static final long WAIT_NANOS_PER_BURST_WAITER = 125_000;

  private static final long PERIOD_NANOS = 250_000_000;

  /// The length is steady if it changes by less than this share of the admissions.
  private static final double STEADY_CHANGE_MAX = 0.2;

  private static final int EXPIRIES_MIN = 4;

  /// One call of [#expire] removes one of this many parts of a long queue.
  private static final int EXPIRY_CALLS = 50;

  private final boolean knowsDeadlines;
  private final Deque<Waiter> waiters = new ArrayDeque<>();
  private long periodStartNanos;
  private int lengthAtPeriodStart;
  private int admittedInPeriod;
  private boolean wasFullInPeriod;
  private boolean hadSmallWorkInPeriod;
  private boolean isSteady;

  /// Whether waiters are refused as soon as their wait is long. It lasts until the queue is empty.
  private boolean cutsWaits;

  Backlog(boolean knowsDeadlines) {
    this.knowsDeadlines = knowsDeadlines;
  }

  boolean isEmpty() {
    return waiters.isEmpty();
  }

  int size() {
    return waiters.size();
  }

  /// Returns false if the queue is full.
  boolean tryAdd(Waiter waiter, int lengthMax) {
    if (waiters.isEmpty()) {
      isSteady = false;
      cutsWaits = false;
      startPeriod(waiter.arrivalNanos());
    }
    if (waiters.size() >= lengthMax || isBurstTooLarge(waiter)) {
      wasFullInPeriod = true;
      return false;
    }
    hadSmallWorkInPeriod |= !isLarge(waiter);
    waiters.addLast(waiter);
    return true;
  }

  /// In a burst each new waiter takes the turn of an old one, which then expires. That costs much
  /// more than a refusal on arrival: the JVM may have to deoptimize each parked thread.
  private boolean isBurstTooLarge(Waiter waiter) {
    return knowsDeadlines
        && waiters.size() > waiter.waitNanosMax() / WAIT_NANOS_PER_BURST_WAITER
        && isNewestFirst(waiter.arrivalNanos());
  }

  private boolean isNewestFirst(long now) {
    return !isSteady && now - waiters.getFirst().arrivalNanos() > LONG_WAIT_NANOS;
  }

  /// Takes back a waiter that [#remove] has returned.
  void putBack(Waiter waiter) {
    waiters.addFirst(waiter);
  }

  /// Removes the waiter whose turn it is. The queue must not be empty.
  Waiter remove(long now) {
    admittedInPeriod++;
    return isNewestFirst(now) ? waiters.removeLast() : waiters.removeFirst();
  }

  /// Removes expired waiters, a few in each call. Callers that arrived together would otherwise all
  /// wake together, and keep the CPU from the admitted ones.
  void expire(long now, Consumer<Waiter> onExpired) {
    int quota = cutsWaits ? waiters.size() : Math.max(EXPIRIES_MIN, waiters.size() / EXPIRY_CALLS);
    while (!waiters.isEmpty()
        && (quota-- > 0 ? isExpired(waiters.getFirst(), now) : waiters.getFirst().isOverdue(now))) {
      onExpired.accept(waiters.removeFirst());
    }
    if (now - periodStartNanos >= PERIOD_NANOS) {
      // Those with shorter deadlines than the oldest.
      removeOverdue(waiters, now, onExpired);
      endPeriod(now);
      startPeriod(now);
    }
  }

  static void removeOverdue(Deque<Waiter> waiters, long now, Consumer<Waiter> onOverdue) {
    waiters.removeIf(waiter -> {
      if (waiter.isOverdue(now)) {
        onOverdue.accept(waiter);
      }
      return waiter.isOverdue(now);
    });
  }

  /// Large work keeps its place, since sending it again would add to the load.
  private boolean isExpired(Waiter waiter, long now) {
    return waiter.isExpired(now)
        || (cutsWaits && !isLarge(waiter) && now - waiter.arrivalNanos() > LONG_WAIT_NANOS);
  }

  private void endPeriod(long now) {
    if (waiters.isEmpty() || admittedInPeriod == 0) {
      isSteady = false;
      return;
    }
    long drainNanos = (now - periodStartNanos) / admittedInPeriod * waiters.size();
    long waitNanosMax = waiters.getLast().waitNanosMax();
    // Expiries also keep a queue steady, near the longest wait. Its callers may be gone by then.
    boolean canTakeTurns =
        knowsDeadlines
            ? drainNanos <= waitNanosMax
            : !hadSmallWorkInPeriod && drainNanos <= waitNanosMax / 2;
    isSteady = canTakeTurns && !wasFullInPeriod && hasSteadyLength();
    cutsWaits |= !knowsDeadlines && drainNanos > LONG_WAIT_NANOS;
  }

  private static boolean isLarge(Waiter waiter) {
    return waiter.work().cost() > 1;
  }

  private boolean hasSteadyLength() {
    return Math.abs(waiters.size() - lengthAtPeriodStart)
        <= 1 + STEADY_CHANGE_MAX * admittedInPeriod;
  }

  private void startPeriod(long now) {
    periodStartNanos = now;
    lengthAtPeriodStart = waiters.size();
    admittedInPeriod = 0;
    wasFullInPeriod = false;
    hadSmallWorkInPeriod = false;
  }
}

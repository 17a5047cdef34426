package dev.cairn.client.internal.transport;

import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Loop;
import java.time.Duration;

/// Tells a slow request from a store that does not answer at all. While requests wait and nothing
/// arrives, it sends a health check. The store is *silent* once that is overdue, until anything
/// arrives.
///
/// It counts timer steps instead of reading the clock, so a pause of this process is no silence.
/// Confined to the loop of its connection.
final class SilenceDetector {
  private static final long STEP_NANOS_MIN = 10_000_000;
  private static final long STEP_NANOS_MAX = 50_000_000;
  private static final int STEPS_BEFORE_CHECK = 2;

  /// A check is overdue after this time and two round trips.
  private static final long OVERDUE_NANOS = 100_000_000;

  private static final long CHECK_TIMEOUT_NANOS_MIN = 1_000_000_000;

  /// How long a silent store is still checked, and so avoided, while no request waits for it.
  private static final long IDLE_NANOS_MAX = 60_000_000_000L;

  private static final long PAUSE_NANOS_MIN = 500_000_000;

  /// The connection.
  interface Listener {
    boolean hasPendingRequests();

    /// Called in each step in which the store is silent.
    void onSilent();

    /// The silence has ended.
    void onHeardAgain();

    void onHealthCheck(HealthCheck.Result result);
  }

  private final KnownStore store;
  private final StoreChannel channel;
  private final Loop loop;
  private final Clock clock;
  private final Listener listener;
  private final long stepNanos;
  private final Duration checkTimeout;

  /// A step that is this late shows a pause of this process, such as for garbage collection.
  private final long pauseNanos;

  private boolean isStepScheduled;
  private boolean isChecking;
  private boolean isClosed;
  private long quietNanos;
  private long uncheckedNanos;
  private long idleNanos;
  private long stepDueNanos;
  private long resumedNanos;

  SilenceDetector(
      KnownStore store,
      StoreChannel channel,
      Loop loop,
      TransportContext context,
      Listener listener) {
    long failureNanos = context.failureTimeoutMin().toNanos();
    this.store = store;
    this.channel = channel;
    this.loop = loop;
    this.clock = context.clock();
    this.listener = listener;
    this.pauseNanos = Math.max(PAUSE_NANOS_MIN, failureNanos * 3 / 4);
    this.resumedNanos = clock.monotonicNanos();
    // Several checks fit into the shortest timeout that counts against the circuit breaker.
    this.stepNanos = Math.max(STEP_NANOS_MIN, Math.min(STEP_NANOS_MAX, failureNanos / 8));
    this.checkTimeout = Duration.ofNanos(Math.max(CHECK_TIMEOUT_NANOS_MIN, 2 * failureNanos));
  }

  /// How long requests have waited without anything from the store.
  Duration silence() {
    return Duration.ofNanos(quietNanos);
  }

  /// Whether this process has not run for a while, and went on after this time.
  boolean wasPausedSince(long nanos) {
    notePause();
    return resumedNanos - nanos > 0;
  }

  private void notePause() {
    long now = clock.monotonicNanos();
    if (isStepScheduled && now - stepDueNanos >= pauseNanos) {
      resumedNanos = now;
    }
  }

  /// Called when requests begin to wait.
  void watch() {
    if (!isStepScheduled && !isClosed) {
      isStepScheduled = true;
      stepDueNanos = clock.monotonicNanos() + stepNanos;
      loop.schedule(Duration.ofNanos(stepNanos), this::step);
    }
  }

  /// Starts anew, because something has arrived or the channel was replaced.
  void reset() {
    quietNanos = 0;
    uncheckedNanos = 0;
    if (store.isSilent()) {
      store.setSilent(false);
      listener.onHeardAgain();
    }
  }

  private void step() {
    notePause();
    isStepScheduled = false;
    idleNanos = listener.hasPendingRequests() ? 0 : idleNanos + stepNanos;
    if (isClosed || (idleNanos > 0 && (!store.isSilent() || idleNanos > IDLE_NANOS_MAX))) {
      reset();
      return;
    }
    watch();
    quietNanos += stepNanos;
    if (isChecking) {
      uncheckedNanos += stepNanos;
    } else if (quietNanos >= STEPS_BEFORE_CHECK * stepNanos && channel.isOpen()) {
      startCheck();
    }
    if (uncheckedNanos >= OVERDUE_NANOS + 2 * store.roundTrip().toNanos()) {
      store.setSilent(true);
      listener.onSilent();
    }
  }

  private void startCheck() {
    isChecking = true;
    long startNanos = clock.monotonicNanos();
    HealthCheck.start(
        channel.get(), checkTimeout, result -> loop.execute(() -> onCheck(result, startNanos)));
  }

  private void onCheck(HealthCheck.Result result, long startNanos) {
    isChecking = false;
    if (isClosed) {
      return;
    }
    if (result == HealthCheck.Result.SERVING) {
      store.recordRoundTrip(clock.monotonicNanos() - startNanos);
    }
    listener.onHealthCheck(result);
    if (result != HealthCheck.Result.TIMED_OUT) {
      reset();
    }
  }

  void close() {
    isClosed = true;
    store.setSilent(false);
  }
}

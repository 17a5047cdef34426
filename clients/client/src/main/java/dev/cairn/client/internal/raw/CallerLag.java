package dev.cairn.client.internal.raw;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Notices when the application's virtual threads wait so long for a core that their calls end too
/// late. No request shows that, since its response has already arrived. Refusing calls then frees
/// the CPU for the others. Thread-safe.
///
/// It follows one call at a time, from its result until its caller runs again.
final class CallerLag {
  /// A lag of one in this many parts of the timeout is too long.
  private static final int TIMEOUT_DIVISOR = 5;

  /// After such a lag, this much less is tolerated for the next call that is followed.
  private static final int REPEAT_DIVISOR = 4;

  /// So many new calls show that the process is busy, and not merely paused.
  static final int OVERTAKING_CALLS_MIN = 256;

  /// Counts the calls of all clients, since they share the process's cores. It may overflow.
  private static final AtomicInteger CALLS = new AtomicInteger();

  private static final ThreadLocal<Boolean> WAS_REFUSED = ThreadLocal.withInitial(() -> false);

  private final long lagNanosMax;
  private final AtomicReference<@Nullable Probe> probe = new AtomicReference<>();
  private volatile boolean wasLate;

  private record Probe(RawCall call, long sinceNanos, int callsBefore) {}

  CallerLag(Duration timeout) {
    this.lagNanosMax = timeout.toNanos() / TIMEOUT_DIVISOR;
  }

  /// Counts a new call, and returns whether to refuse it.
  boolean shouldRefuse(long now) {
    int calls = CALLS.incrementAndGet();
    var current = probe.get();
    return current != null
        && calls - current.callsBefore > OVERTAKING_CALLS_MIN
        && now - current.sinceNanos > (wasLate ? lagNanosMax / REPEAT_DIVISOR : lagNanosMax);
  }

  /// How long a refused call of the current thread should wait before it fails.
  ///
  /// The JVM's scheduler drains one queue before it looks at the next. Callers that soon retry a
  /// refusal can keep their queue filled, and those that have a result would then never run. A
  /// thread's first refusal does not wait, since a burst of new threads would pile up.
  long refusalDelayNanos(long now) {
    if (!WAS_REFUSED.get()) {
      WAS_REFUSED.set(true);
      return 0;
    }
    var current = probe.get();
    long lag = current == null ? 0 : now - current.sinceNanos;
    return lag > lagNanosMax ? Math.min(lag, TIMEOUT_DIVISOR * lagNanosMax) : 0;
  }

  /// [#onResumed] must follow.
  void onResult(RawCall call, long now) {
    if (probe.get() == null) {
      probe.compareAndSet(null, new Probe(call, now, CALLS.get()));
    }
  }

  void onResumed(RawCall call, long now) {
    var current = probe.get();
    if (current != null && current.call.equals(call)) {
      wasLate = now - current.sinceNanos > lagNanosMax;
      probe.set(null);
    }
  }
}

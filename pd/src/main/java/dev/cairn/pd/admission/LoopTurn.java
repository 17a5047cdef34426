package dev.cairn.pd.admission;

import dev.cairn.base.env.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/// Sheds queries when an event loop receives more than it can handle in time.
///
/// A loop handles everything it has received in one iteration before it reads again, so the
/// iteration's length is the latency of every request, including TSO. Past a soft time limit, only
/// clients with few queries in this iteration are served; past a hard limit, only each client's
/// first query.
///
/// Thread: the event loop.
public final class LoopTurn {
  private static final long TIME_NANOS = Duration.ofMillis(50).toNanos();
  private static final long END_NANOS = 3 * TIME_NANOS;

  /// The per-iteration query quota, divided among the clients, that applies between the two limits.
  private static final int SHARED = 256;

  private final Clock clock;
  private final Executor loop;
  private final Map<Object, Integer> asked = new HashMap<>();
  private long begunNanos;

  /// `loop` must run a task only after it has handled everything it has received.
  public LoopTurn(Clock clock, Executor loop) {
    this.clock = clock;
    this.loop = loop;
  }

  /// Whether to serve a query that `asker` sends now.
  public boolean admits(Object asker) {
    long now = clock.monotonicNanos();
    if (asked.isEmpty()) {
      begunNanos = now;
      loop.execute(asked::clear);
    }
    int count = asked.merge(asker, 1, Integer::sum);
    long passed = now - begunNanos;
    return count == 1
        || passed < TIME_NANOS
        || (passed < END_NANOS && count <= SHARED / asked.size());
  }
}

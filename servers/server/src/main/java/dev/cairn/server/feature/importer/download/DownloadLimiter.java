package dev.cairn.server.feature.importer.download;

import dev.cairn.base.env.Clock;
import dev.cairn.base.rate.TokenBucket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import kvproto.import_sstpb.SetDownloadSpeedLimitRequest;

/// Limits the rate of all downloads of a store to the lowest limit of any task. Thread-safe.
final class DownloadLimiter {
  private static final int TASKS_MAX = 1024;
  private static final int TASK_ID_LENGTH_MAX = 1024;

  /// A waiting download notices a new limit within this time.
  private static final Duration PAUSE_MAX = Duration.ofMillis(100);

  private static final double BURST_SECONDS = 0.1;

  private final Clock clock;
  private final Map<String, Limit> limits = new HashMap<>();
  private final TokenBucket bytes = new TokenBucket(1, 0);

  private record Limit(long bytesPerSecond, long setNanos, long ttlNanos) {}

  DownloadLimiter(Clock clock) {
    this.clock = clock;
  }

  /// Sets a task's limit, or removes it if it is 0. Only the task without an id may have no TTL.
  synchronized void set(SetDownloadSpeedLimitRequest request) {
    var task = request.getTaskId();
    if (request.getSpeedLimit() == 0) {
      limits.remove(task);
      return;
    }
    if (request.getTtlSeconds() == 0 && !task.isEmpty()) {
      throw new RefusedException("a speed limit with a task_id needs ttl_seconds");
    }
    long now = clock.monotonicNanos();
    removeExpired(now);
    if (task.length() > TASK_ID_LENGTH_MAX
        || (limits.size() >= TASKS_MAX && !limits.containsKey(task))) {
      throw new RefusedException(
          "at most %d tasks, with ids of up to %d characters, can have a speed limit"
              .formatted(TASKS_MAX, TASK_ID_LENGTH_MAX));
    }
    // The fields are unsigned.
    long rate = request.getSpeedLimit() < 0 ? Long.MAX_VALUE : request.getSpeedLimit();
    long ttl = request.getTtlSeconds() <= 0 ? Long.MAX_VALUE : request.getTtlSeconds();
    limits.put(task, new Limit(rate, now, TimeUnit.SECONDS.toNanos(ttl)));
  }

  private void removeExpired(long now) {
    limits.values().removeIf(limit -> now - limit.setNanos() >= limit.ttlNanos());
  }

  /// Waits until the limit allows `count` more bytes.
  void acquire(int count, CallWaiter call) {
    call.checkActive();
    for (long wait = tryAcquire(count); wait > 0; wait = tryAcquire(count)) {
      call.pause(Duration.ofNanos(Math.min(wait, PAUSE_MAX.toNanos())));
    }
  }

  /// Takes the bytes and returns 0, or returns the nanoseconds until earlier ones are paid for.
  synchronized long tryAcquire(int count) {
    long now = clock.monotonicNanos();
    removeExpired(now);
    var lowest = limits.values().stream().mapToLong(Limit::bytesPerSecond).min();
    if (lowest.isEmpty()) {
      bytes.limitDebt(0);
      return 0;
    }
    double rate = (double) lowest.getAsLong();
    bytes.setRate(rate, rate * BURST_SECONDS, now);
    long wait = bytes.debtNanos(now);
    if (wait == 0) {
      bytes.take(count, now);
    }
    return wait;
  }
}

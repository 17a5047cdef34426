package dev.cairn.base.admission;

import dev.cairn.base.admission.AdmissionQueue.Permit;
import dev.cairn.base.admission.AdmissionQueue.Result;
import dev.cairn.base.testing.ManualLoop;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// Callers, a queue, and behind it a server with a fixed rate and distance, in virtual time.
final class SimulatedLoad {
  static final long STUCK_REGION = 99;

  final ManualLoop loop = new ManualLoop();
  final AdmissionQueue queue = newQueue();
  int capacity = 2_000;
  Duration roundTrip = Duration.ofMillis(1);
  Duration deadline = Duration.ofSeconds(1);
  int cost = 1;
  int good;
  int late;
  int refused;
  int stuck;
  long slowestNanos;
  private long busyUntil;

  AdmissionQueue newQueue() {
    return newQueue(new AdmissionPolicy(8, 256, Duration.ofMillis(40), 131_072, true));
  }

  AdmissionQueue newQueue(AdmissionPolicy policy) {
    return new AdmissionQueue(policy, this::now, loop::schedule, new ReentrantLock());
  }

  private long now() {
    return loop.clock().monotonicNanos();
  }

  void call(AdmissionQueue at, long region, Runnable done) {
    long start = now();
    Consumer<Permit> onTurn =
        permit -> {
          if (permit == null) {
            refused++;
            late += now() - start > deadline.toNanos() ? 1 : 0;
            loop.schedule(Duration.ofMillis(100), done);
          } else if (region == STUCK_REGION) {
            stuck++;
          } else {
            busyUntil = Math.max(busyUntil, now()) + 1_000_000_000L / capacity;
            loop.schedule(
                roundTrip.plusNanos(busyUntil - now()),
                () -> {
                  onServed(now() - start);
                  permit.release(Result.SERVED);
                  done.run();
                });
          }
        };
    var permit = at.tryAcquire(region, cost);
    if (permit == null) {
      at.enqueue(new Work(region, cost, Precedence.NEW, deadline), onTurn);
    } else {
      onTurn.accept(permit);
    }
  }

  private void onServed(long nanos) {
    slowestNanos = Math.max(slowestNanos, nanos);
    if (nanos <= deadline.toNanos()) {
      good++;
    } else {
      late++;
    }
  }

  /// Adds callers that each start a call when their previous one has ended.
  void addCallers(AdmissionQueue at, long region, int count) {
    for (int i = 0; i < count; i++) {
      call(at, region, () -> addCallers(at, region, 1));
    }
  }

  /// Resets the counters, starts calls at a fixed rate, and returns the goodput.
  int run(int perSecond, int seconds) {
    good = 0;
    late = 0;
    refused = 0;
    slowestNanos = 0;
    for (int step = 0; step < 100 * seconds; step++) {
      for (int i = 0; i < perSecond / 100; i++) {
        call(queue, 1, () -> {});
      }
      loop.advance(Duration.ofMillis(10));
    }
    return good / seconds;
  }
}

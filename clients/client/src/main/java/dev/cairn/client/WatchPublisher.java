package dev.cairn.client;

import dev.cairn.base.env.VirtualThreads;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Reads a [Watch] for one subscriber, only as far as that has asked. Thread-safe.
final class WatchPublisher implements Flow.Publisher<ChangeSet> {
  private static final Duration STEP = Duration.ofMillis(500);

  private final Watch watch;
  private final AtomicBoolean isTaken = new AtomicBoolean();

  WatchPublisher(Watch watch) {
    this.watch = watch;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super ChangeSet> subscriber) {
    Objects.requireNonNull(subscriber, "subscriber is null");
    if (isTaken.compareAndSet(false, true)) {
      VirtualThreads.create("cairn-client-watch", () -> publish(subscriber)).start();
    } else {
      subscriber.onSubscribe(new Demand());
      subscriber.onError(new IllegalStateException("a watch can have only one subscriber"));
    }
  }

  private void publish(Flow.Subscriber<? super ChangeSet> subscriber) {
    var demand = new Demand();
    try (watch) {
      subscriber.onSubscribe(demand);
      while (!demand.isCancelled && watch.isOpen()) {
        var set = demand.await() ? watch.poll(STEP) : Optional.<ChangeSet>empty();
        if (set.isPresent() && !demand.isCancelled) {
          demand.count.decrementAndGet();
          subscriber.onNext(set.get());
        }
      }
    } catch (RuntimeException e) {
      if (!demand.isCancelled) {
        subscriber.onError(e);
      }
      return;
    }
    if (!demand.isCancelled) {
      subscriber.onComplete();
    }
  }

  private static final class Demand implements Flow.Subscription {
    private final Thread reader = Thread.currentThread();
    private final AtomicLong count = new AtomicLong();
    private volatile boolean isCancelled;
    private volatile boolean isInvalid;

    @Override
    public void request(long more) {
      if (more <= 0) {
        isInvalid = true;
      } else {
        count.accumulateAndGet(more, (a, b) -> a + b < 0 ? Long.MAX_VALUE : a + b);
      }
      LockSupport.unpark(reader);
    }

    @Override
    public void cancel() {
      isCancelled = true;
      LockSupport.unpark(reader);
    }

    /// Returns whether there is demand, after waiting a moment for it.
    boolean await() {
      if (isInvalid) {
        throw new IllegalArgumentException("a request must be positive (rule 3.9)");
      }
      if (count.get() == 0) {
        LockSupport.parkNanos(STEP.toNanos());
      }
      return count.get() > 0;
    }
  }
}

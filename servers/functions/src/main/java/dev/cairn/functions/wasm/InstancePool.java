package dev.cairn.functions.wasm;

import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Creates single-use instances ahead of the calls that need them. Thread-safe, but only one thread
/// may refill it.
final class InstancePool<T> {
  private static final int IDLE_MIN = 4;

  private final Supplier<T> factory;
  private final Queue<T> idle = new LinkedBlockingQueue<>();
  private final AtomicLong taken = new AtomicLong();
  private long takenBefore;

  InstancePool(Supplier<T> factory) {
    this.factory = factory;
  }

  /// Creates an instance if there is none.
  T take() {
    taken.incrementAndGet();
    var ready = idle.poll();
    return ready == null ? factory.get() : ready;
  }

  /// Call it at a fixed interval. It provides for the last interval's calls, a quarter more, and
  /// twice their increase. A surplus is given up gradually.
  void refill(long idleMax) {
    long last = taken.getAndSet(0);
    long target =
        Math.min(idleMax, IDLE_MIN + last + last / 4 + 2 * Math.max(0, last - takenBefore));
    takenBefore = last;
    for (long missing = target - idle.size(); missing > 0; missing--) {
      idle.add(factory.get());
    }
    if (idle.size() > target) {
      var _ = idle.poll();
    }
  }

  int idle() {
    return idle.size();
  }
}

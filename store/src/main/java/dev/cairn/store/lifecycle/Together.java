package dev.cairn.store.lifecycle;

import dev.cairn.base.env.Loops;
import dev.cairn.base.error.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Runs work that must never be rejected, in batches. It takes one slot in the pool's queue,
/// however many items wait.
///
/// Thread-safe.
///
/// @param <T> the items
public final class Together<T> {
  /// How many peer creations, destructions or merges share one engine flush.
  public static final int FLUSH_BATCH_MAX = 128;

  private final ConcurrentLinkedQueue<T> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Loops.Pool pool;
  private final int most;
  private final Consumer<List<T>> work;

  /// Runs `work` on `pool` for up to `most` items at a time, so that other tasks can run in
  /// between.
  public Together(Loops.Pool pool, int most, Consumer<List<T>> work) {
    this.pool = pool;
    this.most = most;
    this.work = work;
  }

  public void add(T one) {
    waiting.add(one);
    schedule();
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      Invariant.check(pool.tryExecute(this::run), "pool rejected a batch that must run");
    }
  }

  private void run() {
    scheduled.set(false);
    var some = new ArrayList<T>();
    for (var one = waiting.poll(); one != null; one = waiting.poll()) {
      some.add(one);
      if (some.size() >= most) {
        break;
      }
    }
    if (!some.isEmpty()) {
      work.accept(some);
    }
    if (!waiting.isEmpty()) {
      schedule();
    }
  }
}

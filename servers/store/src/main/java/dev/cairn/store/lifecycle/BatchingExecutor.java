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
public final class BatchingExecutor<T> {
  /// How many peer creations, destructions or merges share one engine flush.
  public static final int FLUSH_BATCH_MAX = 128;

  private final ConcurrentLinkedQueue<T> queue = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Loops.Pool pool;
  private final int batchSizeMax;
  private final Consumer<List<T>> work;

  /// Runs `work` on `pool` for up to `batchSizeMax` items at a time, so that other tasks can run in
  /// between.
  public BatchingExecutor(Loops.Pool pool, int batchSizeMax, Consumer<List<T>> work) {
    this.pool = pool;
    this.batchSizeMax = batchSizeMax;
    this.work = work;
  }

  public void add(T item) {
    queue.add(item);
    Invariant.check(trySchedule(), "pool rejected a batch that must run");
  }

  private boolean trySchedule() {
    return !scheduled.compareAndSet(false, true) || pool.tryExecute(this::run);
  }

  /// A pool that is closing takes no new task, so this one then does the rest.
  private void run() {
    do {
      runBatch();
    } while (!queue.isEmpty() && !trySchedule());
  }

  private void runBatch() {
    scheduled.set(false);
    var batch = new ArrayList<T>();
    for (var item = queue.poll(); item != null; item = queue.poll()) {
      batch.add(item);
      if (batch.size() >= batchSizeMax) {
        break;
      }
    }
    if (!batch.isEmpty()) {
      work.accept(batch);
    }
  }
}

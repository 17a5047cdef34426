package dev.cairn.store.maintenance;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loops;
import dev.cairn.store.message.LogMessage;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.StoredReceipts;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/// Runs flushes, compactions and range destruction in the background. Thread-safe; never blocks.
public final class EngineMaintenance {

  private final PeerServices services;
  private final Loops.Pool flusher;
  private final Predicate<Runnable> background;
  private final AtomicBoolean flushing = new AtomicBoolean();
  private final AtomicBoolean reclaiming = new AtomicBoolean();
  private final UnflushedConfChanges confChanges;
  private final AtomicLong destructionsBegun = new AtomicLong();
  private final AtomicLong destructionsFinished = new AtomicLong();

  /// @param flusher runs flushes, which nothing long may delay
  /// @param background runs a long task, or returns false if its queue is full
  public EngineMaintenance(
      PeerServices services, Loops.Pool flusher, Predicate<Runnable> background) {
    this.services = services;
    this.flusher = flusher;
    this.confChanges = new UnflushedConfChanges(services.engine(), services.clock());
    this.background = background;
  }

  /// Deletes a range, bypassing Raft, then calls `callback`. Returns false if the queue is full.
  public boolean destroyRange(KeyRange range, Runnable callback) {
    return background.test(() -> {
      destructionsBegun.incrementAndGet();
      RangeDestruction.run(services.engine(), range);
      destructionsFinished.incrementAndGet();
      for (var delegate : services.regions().leaders()) {
        if (delegate.region().range().overlaps(range)) {
          services.multiRaft().trySend(delegate.region().id(), new SplitMessage.SizeChanged());
        }
      }
      callback.run();
    });
  }

  /// Returns a test of whether any range was being destroyed at some time since this call.
  public BooleanSupplier trackDestructions() {
    long finished = destructionsFinished.get();
    return () -> destructionsBegun.get() != finished;
  }

  /// Compacts deleted data away, unless that is already in progress.
  public void reclaimSpace() {
    runUnlessRunning(reclaiming, background, services.engine()::reclaim);
  }

  /// Expires old receipts. Runs `done` afterwards, also if the pool was full.
  public void rotateReceipts(Runnable done) {
    if (!background.test(
        () -> {
          StoredReceipts.rotate(services.engine());
          done.run();
        })) {
      done.run();
    }
  }

  /// Flushes the engine so that Raft logs can be truncated, unless that is already in progress.
  public void requestFlush() {
    runUnlessRunning(flushing, flusher::tryExecute, services.engine()::flush);
  }

  public UnflushedConfChanges confChanges() {
    return confChanges;
  }

  /// See [UnflushedConfChanges]. One thread at a time.
  public void flushConfChanges() {
    if (!flushing.get() && confChanges.isFlushDue()) {
      requestFlush();
    }
  }

  /// Compacts each Region's log through the given index. Call it again until the entries are gone,
  /// since that may take a proposal and a flush.
  ///
  /// @param reason makes the message for an index
  public void compactLogs(Map<Long, Long> indexes, LongFunction<LogMessage> reason) {
    indexes.forEach((region, index) -> services.multiRaft().trySend(region, reason.apply(index)));
  }

  private static void runUnlessRunning(
      AtomicBoolean running, Predicate<Runnable> executor, Runnable task) {
    if (running.compareAndSet(false, true)) {
      boolean queued =
          executor.test(() -> {
            task.run();
            running.set(false);
          });
      if (!queued) {
        running.set(false);
      }
    }
  }
}

package dev.cairn.store.maintenance;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Loops;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import dev.cairn.store.message.LogMessage;
import dev.cairn.store.message.SplitMessage;
import dev.cairn.store.peer.PeerServices;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.StoredReceipts;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs flushes, compactions and range destruction in the background. Thread-safe; never blocks.
public final class EngineMaintenance {

  /// Less destroyed data than this waits for ordinary compactions.
  private static final long COMPACTED_BYTES_MIN = 4 << 20;

  private final PeerServices services;
  private final Loops.Pool flusher;
  private final Predicate<Runnable> background;
  private final AtomicBoolean flushing = new AtomicBoolean();
  private final AtomicBoolean reclaiming = new AtomicBoolean();
  private final UnflushedConfChanges confChanges;
  private final AtomicLong destructionsBegun = new AtomicLong();
  private final AtomicLong destructionsFinished = new AtomicLong();
  private final Queue<KeyRange> destroyed = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean compacting = new AtomicBoolean();
  private volatile @Nullable Compaction compaction;
  private volatile boolean isStopping;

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
  boolean destroyRange(KeyRange range, Runnable callback) {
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

  /// Frees the space of a range that log entries have deleted. One such compaction runs at a time.
  void compactDestroyed(KeyRange range) {
    destroyed.add(DataKeys.encode(range));
    compactNext();
  }

  private void compactNext() {
    if (!destroyed.isEmpty()
        && compacting.compareAndSet(false, true)
        && !background.test(() -> {
          var keys = destroyed.poll();
          if (keys != null) {
            RangeDestruction.FAMILIES.forEach(family -> compact(family, keys));
          }
          compacting.set(false);
          compactNext();
        })) {
      compacting.set(false);
    }
  }

  private void compact(ColumnFamily family, KeyRange keys) {
    var engine = services.engine();
    if (!isStopping && engine.approximateSize(family, keys) >= COMPACTED_BYTES_MIN) {
      var next = engine.compaction(family, keys, new Compaction.Options(1, false));
      compaction = next;
      if (isStopping) {
        next.cancel();
      }
      next.run();
    }
  }

  /// Cancels the compaction of destroyed ranges, for which the background pool would wait.
  public void stop() {
    isStopping = true;
    var running = compaction;
    if (running != null) {
      running.cancel();
    }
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

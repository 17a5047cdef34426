package dev.cairn.store.region;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.replicated.GcSafePoints;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;

/// The highest GC safe points that a store has learned from PD, the Raft log or a snapshot.
/// Thread-safe.
public final class StoreSafePoints {
  private final Engine engine;
  private final AtomicReference<GcSafePoints> current;
  private final ReentrantLock writeLock = new ReentrantLock();
  private GcSafePoints stored;

  /// Starts from the points stored in `engine`.
  public StoreSafePoints(Engine engine) {
    this.engine = engine;
    this.stored = read(engine);
    this.current = new AtomicReference<>(stored);
  }

  /// The points that [#persist] has stored.
  public static GcSafePoints read(Reads reads) {
    byte[] value = reads.get(ColumnFamily.RAFT, LocalKeys.GC_SAFE_POINTS);
    try {
      return value == null ? GcSafePoints.NONE : GcSafePoints.decode(value);
    } catch (IllegalArgumentException e) {
      throw LocalStateStorage.corruptValue(LocalKeys.GC_SAFE_POINTS, e);
    }
  }

  /// The current points.
  public GcSafePoints get() {
    return current.get();
  }

  /// Advances the points in memory and returns them. Does not block.
  public GcSafePoints advance(GcSafePoints points) {
    return current.accumulateAndGet(points, GcSafePoints::merge);
  }

  /// Advances and stores the points. Call before writing data that was garbage-collected up to
  /// them: flushes are atomic, so the points then survive every crash that the data survives.
  public void persist(GcSafePoints points) {
    advance(points);
    writeLock.lock();
    try {
      var merged = stored.merge(points);
      if (!merged.equals(stored)) {
        try (var batch = engine.batch()) {
          batch.put(ColumnFamily.RAFT, LocalKeys.GC_SAFE_POINTS, merged.encode());
          engine.write(batch);
        }
        stored = merged;
      }
    } finally {
      writeLock.unlock();
    }
  }
}

package dev.cairn.store.region;

import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Engine;

/// Checks that the engine can read and write. Close it before the engine. Thread-safe.
public final class EngineProbe implements AutoCloseable {
  private final Engine engine;
  private boolean closed;

  /// Creates a probe of `engine`.
  public EngineProbe(Engine engine) {
    this.engine = engine;
  }

  /// Reads from every column family and writes a dummy key. May block, and propagates engine
  /// errors. Does nothing once closed.
  public synchronized void run() {
    if (closed) {
      return;
    }
    for (var family : ColumnFamily.values()) {
      try {
        engine.get(family, LocalKeys.PROBE);
      } catch (CorruptDataException _) {
        // The engine works; corrupt files have a check of their own.
      }
    }
    try (var batch = engine.batch()) {
      batch.put(ColumnFamily.RAFT, LocalKeys.PROBE, LocalKeys.PROBE);
      engine.write(batch);
    }
  }

  /// Waits for a running probe and disables later ones.
  @Override
  public synchronized void close() {
    closed = true;
  }
}

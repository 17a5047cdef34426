package dev.cairn.server;

import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.server.config.EngineConfigs;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.memory.MemoryPlan;

/// Passes online changes to RocksDB, including the stall triggers that must stay above the flow
/// control limits. Close it before the engine. Thread-safe.
final class EngineOptionsUpdater implements AutoCloseable {
  private final RocksEngine engine;
  private final MemoryPlan memory;
  private boolean closed;

  EngineOptionsUpdater(RocksEngine engine, MemoryPlan memory) {
    this.engine = engine;
    this.memory = memory;
  }

  synchronized void update(StoreServerConfig config) {
    if (!closed) {
      engine.reconfigure(EngineConfigs.engine(config, memory));
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
  }
}

package dev.cairn.server;

import dev.cairn.base.error.CairnException;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.StallTriggers;
import dev.cairn.server.config.ComponentConfigs;
import dev.cairn.server.config.StoreServerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps RocksDB's stall triggers above the flow control limits when those are changed online.
/// Close it before the engine. Thread-safe.
final class StallTriggerUpdater implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StallTriggerUpdater.class);

  private final RocksEngine engine;
  private StallTriggers current;
  private boolean closed;

  /// @param config the configuration with which `engine` was opened
  StallTriggerUpdater(RocksEngine engine, StoreServerConfig config) {
    this.engine = engine;
    this.current = ComponentConfigs.stallTriggers(config);
  }

  synchronized void update(StoreServerConfig config) {
    var wanted = ComponentConfigs.stallTriggers(config);
    if (closed || wanted.equals(current)) {
      return;
    }
    current = wanted;
    try {
      engine.setStallTriggers(wanted);
    } catch (CairnException failed) {
      log.atWarn()
          .addKeyValue("cause", failed.getMessage())
          .log("RocksDB may stall writes before the new flow control limits; restart the store");
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
  }
}

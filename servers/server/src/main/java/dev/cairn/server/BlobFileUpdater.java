package dev.cairn.server;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.engine.rocks.RocksEngine;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies `rocksdb.min-blob-size`, and drives the garbage collection of blob files. Close it
/// before the engine.
final class BlobFileUpdater implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(BlobFileUpdater.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final RocksEngine engine;
  private final Supplier<FormatLevel> level;
  private final long valueBytesMin;
  private final Loop loop;
  private boolean isFailing;

  /// Takes ownership of `loop`, which it blocks.
  BlobFileUpdater(RocksEngine engine, long valueBytesMin, Supplier<FormatLevel> level, Loop loop) {
    this.engine = engine;
    this.level = level;
    this.valueBytesMin = valueBytesMin;
    this.loop = loop;
    Periodic.run(loop, INTERVAL, this::update);
  }

  private void update() {
    try {
      engine.updateBlobFiles(level.get().includes(FormatLevel.LEVEL_3) ? valueBytesMin : 0);
      isFailing = false;
    } catch (CairnException failure) {
      // If the engine is broken, the next write reports it.
      if (!isFailing) {
        log.atWarn()
            .addKeyValue("cause", failure.getMessage())
            .log("cannot update the blob files; retrying");
      }
      isFailing = true;
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}

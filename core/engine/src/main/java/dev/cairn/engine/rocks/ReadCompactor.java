package dev.cairn.engine.rocks;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.ColumnFamily;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Merges the memtable and level 0 into the next level once writes have stopped and scans continue.
///
/// Each of those spans all keys, so a cursor merges them at every step and passes their overwritten
/// values. RocksDB would compact them only after further writes. While writes go on, the gain would
/// not last, and nothing is done.
///
/// Thread: its own loop, which it blocks.
public final class ReadCompactor {
  private static final Logger log = LoggerFactory.getLogger(ReadCompactor.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /// Writes count as stopped with fewer than one for this many steps.
  private static final long STEPS_PER_WRITE_MIN = 1_000;

  /// A pause in the writes that is shorter than this is not used.
  static final int QUIET_CHECKS_MIN = 5;

  static final long STEPS_MIN = 1_000_000;

  /// Less than this is not worth rewriting the next level.
  static final long UNMERGED_BYTES_MIN = 8 << 20;

  /// The size of that level with the largest default memtables.
  private static final long BASE_LEVEL_BYTES_MAX = 2L << 30;

  private final RocksEngine engine;
  private final ColumnFamily family;
  private long lastSteps;
  private long lastSequence;
  private long quietSteps;
  private int quietChecks;
  private boolean isCompacting;

  ReadCompactor(RocksEngine engine, ColumnFamily family) {
    this.engine = engine;
    this.family = family;
  }

  /// Watches `engine` until `loop` is closed, which must happen before the engine is.
  public static void start(RocksEngine engine, Loop loop) {
    for (var family : List.of(ColumnFamily.DEFAULT, ColumnFamily.WRITE)) {
      Periodic.runLater(loop, CHECK_INTERVAL, new ReadCompactor(engine, family)::check);
    }
  }

  void check() {
    countQuietSteps();
    try {
      if (isCompacting && (quietChecks == 0 || level0Bytes() == 0)) {
        engine.compactLevel0Eagerly(family, false);
        isCompacting = false;
      } else if (!isCompacting && quietChecks >= QUIET_CHECKS_MIN && quietSteps >= STEPS_MIN) {
        quietSteps = 0;
        compactIfUnmerged();
      }
    } catch (CairnException | RocksDBException | IOException failure) {
      // If the engine is broken, the next write reports it.
      log.atWarn()
          .addKeyValue("cf", family.familyName())
          .setCause(failure)
          .log("could not compact level 0 for scans; they stay slower until a later attempt");
    }
  }

  private void countQuietSteps() {
    long steps = engine.slowScans().steps(family).sum() - lastSteps;
    long writes = engine.db().getLatestSequenceNumber() - lastSequence;
    lastSteps += steps;
    lastSequence += writes;
    boolean isQuiet = writes * STEPS_PER_WRITE_MIN < steps;
    quietSteps = isQuiet ? quietSteps + steps : 0;
    quietChecks = isQuiet ? Math.min(quietChecks + 1, QUIET_CHECKS_MIN) : 0;
  }

  /// A store whose disk is almost full refuses writes, and must not use up the rest.
  private void compactIfUnmerged() throws RocksDBException, IOException {
    long unmerged = property("rocksdb.cur-size-all-mem-tables") + level0Bytes();
    long below = Math.min(property("rocksdb.live-sst-files-size"), BASE_LEVEL_BYTES_MAX);
    if (unmerged >= UNMERGED_BYTES_MIN && engine.usableDiskBytes() > 2 * (unmerged + below)) {
      engine.flush();
      isCompacting = true;
      engine.compactLevel0Eagerly(family, true);
    }
  }

  private long property(String name) throws RocksDBException {
    return engine.db().getLongProperty(engine.handle(family), name);
  }

  private long level0Bytes() throws RocksDBException {
    var levels = engine.db().getMapProperty(engine.handle(family), "rocksdb.cfstats");
    return (long) Double.parseDouble(levels.getOrDefault("compaction.L0.SizeBytes", "0"));
  }
}

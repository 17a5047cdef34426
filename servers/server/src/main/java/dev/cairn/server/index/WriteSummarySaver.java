package dev.cairn.server.index;

import dev.cairn.base.env.Loop;
import dev.cairn.base.env.Periodic;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.rocks.TableFiles;
import dev.cairn.mvcc.gc.GarbageIndex;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.store.region.LocalKeys;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores a new [WriteSummary] in the engine whenever that saves the next start enough work.
///
/// Thread: the loop of [#start], which it may block.
final class WriteSummarySaver {
  private static final Logger log = LoggerFactory.getLogger(WriteSummarySaver.class);

  static final Duration INTERVAL = Duration.ofSeconds(15);

  /// Each flush takes a few file numbers, so the flush of a summary does not cause the next one.
  private static final int NEW_FILES_MIN = 16;

  private static final long SCANNED_RECORDS_MIN = 1_000_000;

  /// A store with fewer records than this part of the cache holds reads them within seconds.
  private static final int CAPACITY_DIVISOR = 4;

  private final Engine engine;
  private final TableFiles files;
  private final LatestWriteCache cache;
  private final GarbageIndex garbage;
  private long savedFileNumber = -NEW_FILES_MIN;
  private long savedScanned;
  private volatile boolean needsFlush;

  WriteSummarySaver(Engine engine, TableFiles files, LatestWriteCache cache, GarbageIndex garbage) {
    this.engine = engine;
    this.files = files;
    this.cache = cache;
    this.garbage = garbage;
    engine.onFlushed(() -> needsFlush = false);
  }

  /// The stored summary; null if there is none or the store is too small to need one.
  @Nullable WriteSummary load() {
    try {
      byte[] stored = engine.get(ColumnFamily.RAFT, LocalKeys.WRITE_SUMMARY.bytes());
      return stored != null && isLarge() ? WriteSummary.decode(stored) : null;
    } catch (CairnException unreadable) {
      log.atWarn()
          .setCause(unreadable)
          .log("cannot use the summary of the write records; reading them all instead");
      return null;
    }
  }

  void start(Loop loop, LongSupplier scannedByGc) {
    Periodic.runLater(loop, INTERVAL, () -> saveIfDue(scannedByGc.getAsLong()));
  }

  private void saveIfDue(long scanned) {
    if (cache.highestTs().isEmpty() || !isLarge()) {
      return;
    }
    // The number comes first, so that the indexes cover at least the files up to it.
    long fileNumber = files.newestNumber();
    if (fileNumber - savedFileNumber < NEW_FILES_MIN
        && scanned - savedScanned < SCANNED_RECORDS_MIN) {
      flushLast();
      return;
    }
    byte[] encoded =
        new WriteSummary(fileNumber, cache.highestTs().orElseThrow(), garbage.save()).encode();
    try (var batch = engine.batch()) {
      batch.put(ColumnFamily.RAFT, LocalKeys.WRITE_SUMMARY.bytes(), encoded);
      engine.write(batch);
    }
    savedFileNumber = fileNumber;
    savedScanned = scanned;
    needsFlush = true;
  }

  /// A busy store flushes by itself.
  private void flushLast() {
    if (needsFlush) {
      needsFlush = false;
      engine.flush();
    }
  }

  private boolean isLarge() {
    return records() > cache.capacity() / CAPACITY_DIVISOR;
  }

  long records() {
    return engine.basicStatistics().getOrDefault("estimated_keys.write", 0L);
  }
}

package dev.cairn.server.index;

import dev.cairn.base.env.Loop;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.SstReader;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.TableFiles;
import dev.cairn.mvcc.gc.GarbageIndex;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.LatestWriteCacheLoader;
import dev.cairn.store.region.DataKeys;
import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Feeds the latest-write cache and the garbage index with every write record of an engine.
///
/// A large store saves a [WriteSummary] from time to time, so that its next start reads only the
/// files that are newer than that. If all keys fit into the cache, it then reads those too.
///
/// Create it before anything else writes to the engine. Then it runs on the loop of [#start].
public final class WriteIndexes implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WriteIndexes.class);

  private static final int BATCH_RECORDS = 4_096;
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// Compactions free no space while new files are read, so this limits that to about ten minutes.
  private static final long NEW_FILE_BATCHES_MAX = Duration.ofMinutes(10).dividedBy(PAUSE);

  /// A bound further ahead, as from one rollback with a wrong ts, would make the cache useless.
  private static final long AHEAD_MAX = Timestamps.ofMillis(Duration.ofHours(1).toMillis());

  private final RocksEngine engine;
  private final TableFiles files;
  private final LatestWriteCache cache;
  private final GarbageIndex garbage;
  private final PutListener cacheListener;
  private final Supplier<PutListener> garbageListeners;
  private final WriteSummarySaver saver;
  private final @Nullable WriteSummary summary;
  private @Nullable SstReader newFiles;
  private long newFileBatches;

  /// @param now an approximate current timestamp
  public WriteIndexes(RocksEngine engine, LatestWriteCache cache, GarbageIndex garbage, long now) {
    this.engine = engine;
    this.files = engine.tableFiles(ColumnFamily.WRITE);
    this.cache = cache;
    this.garbage = garbage;
    this.cacheListener = key -> cache.onWrite(DataKeys.decode(key));
    this.garbageListeners = garbage.listeners(DataKeys::decode);
    this.saver = new WriteSummarySaver(engine, files, cache, garbage);
    var saved = saver.load();
    this.summary =
        saved == null || Timestamps.isAfter(saved.highestTs(), now + AHEAD_MAX) ? null : saved;
    if (summary != null) {
      garbage.restore(summary.spans());
      // Replayed splits may have written records, which no listener has seen.
      engine.flush();
    }
    engine.onPut(ColumnFamily.WRITE, () -> cacheListener);
    engine.onPut(ColumnFamily.WRITE, garbageListeners);
  }

  /// Starts to read the records from before the start, and then to save summaries.
  ///
  /// @param speed see [ScanSpeed]
  /// @param scannedByGc the number of records that GC has read so far
  public void start(Loop loop, IntSupplier speed, LongSupplier scannedByGc) {
    var saved = summary;
    if (saved == null) {
      readAll(loop, speed);
    } else {
      loop.execute(() -> readNewFiles(saved, loop, speed));
    }
    saver.start(loop, scannedByGc);
  }

  private void readAll(Loop loop, IntSupplier speed) {
    new LatestWriteCacheLoader(engine, cacheListener, cache, loop).start(speed);
  }

  private void readNewFiles(WriteSummary saved, Loop loop, IntSupplier speed) {
    if (++newFileBatches > NEW_FILE_BATCHES_MAX) {
      log.atInfo().log("too many data files are new; reading all write records instead");
      ignoreSummary(loop, speed);
      return;
    }
    try {
      if (newFiles == null) {
        newFiles = files.readNewerThan(saved.fileNumber());
      }
      if (newFiles == null || read(newFiles, BATCH_RECORDS * speed.getAsInt())) {
        loop.schedule(PAUSE, () -> readNewFiles(saved, loop, speed));
        return;
      }
      cache.markLoadedAbove(saved.highestTs());
      if (saver.records() <= cache.capacity()) {
        readAll(loop, () -> 1);
      }
      close();
    } catch (CairnException unreadable) {
      log.atWarn()
          .setCause(unreadable)
          .log("cannot index a new data file; reading all write records instead");
      ignoreSummary(loop, speed);
    }
  }

  private void ignoreSummary(Loop loop, IntSupplier speed) {
    close();
    garbage.markAllDue();
    readAll(loop, speed);
  }

  /// Returns whether there may be more records.
  private boolean read(SstReader reader, int recordsMax) {
    var garbageListener = garbageListeners.get();
    int count = 0;
    for (; count < recordsMax && reader.next(); count++) {
      byte[] key = reader.key();
      cacheListener.comes(key);
      garbageListener.comes(key);
    }
    garbageListener.over();
    return count == recordsMax;
  }

  /// Releases the files that are being read. Close the loop first.
  @Override
  public void close() {
    if (newFiles != null) {
      newFiles.close();
      newFiles = null;
    }
  }
}

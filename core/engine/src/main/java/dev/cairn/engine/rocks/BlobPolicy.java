package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Decides whether RocksDB writes blob files, and when it collects their garbage.
///
/// While RocksDB's collection is on, every compaction copies the live values of the oldest files,
/// however little garbage there is. So it is on only while there is much.
///
/// Thread-safe.
final class BlobPolicy {
  private static final long FILE_BYTES = 64 << 20;
  private static final double GARBAGE_SHARE_MAX = 1.0 / 3;
  private static final double RECLAIMED_GARBAGE_SHARE_MAX = 0.05;

  /// Limits the time and the temporary space of one collection.
  private static final long COPIED_BYTES_MAX = 256 << 20;

  private static final int COLLECTED_FILES_DIVISOR = 4;

  /// Keeps rounding from putting the threshold above the files' share of garbage.
  private static final double THRESHOLD_FACTOR = 0.99;

  private static final int DELETIONS_MAX = 1024;

  /// RocksDB's settings for garbage collection.
  ///
  /// @param ageCutoff the share of the files, oldest first, whose values compactions copy
  /// @param forceThreshold the share of garbage in those files that starts a compaction
  record Gc(double ageCutoff, double forceThreshold) {
    static final Gc OFF = new Gc(0, 1);

    static Gc plan(List<BlobFile> files, double garbageShareMax) {
      if (garbageShare(files) <= garbageShareMax) {
        return OFF;
      }
      int count = 0;
      long copied = 0;
      while (count * COLLECTED_FILES_DIVISOR < files.size() && copied < COPIED_BYTES_MAX) {
        copied += files.get(count++).liveBytes();
      }
      // RocksDB rounds the number of files down.
      return new Gc(
          Math.min(1, (count + 0.5) / files.size()),
          garbageShare(files.subList(0, count)) * THRESHOLD_FACTOR);
    }

    private static double garbageShare(List<BlobFile> files) {
      return (double) files.stream().mapToLong(BlobFile::garbageBytes).sum()
          / Math.max(1, files.stream().mapToLong(BlobFile::bytes).sum());
    }
  }

  private final RocksDB db;
  private final ColumnFamilyHandle family;
  private final BlobCatalog catalog;
  private final SlowScans compactions;
  private final RocksErrorMapper errors;
  private final Queue<KeyRange> deleted = new ArrayBlockingQueue<>(DELETIONS_MAX);

  // Guarded by this.
  private long valueBytesMin;
  private Gc gc = Gc.OFF;
  private boolean isPaused;
  private boolean isReclaiming;

  BlobPolicy(
      RocksDB db,
      ColumnFamilyHandle family,
      BlobCatalog catalog,
      SlowScans compactions,
      RocksErrorMapper errors) {
    this.db = db;
    this.family = family;
    this.catalog = catalog;
    this.compactions = compactions;
    this.errors = errors;
  }

  /// Notes written range deletions. Never blocks. Ranges that do not fit are left to later
  /// compactions.
  void onDeleted(List<RangeDeletionBudget.Deletion> deletions) {
    for (var deletion : deletions) {
      if (deletion.family() == ColumnFamily.DEFAULT && !deleted.offer(deletion.range())) {
        return;
      }
    }
  }

  /// Makes the next updates collect nearly all garbage.
  synchronized void reclaim() {
    isReclaiming = true;
  }

  /// Pauses or resumes the collection, which must not read a corrupt file.
  synchronized void setPaused(boolean paused) {
    isPaused = paused;
    if (paused) {
      apply(valueBytesMin, Gc.OFF);
    }
  }

  /// See [RocksEngine#updateBlobFiles].
  synchronized void update(long wantedValueBytesMin) {
    // Also after a failure, or RocksDB might never stop copying.
    var wanted = Gc.OFF;
    try {
      requestCompactions();
      var files = catalog.entries().stream().map(BlobCatalog.Entry::file).toList();
      wanted = Gc.plan(files, isReclaiming ? RECLAIMED_GARBAGE_SHARE_MAX : GARBAGE_SHARE_MAX);
      isReclaiming &= !wanted.equals(Gc.OFF);
    } finally {
      apply(wantedValueBytesMin, isPaused ? Gc.OFF : wanted);
    }
  }

  private void requestCompactions() {
    for (int left = deleted.size(); left > 0 && compactions.hasRoom(); left--) {
      var range = deleted.remove();
      long bytes = catalog.bytesIn(range);
      if (bytes > 0) {
        // The references take too little space for RocksDB to compact them soon.
        compactions.request(new SlowScans.Range(ColumnFamily.DEFAULT, range, bytes));
      }
    }
  }

  private void apply(long wantedValueBytesMin, Gc wanted) {
    if (wantedValueBytesMin == valueBytesMin && wanted.equals(gc)) {
      return;
    }
    // They take effect even if RocksDB then fails to write its options file.
    valueBytesMin = wantedValueBytesMin;
    gc = wanted;
    var options =
        MutableColumnFamilyOptions.builder()
            .setEnableBlobFiles(valueBytesMin > 0)
            .setMinBlobSize(valueBytesMin)
            .setBlobFileSize(FILE_BYTES)
            .setEnableBlobGarbageCollection(!gc.equals(Gc.OFF))
            .setBlobGarbageCollectionAgeCutoff(gc.ageCutoff())
            .setBlobGarbageCollectionForceThreshold(gc.forceThreshold());
    try {
      db.setOptions(family, options.build());
    } catch (RocksDBException e) {
      throw errors.of("change the settings of blob files", e);
    }
  }
}

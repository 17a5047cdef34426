package dev.cairn.engine.rocks;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.MemoryDisk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import dev.cairn.engine.CorruptDataException;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.PutListeners;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.SstReader;
import dev.cairn.engine.SstWriter;
import dev.cairn.engine.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

/// An [Engine] on RocksDB. Without a write-ahead log, all column families are flushed atomically,
/// so they are consistent after a crash.
public final class RocksEngine implements Engine {
  static {
    RocksDB.loadLibrary();
  }

  /// One flush suffices if nothing writes to the range any more.
  private static final int INGEST_ATTEMPTS = 10;

  private final Path directory;
  private final RocksFiles fileAccess;
  private final RocksDB db;
  private final ColumnFamilyHandles families;
  private final NativeOptions settings;
  private final RocksErrorMapper errors;
  private final RocksEventListener flushListener;
  private final BlockCache cache;

  private final WriteOptions writeOptions;
  private final ReadOptions durableOptions;
  private final AtomicInteger openCursors = new AtomicInteger();
  private final PutListeners puts = new PutListeners();
  private final RangeDeletionBudget rangeDeletions = new RangeDeletionBudget();
  private final SlowScans slowScans = new SlowScans();
  private final BlobCatalog blobs;
  private final BlobPolicy blobPolicy;
  private final RocksStatistics properties;
  private final RocksReader reader;
  private final RocksReader cachedReader;
  private volatile RocksOptions options;
  private volatile boolean closed;

  private RocksEngine(OpenedDatabase opened, RocksOptions options, BlockCache cache) {
    this.directory = opened.directory;
    this.options = options;
    this.fileAccess = opened.fileAccess;
    this.db = opened.db;
    this.families = opened.families;
    this.settings = opened.settings;
    this.errors = opened.errors;
    this.flushListener = opened.flushListener;
    flushListener.add(slowScans::onFlushed);
    var values = families.of(ColumnFamily.DEFAULT);
    this.blobs = new BlobCatalog(fileAccess.disk(), directory, db, values, errors);
    this.blobPolicy = new BlobPolicy(db, values, blobs, slowScans, errors);
    this.properties = new RocksStatistics(db, families, cache, errors);
    this.cache = cache;
    this.writeOptions =
        new WriteOptions().setDisableWAL(!options.hasWal()).setSync(options.hasWal());
    this.durableOptions = new ReadOptions();
    if (!options.hasWal()) {
      durableOptions.setReadTier(ReadTier.PERSISTED_TIER);
    }
    this.reader =
        new RocksReader(db, families, errors, openCursors, slowScans, null, ReadTier.READ_ALL_TIER);
    this.cachedReader =
        new RocksReader(
            db, families, errors, openCursors, slowScans, null, ReadTier.BLOCK_CACHE_TIER);
  }

  /// Opens the engine in `directory` and creates it if there is none; the parent directory must
  /// exist. Throws [dev.cairn.base.error.CairnException]: DATA_DIR_IN_USE if it is already open,
  /// FILE_CORRUPT, DISK_FULL or DISK_FAILED.
  public static RocksEngine open(Path directory, RocksOptions options) {
    return open(SystemEnv.create().disk(), directory, options);
  }

  /// The same, but if `disk` encrypts `directory`, the engine encrypts its files and those that it
  /// ingests.
  public static RocksEngine open(Disk disk, Path directory, RocksOptions options) {
    return open(
        RocksFiles.of(disk, directory),
        directory,
        options,
        new RocksErrorMapper(directory),
        _ -> {});
  }

  /// For [RepairableEngine]: compactions are paused, and corrupt files are tracked.
  ///
  /// @param relaxChecks whether to open even if an SST file cannot be opened
  static RocksEngine openForRepair(
      Disk disk, Path directory, RocksOptions options, boolean relaxChecks) {
    return open(
        RocksFiles.of(disk, directory),
        directory,
        options,
        new RocksErrorMapper(directory, true),
        settings -> {
          settings.prepareForRepair(relaxChecks);
          if (!IndexPartitioning.isNeeded(disk, directory, options)) {
            settings.keepIndexWhole(ColumnFamily.DEFAULT);
          }
          if (disk instanceof MemoryDisk) {
            settings.keepFilesInMemory();
          }
        });
  }

  private static RocksEngine open(
      RocksFiles fileAccess,
      Path directory,
      RocksOptions options,
      RocksErrorMapper errors,
      Consumer<NativeOptions> adjust) {
    var cache = new BlockCache(options.blockCacheBytes());
    var flushListener = new RocksEventListener();
    var settings = new NativeOptions(options, cache, flushListener);
    fileAccess.configure(settings.database());
    adjust.accept(settings);
    var handles = new ArrayList<ColumnFamilyHandle>();
    try {
      RocksDB db =
          RocksDB.open(settings.database(), directory.toString(), settings.families(), handles);
      return new RocksEngine(
          new OpenedDatabase(
              fileAccess,
              directory,
              db,
              new ColumnFamilyHandles(handles),
              settings,
              errors,
              flushListener),
          options,
          cache);
    } catch (RocksDBException e) {
      settings.close();
      flushListener.close();
      cache.close();
      throw errors.of("open the engine", e);
    }
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    checkOpen();
    return reader.get(family, key);
  }

  @Override
  public Cursor cursor(ColumnFamily family, KeyRange range) {
    checkOpen();
    return reader.cursor(family, range);
  }

  @Override
  public Reads cached() {
    checkOpen();
    return cachedReader;
  }

  @Override
  public Snapshot snapshot() {
    checkOpen();
    org.rocksdb.Snapshot now = db.getSnapshot();
    openCursors.incrementAndGet();
    return new RocksSnapshot(
        new RocksReader(db, families, errors, openCursors, slowScans, now, ReadTier.READ_ALL_TIER),
        () -> {
          db.releaseSnapshot(now);
          openCursors.decrementAndGet();
        });
  }

  @Override
  public WriteBatch batch() {
    checkOpen();
    return new RocksBatch(families, errors, puts);
  }

  @Override
  public void write(WriteBatch batch) {
    checkWritable();
    Invariant.check(
        batch instanceof RocksBatch rocksBatch && rocksBatch.belongsTo(families),
        "the batch belongs to another engine");
    if (batch.count() == 0) {
      return;
    }
    var changes = (RocksBatch) batch;
    try {
      db.write(writeOptions, changes.toRocks());
      blobPolicy.onDeleted(changes.rangeDeletions());
      if (!changes.rangeDeletions().isEmpty() && rangeDeletions.spend(changes.rangeDeletions())) {
        try (var start = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
          db.flush(start, families.all());
        }
      }
    } catch (RocksDBException e) {
      throw errors.ofWrite("write a batch", e);
    }
  }

  @Override
  public byte @Nullable [] getDurable(ColumnFamily family, byte[] key) {
    checkOpen();
    try {
      return db.get(families.of(family), durableOptions, key);
    } catch (RocksDBException e) {
      throw errors.of("read a durable value", e);
    }
  }

  @Override
  public void flush() {
    checkWritable();
    rangeDeletions.reset();
    try (var wait = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      db.flush(wait, families.all());
    } catch (RocksDBException e) {
      throw errors.ofWrite("flush", e);
    }
  }

  @Override
  public void onFlushed(Runnable listener) {
    flushListener.add(listener);
  }

  @Override
  public void onPut(ColumnFamily family, Supplier<PutListener> listeners) {
    puts.add(family, listeners);
  }

  @Override
  public void deleteFilesIn(ColumnFamily family, KeyRange range) {
    checkWritable();
    // RocksDB would not count the values that the files refer to as garbage.
    if (family != ColumnFamily.DEFAULT || blobs.bytesIn(range) == 0) {
      deleteSstFilesIn(family, range);
    }
  }

  void deleteSstFilesIn(ColumnFamily family, KeyRange range) {
    if (RangeBounds.isEmpty(range)) {
      return;
    }
    try {
      db.deleteFilesInRanges(
          families.of(family), List.of(range.start().bytes(), RangeBounds.endOf(range)), false);
    } catch (RocksDBException e) {
      throw errors.ofWrite("delete files", e);
    }
  }

  @Override
  public void reclaim() {
    flush();
    try {
      TombstoneCompaction.run(db, families);
      blobPolicy.reclaim();
    } catch (RocksDBException e) {
      throw errors.ofWrite("compact deleted data", e);
    }
  }

  @Override
  public Compaction compaction(ColumnFamily family, KeyRange range, Compaction.Options how) {
    checkOpen();
    return new RocksCompaction(
        db, families.of(family), range, how, errors, () -> prepareCompaction(family));
  }

  /// A compaction that meets a corrupt file would make all later writes fail.
  private void prepareCompaction(ColumnFamily family) {
    flush();
    if (!families.isCompactable(family)) {
      throw new CairnException(
          ErrorCode.FILE_CORRUPT,
          "compactions of " + family.familyName() + " are paused because of a corrupt file");
    }
  }

  public TableFiles tableFiles(ColumnFamily family) {
    return new TableFiles(this, directory, family, flushListener);
  }

  ColumnFamilyHandle handle(ColumnFamily family) {
    return families.of(family);
  }

  BlobCatalog blobs() {
    return blobs;
  }

  BlobPolicy blobPolicy() {
    return blobPolicy;
  }

  /// Starts and stops the garbage collection of blob files. Call it about once a second. Blocks on
  /// the disk.
  ///
  /// @param valueBytesMin from now on, values of at least this size in the column family `default`
  ///   are written to blob files; 0 for none
  public void updateBlobFiles(long valueBytesMin) {
    checkOpen();
    blobPolicy.update(valueBytesMin);
  }

  SlowScans slowScans() {
    return slowScans;
  }

  @Override
  public long approximateSize(ColumnFamily family, KeyRange range) {
    checkOpen();
    long inline = sizeWithoutBlobs(family, range);
    long inBlobs = family == ColumnFamily.DEFAULT ? blobs.bytesIn(range) : 0;
    // The keys of a deleted range stay in the blob files until those are collected.
    return inline == 0 && inBlobs > 0 && isEmpty(family, range) ? 0 : inline + inBlobs;
  }

  @Override
  public double compressionRatio(ColumnFamily family, KeyRange range, List<byte[]> samples) {
    // The blob bytes of a short range are not known well enough for samples.
    boolean hasBlobs = family == ColumnFamily.DEFAULT && blobs.bytesIn(range) > 0;
    return hasBlobs ? 1 : CompressionSampler.ratio(this, family, range, samples);
  }

  private boolean isEmpty(ColumnFamily family, KeyRange range) {
    try (var cursor = cursor(family, range)) {
      return !cursor.seekToFirst();
    } catch (CorruptDataException _) {
      return false;
    }
  }

  private long sizeWithoutBlobs(ColumnFamily family, KeyRange range) {
    try (var start = new Slice(range.start().bytes());
        var end = new Slice(RangeBounds.endOf(range))) {
      return db.getApproximateSizes(
              families.of(family),
              List.of(new Range(start, end)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    }
  }

  @Override
  public List<byte[]> splitKeys(ColumnFamily family, KeyRange range, int parts) {
    try (Cursor cursor = cursor(family, range)) {
      return SplitKeyFinder.find(cursor, range, parts, part -> approximateSize(family, part));
    }
  }

  @Override
  public SstWriter sstWriter(Path file) {
    checkOpen();
    return new RocksSstWriter(fileAccess, file, errors);
  }

  @Override
  public SstReader sstReader(Path file) {
    return SortedPairs.open(fileAccess, file);
  }

  @Override
  public void ingest(ColumnFamily family, List<Path> files) {
    checkWritable();
    if (files.isEmpty()) {
      return;
    }
    List<String> names = files.stream().map(Path::toString).toList();
    var putListeners = puts.begin();
    try {
      names.forEach(name -> verifyAndReportKeys(name, putListeners.of(family)));
      ingestWithRetries(family, names);
    } finally {
      putListeners.over();
    }
  }

  private void ingestWithRetries(ColumnFamily family, List<String> names) {
    try (var ingestOptions = new IngestExternalFileOptions(true, true, true, false)) {
      ingestOptions.setWriteGlobalSeqno(false);
      for (int attempt = 1; !tryIngest(family, names, ingestOptions, attempt); attempt++) {
        flush();
      }
    } catch (RocksDBException e) {
      throw errors.ofWrite("ingest " + names, e);
    }
  }

  /// Returns false if a memtable overlaps the files, so that the caller flushes first. A flush by
  /// the ingest itself would block all writes and can deadlock with other flushes.
  private boolean tryIngest(
      ColumnFamily family, List<String> files, IngestExternalFileOptions options, int attempt)
      throws RocksDBException {
    try {
      db.ingestExternalFile(families.of(family), files, options);
      return true;
    } catch (RocksDBException e) {
      var status = e.getStatus();
      if (attempt == INGEST_ATTEMPTS
          || status == null
          || status.getCode() != Status.Code.InvalidArgument
          || !String.valueOf(e.getMessage()).contains("requires flush")) {
        throw e;
      }
      return false;
    }
  }

  /// Verifies the file and reports its keys. RocksDB would ingest a corrupt file and fail only on a
  /// later read.
  private void verifyAndReportKeys(String file, @Nullable PutListener listener) {
    try (var verifying = SstVerifier.newOptions(fileAccess);
        var reader = new SstFileReader(verifying)) {
      reader.open(file);
      reader.verifyChecksum();
      if (listener != null) {
        reportKeys(reader, listener);
      }
    } catch (RocksDBException e) {
      throw errors.ofExternalFile(Path.of(file), e);
    }
  }

  private static void reportKeys(SstFileReader reader, PutListener listener)
      throws RocksDBException {
    try (var readOptions = new ReadOptions().setFillCache(false);
        var pairs = reader.newIterator(readOptions)) {
      for (pairs.seekToFirst(); pairs.isValid(); pairs.next()) {
        listener.comes(pairs.key());
      }
      pairs.status();
    }
  }

  @Override
  public SortedMap<String, Long> statistics() {
    var statistics = basicStatistics();
    statistics.putAll(properties.expensive());
    return statistics;
  }

  @Override
  public SortedMap<String, Long> basicStatistics() {
    checkOpen();
    var statistics = properties.basic();
    statistics.put("wasted_scan_comparisons", slowScans.wasted());
    statistics.putAll(flushListener.counts());
    return statistics;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    int open = openCursors.get();
    Invariant.check(
        open == 0,
        () ->
            "the engine in "
                + directory
                + " was closed with "
                + open
                + " open cursors or snapshots");
    closed = true;
    reader.close();
    cachedReader.close();
    durableOptions.close();
    writeOptions.close();
    families.close();
    db.close();
    settings.close();
    flushListener.close();
    cache.close();
  }

  @Override
  public String toString() {
    return "RocksDB in " + directory + (options.hasWal() ? " with a WAL" : "");
  }

  RocksFiles fileAccess() {
    return fileAccess;
  }

  long usableDiskBytes() throws IOException {
    return fileAccess.disk().usableBytes(directory);
  }

  RocksDB db() {
    return db;
  }

  RocksErrorMapper errors() {
    return errors;
  }

  int familyId(ColumnFamily family) {
    return families.of(family).getID();
  }

  /// Whether [#reconfigure] can change the sizes of the block cache and of all memtables. That
  /// needs RocksDB's C API, which is missing on Windows and without native access.
  public static boolean canResizeMemory() {
    return NativeApi.IS_AVAILABLE;
  }

  /// Applies what an open engine can change: the sizes of its own block cache, of memtables, files
  /// and levels, the triggers of compactions and stalls, and the number of background jobs. Blocks
  /// while RocksDB rewrites its options file.
  public synchronized void reconfigure(RocksOptions wanted) {
    checkOpen();
    if (wanted.equals(options)) {
      return;
    }
    try {
      for (var family : ColumnFamily.values()) {
        db.setOptions(families.of(family), NativeOptions.changeable(wanted, family));
      }
      db.setDBOptions(
          MutableDBOptions.builder()
              .setMaxBackgroundJobs(wanted.settings().maxBackgroundJobs())
              .build());
    } catch (RocksDBException e) {
      throw errors.of("change the options", e);
    }
    if (wanted.memtableBytes() != options.memtableBytes()) {
      NativeLimits.setBufferSize(settings.memtables(), wanted.memtableBytes());
    }
    if (wanted.blockCacheBytes() != options.blockCacheBytes()) {
      NativeLimits.setCapacity(cache.cache(), wanted.blockCacheBytes());
    }
    options = wanted;
  }

  /// Makes RocksDB compact level 0 from one file on, or again from the configured number.
  synchronized void compactLevel0Eagerly(ColumnFamily family, boolean isEager)
      throws RocksDBException {
    int files = isEager ? 1 : options.settings().of(family).level0FileNumCompactionTrigger();
    db.setOptions(
        families.of(family),
        MutableColumnFamilyOptions.builder().setLevel0FileNumCompactionTrigger(files).build());
  }

  /// Pauses or resumes the automatic and manual compactions of a column family.
  void pauseCompactions(ColumnFamily family, boolean paused) {
    families.setCompactable(family, !paused);
    try {
      if (paused) {
        db.setOptions(
            families.of(family),
            MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build());
      } else {
        db.enableAutoCompaction(List.of(families.of(family)));
      }
    } catch (RocksDBException e) {
      throw errors.of("change the compaction settings", e);
    }
  }

  private void checkOpen() {
    Invariant.check(!closed, "the engine is closed");
  }

  private void checkWritable() {
    checkOpen();
    errors.checkNoWriteFailure();
  }

  private record OpenedDatabase(
      RocksFiles fileAccess,
      Path directory,
      RocksDB db,
      ColumnFamilyHandles families,
      NativeOptions settings,
      RocksErrorMapper errors,
      RocksEventListener flushListener) {}
}

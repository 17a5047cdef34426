package dev.cairn.engine.rocks;

import dev.cairn.engine.ColumnFamily;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableColumnFamilyOptionsInterface;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksMemEnv;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBufferManager;

/// Builds the native RocksDB options from [RocksOptions] and owns them. Close it after the
/// database.
final class NativeOptions implements AutoCloseable {
  private static final long MEBIBYTE = 1 << 20;
  static final int BLOCK_BYTES = 8 << 10;
  static final int BLOOM_BITS_PER_KEY = 10;

  /// Index keys between restart points are prefix-compressed. The smaller index causes fewer CPU
  /// cache misses on lookup.
  private static final int INDEX_RESTART_INTERVAL = 8;

  /// Version 6 and later also detect a block written at the wrong offset.
  private static final int OWN_FORMAT_VERSION = 6;

  /// A file with this many tombstones in a window of consecutive keys, or this overall ratio, is
  /// marked for compaction. Otherwise deleted data stays until the range is written again.
  private static final int DELETIONS_WINDOW = 32_768;

  private static final int DELETIONS_IN_WINDOW = 10_000;
  private static final double DELETIONS_RATIO = 0.3;

  /// A file of write records is marked only from this part of the target size. The tombstones that
  /// GC leaves after scattered updates would otherwise each rewrite a file of the last level.
  private static final int MARKED_WRITE_FILE_DIVISOR = 64;

  /// When a snapshot is released, RocksDB rewrites each new file that has none below it. Without a
  /// delay, repairs, restores and sequential loads would write their data twice while they run.
  private static final Duration BOTTOMMOST_DELAY = Duration.ofHours(1);

  /// Drops the cached blocks of a deleted file, also if few of its blocks are cached. They would
  /// otherwise take memory until the cache is full.
  private static final int UNCACHE_AGGRESSIVENESS = 10_000;

  /// The bloom filter's share of a memtable: about 16 bits per 200-byte pair.
  private static final double MEMTABLE_FILTER_RATIO = 0.01;

  private static final long BASE_LEVEL_BYTES_MIN = 256 * MEBIBYTE;

  private static final int ARENA_BLOCKS = 8;
  private static final long ARENA_BLOCK_BYTES_MAX = 8 * MEBIBYTE;

  /// Compactions of the column family `raft` start a new file when this prefix changes. That
  /// separates the store's metadata, which cannot be repaired, from each slot of receipts.
  private static final int RAFT_FILE_PREFIX_BYTES = 2;

  private final SstPartitionerFixedPrefixFactory raftFiles =
      new SstPartitionerFixedPrefixFactory(RAFT_FILE_PREFIX_BYTES);

  private final List<BloomFilter> filters = new ArrayList<>();
  private final @Nullable RateLimiter rateLimiter;
  private final WriteBufferManager memtables;
  private final DBOptions database;
  private final Map<ColumnFamily, ColumnFamilyOptions> families = new EnumMap<>(ColumnFamily.class);
  private @Nullable RocksMemEnv memory;

  NativeOptions(RocksOptions options, BlockCache cache, AbstractEventListener listener) {
    // Memtables are charged to the block cache so that both share one limit. The limit is not
    // strict, as a strict cache fails reads when it is full of pinned blocks, which are few.
    memtables = new WriteBufferManager(options.memtableBytes(), cache.cache());
    database = database(options, memtables, listener);
    long rate = options.settings().rateBytesPerSec().bytes();
    rateLimiter = rate == 0 ? null : new RateLimiter(rate);
    if (rateLimiter != null) {
      database.setRateLimiter(rateLimiter);
    }
    for (var name : ColumnFamily.values()) {
      var family = family(options, name, cache);
      if (name == ColumnFamily.RAFT) {
        family.setSstPartitionerFactory(raftFiles);
      }
      families.put(name, family);
    }
  }

  /// Keeps compactions off until the files are known to be intact.
  ///
  /// @param relaxChecks lets RocksDB open although an SST file is truncated or missing
  void prepareForRepair(boolean relaxChecks) {
    database.setParanoidChecks(!relaxChecks);
    families.values().forEach(family -> family.setDisableAutoCompactions(true));
  }

  /// Undoes [#partition] for one column family.
  void keepIndexWhole(ColumnFamily name) {
    var family = Objects.requireNonNull(families.get(name));
    var table = (BlockBasedTableConfig) family.tableFormatConfig();
    family.setTableFormatConfig(
        table.setIndexType(IndexType.kBinarySearch).setPartitionFilters(false));
  }

  /// Keeps the database's files in memory, until this is closed.
  void keepFilesInMemory() {
    memory = new RocksMemEnv(database.getEnv());
    database.setEnv(memory);
  }

  DBOptions database() {
    return database;
  }

  List<ColumnFamilyDescriptor> families() {
    var descriptors = new ArrayList<ColumnFamilyDescriptor>();
    families.forEach((name, family) ->
        descriptors.add(
            new ColumnFamilyDescriptor(
                name.familyName().getBytes(StandardCharsets.US_ASCII), family)));
    return descriptors;
  }

  private static DBOptions database(
      RocksOptions options, WriteBufferManager memtables, AbstractEventListener listener) {
    var settings =
        new DBOptions()
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setParanoidChecks(true)
            .setAtomicFlush(!options.hasWal())
            .setListeners(List.of(listener))
            .setMaxBackgroundJobs(options.settings().maxBackgroundJobs())
            .setMaxSubcompactions(options.settings().maxSubCompactions())
            .setMaxOpenFiles(options.settings().maxOpenFiles())
            .setWriteBufferManager(memtables)
            .setBytesPerSync(MEBIBYTE)
            // A start replays the whole MANIFEST, which by default grows to 1 GiB.
            .setMaxManifestFileSize(64 * MEBIBYTE)
            .setAvoidUnnecessaryBlockingIO(true)
            // The first write failure is permanent: the engine rejects all later writes.
            .setMaxBgErrorResumeCount(0)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setKeepLogFileNum(2)
            .setMaxLogFileSize(4 * MEBIBYTE)
            .setStatsDumpPeriodSec(0)
            .setStatsPersistPeriodSec(0);
    if (options.hasWal()) {
      // A truncated last record was never acknowledged. Any other WAL corruption may affect
      // acknowledged writes and fails the open.
      settings
          .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
          .setMaxTotalWalSize(options.memtableBytes());
    }
    return settings;
  }

  private ColumnFamilyOptions family(RocksOptions options, ColumnFamily name, BlockCache cache) {
    var bloom = new BloomFilter(options.settings().of(name).bloomFilterBitsPerKey(), false);
    filters.add(bloom);
    var table =
        new BlockBasedTableConfig()
            .setBlockCache(cache.cache())
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setFormatVersion(OWN_FORMAT_VERSION)
            .setChecksumType(ChecksumType.kXXH3)
            .setBlockSize(BLOCK_BYTES)
            .setIndexBlockRestartInterval(INDEX_RESTART_INTERVAL)
            .setFilterPolicy(bloom)
            .setOptimizeFiltersForMemory(true);
    if (name == ColumnFamily.DEFAULT || name == ColumnFamily.WRITE) {
      partition(table);
    }
    return family(
        fromProperties(name, options.settings().of(name).targetFileSizeBase().bytes()),
        table,
        options,
        name);
  }

  private static ColumnFamilyOptions family(
      ColumnFamilyOptions base,
      BlockBasedTableConfig table,
      RocksOptions options,
      ColumnFamily name) {
    var tuning = options.settings().of(name);
    setChangeable(base, options, name);
    var bottommost = tuning.bottommost();
    if (bottommost != null) {
      base.setBottommostCompressionType(bottommost.type());
    }
    return base.setTableFormatConfig(table)
        .setCompressionPerLevel(
            tuning.compressionPerLevel().stream()
                .map(Compression::named)
                .map(Compression::type)
                .toList())
        .setBlobCompressionType(BlobFileReader.COMPRESSION)
        .setMaxWriteBufferNumber(3)
        // Most keys that are read are not in a memtable; the filter avoids searching it.
        .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_RATIO)
        .setMemtableWholeKeyFiltering(true)
        .setForceConsistencyChecks(true);
  }

  /// RocksJava has no setters for these options.
  private static ColumnFamilyOptions fromProperties(ColumnFamily name, long fileBytes) {
    long markedBytesMin = name == ColumnFamily.WRITE ? fileBytes / MARKED_WRITE_FILE_DIVISOR : 0;
    var properties = new Properties();
    properties.setProperty(
        "table_properties_collectors",
        "{{id=CompactOnDeletionCollector;window_size=%s;deletion_trigger=%s;deletion_ratio=%s;min_file_size=%s}}"
            .formatted(DELETIONS_WINDOW, DELETIONS_IN_WINDOW, DELETIONS_RATIO, markedBytesMin));
    properties.setProperty(
        "bottommost_file_compaction_delay", Long.toString(BOTTOMMOST_DELAY.toSeconds()));
    properties.setProperty("uncache_aggressiveness", Integer.toString(UNCACHE_AGGRESSIVENESS));
    return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties));
  }

  /// Divides each file's index and filter into blocks. Those of a large store do not fit into the
  /// cache, and a miss would otherwise read hundreds of KiB.
  static BlockBasedTableConfig partition(BlockBasedTableConfig table) {
    return table.setIndexType(IndexType.kTwoLevelIndexSearch).setPartitionFilters(true);
  }

  /// Sets the options that an open database can change too.
  private static void setChangeable(
      MutableColumnFamilyOptionsInterface<?> target, RocksOptions options, ColumnFamily name) {
    var tuning = options.settings().of(name);
    long memtable = options.memtableBytesOf(name);
    target.setWriteBufferSize(memtable);
    // Large enough for huge pages, if malloc uses them, as lookups access the arena randomly.
    target.setArenaBlockSize(Math.min(ARENA_BLOCK_BYTES_MAX, memtable / ARENA_BLOCKS));
    target.setTargetFileSizeBase(tuning.targetFileSizeBase().bytes());
    // Each compaction of level 0 rewrites the next level, which should therefore be about as large.
    long baseBytes = tuning.maxBytesForLevelBase().bytes();
    int trigger = tuning.level0FileNumCompactionTrigger();
    target.setMaxBytesForLevelBase(
        baseBytes == 0 ? Math.max(BASE_LEVEL_BYTES_MIN, memtable * trigger) : baseBytes);
    target.setLevel0FileNumCompactionTrigger(trigger);
    var stalls = options.stalls();
    target.setLevel0SlowdownWritesTrigger(stalls.slowdownFiles());
    target.setLevel0StopWritesTrigger(stalls.stopFiles());
    target.setSoftPendingCompactionBytesLimit(stalls.slowdownBytes());
    target.setHardPendingCompactionBytesLimit(stalls.stopBytes());
  }

  /// The options of one column family that an open database can change.
  static MutableColumnFamilyOptions changeable(RocksOptions options, ColumnFamily name) {
    var builder = MutableColumnFamilyOptions.builder();
    setChangeable(builder, options, name);
    return builder.build();
  }

  WriteBufferManager memtables() {
    return memtables;
  }

  @Override
  public void close() {
    families.values().forEach(ColumnFamilyOptions::close);
    database.close();
    memtables.close();
    filters.forEach(BloomFilter::close);
    if (rateLimiter != null) {
      rateLimiter.close();
    }

    raftFiles.close();
    if (memory != null) {
      memory.close();
    }
  }
}

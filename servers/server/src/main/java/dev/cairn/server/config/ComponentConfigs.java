package dev.cairn.server.config;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.Settings;
import dev.cairn.base.env.Clock;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.encryption.EncryptedPaths;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.engine.rocks.RocksTuning;
import dev.cairn.engine.rocks.StallTriggers;
import dev.cairn.multiraft.MultiRaftConfig;
import dev.cairn.multiraft.group.PacingPolicy;
import dev.cairn.multiraft.transport.grpc.LinkConfig;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.raft.RaftConfig;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.admission.ShedLoad;
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.server.raw.RawRules;
import dev.cairn.server.txn.TxnRules;
import dev.cairn.store.StoreConfig;
import dev.cairn.store.flow.FlowLimits;
import dev.cairn.store.health.DiskMonitorConfig;
import dev.cairn.store.load.LoadSplitLimits;
import dev.cairn.store.peer.PeerConfig;
import dev.cairn.store.peer.SplitLimits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Derives the configuration of each lower module from [StoreServerConfig] and the memory plan.
public final class ComponentConfigs {
  private static final long UNCOMMITTED_BYTES_MAX = 64L << 20;
  private static final long OUTPUT_BYTES_MAX = 8L << 20;

  /// Well below the gRPC message limit of the smallest store.
  private static final long APPEND_BYTES_MAX = 8L << 20;

  /// Memtables are charged to the block cache and may use at most its size divided by this.
  private static final int MEMTABLES_DIVISOR = 2;

  private ComponentConfigs() {}

  /// Rejects settings that would keep a store from starting, by running the lower modules' own
  /// validation. Throws [CairnException] with CONFIG_INVALID.
  static void check(StoreServerConfig config, MemoryPlan memory) {
    try {
      CrossSectionChecks.check(config);
      config.extension().security().encryption().check();
      var store = store(() -> config, memory);
      var _ = store.flow().get();
      var _ = store.load().get();
      var _ = store.semiSync().get();
      var _ = store.peer().split().get();
      var _ = engine(config, memory);
      var _ = raftLog(config, memory);

      var _ = pessimisticLocks(config, memory);
    } catch (IllegalArgumentException | CairnException invalid) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, String.valueOf(invalid.getMessage()), invalid);
    }
  }

  public static Path raftLogDirectory(StoreServerConfig config) {
    String dir = config.raftEngine().dir();
    return dir.isEmpty() ? config.storage().dataDir().resolve("raft") : Path.of(dir);
  }

  /// A feature that writes keys or values to further files must add them here.
  public static EncryptedPaths encryptedPaths(StoreServerConfig config) {
    return new EncryptedPaths(
        config.storage().dataDir(),
        engineDirectory(config),
        raftLogDirectory(config),
        List.of("snap", "ingest", "import", "backup-scratch", "WRITE_FENCES", "WRITE_FENCES.new"));
  }

  public static Path engineDirectory(StoreServerConfig config) {
    return config.storage().dataDir().resolve("db");
  }

  public static SegmentRaftLogConfig raftLog(StoreServerConfig config, MemoryPlan memory) {
    return SegmentRaftLogConfig.defaults()
        .withSegmentBytes(config.raftEngine().targetFileSize().bytes())
        .withCacheBytes(Math.min(config.raftEngine().memoryLimit().bytes(), memory.raftEntries()));
  }

  public static RocksOptions engine(StoreServerConfig config, MemoryPlan memory) {
    long configured = config.storage().blockCache().capacity().bytes();
    long cache = configured == 0 ? memory.blockCache() : Math.min(configured, memory.blockCache());
    return new RocksOptions(
        false,
        cache,
        Math.min(config.rocksdb().writeBufferLimit().bytes(), cache / MEMTABLES_DIVISOR),
        config.rocksdb().maxOpenFiles(),
        config.rocksdb().maxBackgroundJobs(),
        tuning(config));
  }

  /// The sizes that RocksDB uses, by key. They differ from the configured ones where those are 0 or
  /// exceed their share of the memory.
  static Map<String, ByteSize> engineSizes(StoreServerConfig config, MemoryPlan memory) {
    var engine = engine(config, memory);
    var sizes = new TreeMap<String, ByteSize>();
    sizes.put("storage.block-cache.capacity", ByteSize.ofBytes(engine.blockCacheBytes()));
    sizes.put("rocksdb.write-buffer-limit", ByteSize.ofBytes(engine.memtableBytes()));
    for (var family : List.of(ColumnFamily.DEFAULT, ColumnFamily.WRITE, ColumnFamily.LOCK)) {
      sizes.put(
          "rocksdb." + family.familyName() + "cf.write-buffer-size",
          ByteSize.ofBytes(engine.memtableBytesOf(family)));
    }
    return sizes;
  }

  private static RocksTuning tuning(StoreServerConfig config) {
    var rocksdb = config.rocksdb();
    return new RocksTuning(
        rocksdb.maxSubCompactions(),
        rocksdb.rateBytesPerSec().bytes(),
        Map.of(
            ColumnFamily.DEFAULT,
            rocksdb.defaultcf().tuning(),
            ColumnFamily.WRITE,
            rocksdb.writecf().tuning(),
            ColumnFamily.LOCK,
            rocksdb.lockcf().tuning()),
        stallTriggers(config));
  }

  /// RocksDB's write stalls are the last resort: for a follower that its quorum does not need, and
  /// while flow control is off.
  private static StallTriggers stallTriggers(StoreServerConfig config) {
    var flow = config.storage().flowControl();
    return flow.enable()
        ? StallTriggers.above(
            flow.l0FilesThreshold(), flow.hardPendingCompactionBytesLimit().bytes())
        : StallTriggers.DEFAULT;
  }

  /// The Raft store's configuration. Its suppliers follow online changes.
  public static StoreConfig store(Supplier<StoreServerConfig> settings, MemoryPlan memory) {
    var config = settings.get();
    var raftstore = config.raftstore();
    return new StoreConfig(
        config.storage().dataDir(),
        multiRaft(config, Settings.of(settings)),
        peer(settings),
        config.readpool().maxThreadCount(),
        config.readpool().maxTasks(),
        raftstore.pdStoreHeartbeatTickInterval(),
        raftstore.flushInterval(),
        config.server().concurrentSendSnapLimit(),
        memory.backlog(),
        () -> flowLimits(settings.get()),
        () -> settings.get().storage().reserveSpace().bytes(),
        config.raftEngine().purgeThreshold().bytes(),
        () -> loadLimits(settings.get().split()),
        new DiskMonitorConfig(
            raftLogDirectory(config),
            engineDirectory(config),
            () -> settings.get().disk().thresholds()),
        () -> settings.get().replication().semiSync(config.server().labels()),
        raftstore.capacity().bytes());
  }

  /// The configuration of connections to other stores.
  public static LinkConfig links(Supplier<StoreServerConfig> settings) {
    var replication = settings.get().replication();
    return new LinkConfig(
        store -> settings.get().replication().bandwidthTo(store),
        replication.retryInterval(),
        replication.maxRetryInterval(),
        Settings.of(settings));
  }

  public static RawRules rawRules(StoreServerConfig config, MemoryPlan memory, Clock clock) {
    var storage = config.storage();
    return new RawRules(
        storage.rawFormat(),
        Math.toIntExact(storage.maxKeySize().bytes()),
        memory.messageMax(),
        clock);
  }

  public static TxnRules txnRules(StoreServerConfig config, MemoryPlan memory) {
    var storage = config.storage();
    return new TxnRules(
        storage.rawFormat(), Math.toIntExact(storage.maxKeySize().bytes()), memory.messageMax());
  }

  /// The limits of in-memory and pipelined pessimistic locks.
  public static PessimisticLockTable.Limits pessimisticLocks(
      StoreServerConfig config, MemoryPlan memory) {
    var locks = config.pessimisticTxn();
    return new PessimisticLockTable.Limits(
        locks.inMemory() ? locks.inMemoryPeerSizeLimit().bytes() : 0,
        Math.min(locks.inMemoryInstanceSizeLimit().bytes(), memory.locks()),
        locks.pipelined());
  }

  /// The memory quota of requests in flight.
  public static MemoryQuota requestQuota(
      StoreServerConfig config, MemoryPlan memory, Clock clock, ShedLoad shed) {
    long bytes = Math.min(config.server().inFlightMax().bytes(), memory.requests());
    return new MemoryQuota("requests in flight on this store", bytes, clock, shed);
  }

  private static FlowLimits flowLimits(StoreServerConfig config) {
    var flow = config.storage().flowControl();
    var rocksdb = config.rocksdb();
    int trigger =
        Stream.of(rocksdb.defaultcf(), rocksdb.writecf(), rocksdb.lockcf())
            .mapToInt(FamilySettings::level0FileNumCompactionTrigger)
            .max()
            .orElseThrow();
    // Up to the trigger no compaction runs, and as many files again arrive while a healthy one
    // does.
    int paced = Math.clamp(2L * trigger, flow.l0FilesThreshold() / 2, Integer.MAX_VALUE);
    return flow.enable()
        ? new FlowLimits(
            paced,
            flow.l0FilesThreshold(),
            flow.softPendingCompactionBytesLimit().bytes(),
            flow.hardPendingCompactionBytesLimit().bytes())
        : FlowLimits.OFF;
  }

  private static MultiRaftConfig multiRaft(StoreServerConfig config, Settings settings) {
    var raftstore = config.raftstore();
    var raft =
        new RaftConfig(
            raftstore.raftElectionTimeoutTicks(),
            raftstore.raftHeartbeatTicks(),
            Math.min(raftstore.raftMaxSizePerMsg().bytes(), APPEND_BYTES_MAX),
            raftstore.raftMaxInflightMsgs(),
            UNCOMMITTED_BYTES_MAX,
            OUTPUT_BYTES_MAX,
            true,
            true,
            false);
    return new MultiRaftConfig(
        raftstore.storePoolSize(),
        raftstore.applyPoolSize(),
        raftstore.raftBaseTickInterval(),
        raft,
        raftstore.hibernateRegions() ? 2 * raftstore.raftElectionTimeoutTicks() : 0,
        raftstore.notifyCapacity(),
        new PacingPolicy.Adaptive(config.extension().raftstore().proposalPauseMax()),
        settings);
  }

  private static SplitLimits splitLimits(StoreServerConfig config) {
    var raftstore = config.raftstore();
    var coprocessor = config.coprocessor();
    long splitBytes = coprocessor.regionSplitSize().bytes();
    long maxBytes = coprocessor.regionMaxSize().bytes();
    long splitKeys = coprocessor.regionSplitKeys();
    long maxKeys = coprocessor.regionMaxKeys();
    return new SplitLimits(
        raftstore.splitRegionCheckTickInterval(),
        raftstore.regionSizeRefreshInterval(),
        splitBytes,
        maxBytes == 0 ? oneAndAHalf(splitBytes) : maxBytes,
        splitKeys,
        maxKeys == 0 ? oneAndAHalf(splitKeys) : maxKeys,
        coprocessor.batchSplitLimit(),
        config.regionSplitCheckDiffBytes());
  }

  private static long oneAndAHalf(long value) {
    return value > Long.MAX_VALUE / 2 ? Long.MAX_VALUE : value + value / 2;
  }

  private static LoadSplitLimits loadLimits(StoreServerConfig.Split split) {
    return new LoadSplitLimits(
        split.qpsThreshold(),
        split.byteThreshold().bytes(),
        split.detectTimes(),
        split.sampleNum(),
        split.sampleThreshold(),
        split.splitBalanceScore(),
        split.splitContainedScore());
  }

  private static PeerConfig peer(Supplier<StoreServerConfig> settings) {
    var config = settings.get();
    var raftstore = config.raftstore();
    var coprocessor = config.coprocessor();
    return new PeerConfig(
        raftstore.raftBaseTickInterval(),
        raftstore.raftStoreMaxLeaderLease(),
        raftstore.readTimeout(),
        raftstore.pdHeartbeatTickInterval(),
        raftstore.maxLeaderMissingDuration(),
        raftstore.maxPeerDownDuration(),
        raftstore.raftLogGcTickInterval(),
        raftstore.raftLogGcThreshold(),
        raftstore.raftLogGcSizeLimit().bytes(),
        raftstore.raftEntryMaxSize().bytes(),
        raftstore.rightDeriveWhenSplit(),
        () -> splitLimits(settings.get()),
        coprocessor.enableRegionBucket() ? coprocessor.regionBucketSize().bytes() : 0,
        config.storage().rawFormat() == RawFormat.V2);
  }
}

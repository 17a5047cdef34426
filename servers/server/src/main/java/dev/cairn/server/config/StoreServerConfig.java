package dev.cairn.server.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.IF_RESIZABLE;
import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.LogFileConfig;
import dev.cairn.base.config.LogLevels;
import dev.cairn.base.config.Online;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A store's configuration. Component names in kebab-case are the keys of its TOML file, for
/// example `[server] addr` and `[storage.block-cache] capacity`.
///
/// These records are released, so their components are fixed. Validation is in `ConfigChecks`, and
/// [ComponentConfigs] builds the configurations of the lower modules.
///
/// @param memoryUsageLimit Total memory that the process may use. 0 means 75% of the machine's
///   memory.
/// @param slowLogThreshold Requests that take at least this long are logged with the time of each
///   stage. 0 disables the slow log.
/// @param extension Further keys; declare new ones there. Not a public API.
public record StoreServerConfig(
    @Default("0B") @Online(NEVER) ByteSize memoryUsageLimit,
    @Default("1s") @Online(AT_ONCE) Duration slowLogThreshold,
    Server server,
    Storage storage,
    Pd pd,
    Raftstore raftstore,
    Coprocessor coprocessor,
    Split split,
    RaftEngine raftEngine,
    Rocksdb rocksdb,
    Readpool readpool,
    PessimisticTxn pessimisticTxn,
    Log log,
    Security security,
    Tracing tracing,
    DiskSettings disk,
    ReplicationSettings replication,
    LogBackupSettings logBackup,
    StoreConfigExtension extension) {

  /// A store on 127.0.0.1:20160 with its data in `data` and its PD on 127.0.0.1:2379.
  public static final StoreServerConfig DEFAULT = ConfigRecords.defaults(StoreServerConfig.class);

  /// Uses the defaults for the keys of the extension.
  public StoreServerConfig(
      ByteSize memoryUsageLimit,
      Duration slowLogThreshold,
      Server server,
      Storage storage,
      Pd pd,
      Raftstore raftstore,
      Coprocessor coprocessor,
      Split split,
      RaftEngine raftEngine,
      Rocksdb rocksdb,
      Readpool readpool,
      PessimisticTxn pessimisticTxn,
      Log log,
      Security security,
      Tracing tracing,
      DiskSettings disk,
      ReplicationSettings replication,
      LogBackupSettings logBackup) {
    this(
        memoryUsageLimit,
        slowLogThreshold,
        server,
        storage,
        pd,
        raftstore,
        coprocessor,
        split,
        raftEngine,
        rocksdb,
        readpool,
        pessimisticTxn,
        log,
        security,
        tracing,
        disk,
        replication,
        logBackup,
        ConfigRecords.defaults(StoreConfigExtension.class));
  }

  /// Uses the default `[disk]`, `[replication]` and `[log-backup]` sections.
  public StoreServerConfig(
      ByteSize memoryUsageLimit,
      Duration slowLogThreshold,
      Server server,
      Storage storage,
      Pd pd,
      Raftstore raftstore,
      Coprocessor coprocessor,
      Split split,
      RaftEngine raftEngine,
      Rocksdb rocksdb,
      Readpool readpool,
      PessimisticTxn pessimisticTxn,
      Log log,
      Security security,
      Tracing tracing) {
    this(
        memoryUsageLimit,
        slowLogThreshold,
        server,
        storage,
        pd,
        raftstore,
        coprocessor,
        split,
        raftEngine,
        rocksdb,
        readpool,
        pessimisticTxn,
        log,
        security,
        tracing,
        DiskSettings.DEFAULT,
        ReplicationSettings.DEFAULT,
        LogBackupSettings.DEFAULT);
  }

  /// `raftstore.region-split-check-diff` in bytes, with its default resolved. At least 1.
  public long regionSplitCheckDiffBytes() {
    long configured = raftstore.regionSplitCheckDiff().bytes();
    return configured != 0 ? configured : Math.max(1, coprocessor.regionSplitSize().bytes() / 16);
  }

  public StoreServerConfig withServer(Server other) {
    return ConfigRecords.copy(this, Map.of("server", other));
  }

  public StoreServerConfig withDataDir(Path dir) {
    return withStorage(storage.withDataDir(dir));
  }

  public StoreServerConfig withStorage(Storage other) {
    return ConfigRecords.copy(this, Map.of("storage", other));
  }

  public StoreServerConfig withPdEndpoints(List<String> endpoints) {
    return ConfigRecords.copy(this, Map.of("pd", new Pd(endpoints, pd.callTimeout)));
  }

  /// The `[server]` section: addresses, labels and network limits.
  ///
  /// @param addr `host:port` on which to serve gRPC to clients and other stores. Port 0 picks a
  ///   free port.
  /// @param advertiseAddr gRPC address that PD gives to clients and other stores. Empty means
  ///   `addr`; required if that is a wildcard address.
  /// @param statusAddr `host:port` on which to serve HTTP: status, readiness, metrics and
  ///   configuration.
  /// @param advertiseStatusAddr Status address reported to PD. Empty means `status-addr`; if that
  ///   is a wildcard address, its port on the advertised gRPC host.
  /// @param labels Location labels such as zone, rack and host, which PD uses to place replicas.
  /// @param grpcConcurrency Number of event loop threads that serve gRPC requests. At least 1.
  ///   Grows with the machine.
  /// @param grpcConcurrentStream Maximum number of concurrent calls on one connection. At least 1.
  /// @param inFlightMax Memory for all requests in flight, above which new ones get ServerIsBusy.
  ///   Capped at 40% of the heap; not 0.
  /// @param snapIoMaxBytesPerSec Most bytes per second for all snapshots sent and received. Below
  ///   it, the rate follows the latency of requests. 0 means no limit.
  /// @param concurrentSendSnapLimit Maximum number of snapshots generated and sent at once. At
  ///   least 1.
  /// @param concurrentRecvSnapLimit Maximum number of snapshots received at once. At least 1.
  /// @param shutdownWait How long a graceful stop waits for its leader transfers.
  public record Server(
      @Default("127.0.0.1:20160") @Online(NEVER) String addr,
      @Default("") @Online(NEVER) String advertiseAddr,
      @Default("127.0.0.1:20180") @Online(NEVER) String statusAddr,
      @Default("") @Online(NEVER) String advertiseStatusAddr,
      @Default("") Map<String, String> labels,
      @Default("2") int grpcConcurrency,
      @Default("1024") int grpcConcurrentStream,
      @Default("256MiB") ByteSize inFlightMax,
      @Default("1GiB") @Online(AT_ONCE) ByteSize snapIoMaxBytesPerSec,
      @Default("32") int concurrentSendSnapLimit,
      @Default("32") int concurrentRecvSnapLimit,
      @Default("5s") @Online(AT_ONCE) Duration shutdownWait) {
    /// Uses the ports of tikv-server.
    public static final Server DEFAULT = ConfigRecords.defaults(Server.class);

    public Server {
      labels = Map.copyOf(labels);
      ConfigChecks.requireAtLeastOne("grpc-concurrency", grpcConcurrency);
      ConfigChecks.requireAtLeastOne("grpc-concurrent-stream", grpcConcurrentStream);
      ConfigChecks.requireNonZero("in-flight-max", inFlightMax);
      ConfigChecks.requireAtLeastOne("concurrent-send-snap-limit", concurrentSendSnapLimit);
      ConfigChecks.requireAtLeastOne("concurrent-recv-snap-limit", concurrentRecvSnapLimit);
    }

    /// Returns a copy with other listen addresses.
    public Server at(HostPort address, HostPort statusAddress) {
      return ConfigRecords.copy(
          this, Map.of("addr", address.toString(), "statusAddr", statusAddress.toString()));
    }
  }

  /// The `[storage]` section: data directory, data format and write limits.
  ///
  /// @param dataDir Directory for this store's data. It must be empty or belong to this store.
  /// @param apiVersion Key layout, 1 or 2. Must be the same on all stores, and cannot change once
  ///   there is data.
  /// @param enableTtl Whether raw pairs can have a TTL. Required by API version 2; with version 1
  ///   it disables transactions. Cannot change once there is data.
  /// @param ttlCheckPollInterval Pause between the background scans that delete expired pairs. Not
  ///   0.
  /// @param maxKeySize Longest key that can be written. At most 1MiB; not 0.
  /// @param reserveSpace Free disk space below which writes that add data are rejected; below half
  ///   of it, all writes are. Capped at 10% of the disk.
  /// @param blockCache The RocksDB block cache.
  /// @param flowControl Rejection of writes while compaction is behind.
  public record Storage(
      @Default("data") @Online(NEVER) Path dataDir,
      @Default("1") @Online(NEVER) int apiVersion,
      @Default("false") @Online(NEVER) boolean enableTtl,
      @Default("1h") Duration ttlCheckPollInterval,
      @Default("8KiB") ByteSize maxKeySize,
      @Default("5GiB") @Online(AT_ONCE) ByteSize reserveSpace,
      BlockCache blockCache,
      FlowControl flowControl) {
    public static final Storage DEFAULT = ConfigRecords.defaults(Storage.class);

    public Storage {
      ConfigChecks.checkApiVersion(apiVersion, enableTtl);
      ConfigChecks.checkTtlCheckPollInterval(ttlCheckPollInterval);
      ConfigChecks.checkMaxKeySize(maxKeySize);
    }

    public Storage withDataDir(Path dir) {
      return ConfigRecords.copy(this, Map.of("dataDir", dir));
    }

    /// Returns a copy with the API version and TTL setting of `format`.
    public Storage withRawFormat(RawFormat format) {
      return ConfigRecords.copy(
          this,
          Map.of("apiVersion", format == RawFormat.V2 ? 2 : 1, "enableTtl", format.hasExpiry()));
    }

    public Storage withTtlCheckPollInterval(Duration interval) {
      return ConfigRecords.copy(this, Map.of("ttlCheckPollInterval", interval));
    }

    /// The raw format that the API version and TTL setting select.
    public RawFormat rawFormat() {
      if (apiVersion == 2) {
        return RawFormat.V2;
      }
      return enableTtl ? RawFormat.V1TTL : RawFormat.V1;
    }

    /// The `[storage.block-cache]` section: the RocksDB block cache, to which memtables are also
    /// charged.
    ///
    /// @param capacity Maximum size of the block cache. Capped at what `memory-usage-limit` leaves
    ///   for it; 0 means that amount.
    public record BlockCache(@Default("0B") @Online(IF_RESIZABLE) ByteSize capacity) {}

    /// The `[storage.flow-control]` section: rejection of writes while compaction is behind.
    ///
    /// @param enable Whether to delay and reject writes while compaction is behind.
    /// @param l0FilesThreshold Number of level-0 files in one column family at which all writes are
    ///   rejected. Writes are delayed from half of it. At least 1.
    /// @param softPendingCompactionBytesLimit Pending compaction bytes at which some writes are
    ///   rejected. Not 0.
    /// @param hardPendingCompactionBytesLimit Pending compaction bytes at which all writes are
    ///   rejected. At least the soft limit.
    public record FlowControl(
        @Default("true") boolean enable,
        @Default("20") @Online(AT_ONCE) int l0FilesThreshold,
        @Default("192GiB") @Online(AT_ONCE) ByteSize softPendingCompactionBytesLimit,
        @Default("1TiB") @Online(AT_ONCE) ByteSize hardPendingCompactionBytesLimit) {
      /// TiKV's defaults.
      public static final FlowControl DEFAULT = ConfigRecords.defaults(FlowControl.class);

      public FlowControl {
        ConfigChecks.requireAtLeastOne("l0-files-threshold", l0FilesThreshold);
        ConfigChecks.checkPendingCompactionLimits(
            softPendingCompactionBytesLimit, hardPendingCompactionBytesLimit);
      }
    }
  }

  /// The `[pd]` section: the connection to PD.
  ///
  /// @param endpoints Client addresses (`host:port`) of the PD members. At least one.
  /// @param callTimeout How long a call is retried while PD is unavailable. A starting store then
  ///   logs why, and goes on waiting.
  public record Pd(
      @Default("127.0.0.1:2379") @Online(NEVER) List<String> endpoints,
      @Default("30s") Duration callTimeout) {
    public static final Pd DEFAULT = ConfigRecords.defaults(Pd.class);

    public Pd {
      endpoints = List.copyOf(endpoints);
      ConfigChecks.checkPdEndpoints(endpoints);
    }
  }

  /// The `[raftstore]` section: Raft timing, log GC, heartbeats and threads.
  ///
  /// @param raftBaseTickInterval Length of one Raft tick.
  /// @param raftHeartbeatTicks Ticks between a leader's heartbeats. At least 1.
  /// @param raftElectionTimeoutTicks Ticks without a leader before an election starts, randomized
  ///   up to twice this. Greater than `raft-heartbeat-ticks`.
  /// @param raftStoreMaxLeaderLease How long a leader serves reads locally after a quorum
  ///   acknowledged it. Shorter than the election timeout less one tick, and best half as long
  ///   again as the heartbeat interval. The Regions of a crashed store wait this long for new
  ///   leaders.
  /// @param raftMaxSizePerMsg Maximum size of the entries in one append message.
  /// @param raftMaxInflightMsgs Maximum number of unacknowledged append messages to one follower.
  /// @param raftEntryMaxSize Maximum size of one Raft entry, and so of one write. Not 0.
  /// @param raftLogGcTickInterval Interval between checks for Raft log entries to truncate.
  /// @param raftLogGcThreshold Minimum number of entries that one truncation removes, unless fewer
  ///   take a sixteenth of `raft-log-gc-size-limit`.
  /// @param raftLogGcSizeLimit Size of a Region's Raft log above which it is truncated even if a
  ///   slow follower then needs a snapshot.
  /// @param pdHeartbeatTickInterval Interval between the heartbeats that an unchanged Region sends
  ///   to PD.
  /// @param pdStoreHeartbeatTickInterval Interval between store heartbeats to PD.
  /// @param maxLeaderMissingDuration Time without a leader after which a peer asks PD whether it is
  ///   stale.
  /// @param maxPeerDownDuration Time without a response after which the leader reports a peer to PD
  ///   as down.
  /// @param readTimeout Time after which a read that no quorum has confirmed is rejected.
  /// @param storePoolSize Number of threads that drive the Raft groups. At least 1. Grows with the
  ///   machine.
  /// @param applyPoolSize Number of threads that apply committed entries. At least 1. Grows with
  ///   the machine.
  /// @param notifyCapacity Maximum number of requests queued for one Region. At least 1.
  /// @param rightDeriveWhenSplit Whether the rightmost Region of a split keeps the original id; if
  ///   false, the leftmost does.
  /// @param splitRegionCheckTickInterval Interval between checks whether a Region is large enough
  ///   to split.
  /// @param regionSizeRefreshInterval Time after which a Region's size is measured again even if
  ///   little was written.
  /// @param flushInterval Maximum time before written data is flushed from the memtables, which
  ///   lets the Raft log be truncated.
  /// @param hibernateRegions Whether idle Regions hibernate, which stops their Raft ticks and
  ///   heartbeats.
  /// @param capacity Disk space that the store may use. It reports this size to PD and rejects
  ///   writes near it, as on a full disk. 0 means the whole disk.
  /// @param regionSplitCheckDiff Bytes written to a Region after which its size is checked again. 0
  ///   means a sixteenth of `coprocessor.region-split-size`.
  public record Raftstore(
      @Default("250ms") Duration raftBaseTickInterval,
      @Default("2") int raftHeartbeatTicks,
      @Default("10") int raftElectionTimeoutTicks,
      @Default("800ms") Duration raftStoreMaxLeaderLease,
      @Default("1MiB") ByteSize raftMaxSizePerMsg,
      @Default("256") int raftMaxInflightMsgs,
      @Default("8MiB") ByteSize raftEntryMaxSize,
      @Default("3s") Duration raftLogGcTickInterval,
      @Default("10000") long raftLogGcThreshold,
      @Default("192MiB") ByteSize raftLogGcSizeLimit,
      @Default("1m") Duration pdHeartbeatTickInterval,
      @Default("3s") Duration pdStoreHeartbeatTickInterval,
      @Default("1m") Duration maxLeaderMissingDuration,
      @Default("5m") Duration maxPeerDownDuration,
      @Default("3s") Duration readTimeout,
      @Default("1") int storePoolSize,
      @Default("1") int applyPoolSize,
      @Default("40960") int notifyCapacity,
      @Default("true") boolean rightDeriveWhenSplit,
      @Default("10s") @Online(AT_ONCE) Duration splitRegionCheckTickInterval,
      @Default("10m") @Online(AT_ONCE) Duration regionSizeRefreshInterval,
      @Default("10m") Duration flushInterval,
      @Default("true") boolean hibernateRegions,
      @Default("0B") ByteSize capacity,
      @Default("0B") @Online(AT_ONCE) ByteSize regionSplitCheckDiff) {
    /// Replaces a crashed leader within seconds.
    public static final Raftstore DEFAULT = ConfigRecords.defaults(Raftstore.class);

    public Raftstore {
      ConfigChecks.requireAtLeastOne("store-pool-size", storePoolSize);
      ConfigChecks.requireAtLeastOne("apply-pool-size", applyPoolSize);
      ConfigChecks.requireAtLeastOne("notify-capacity", notifyCapacity);
      ConfigChecks.requireAtLeastOne("raft-heartbeat-ticks", raftHeartbeatTicks);
      ConfigChecks.requireNonZero("raft-entry-max-size", raftEntryMaxSize);
      ConfigChecks.checkElectionTimeout(raftElectionTimeoutTicks, raftHeartbeatTicks);
      ConfigChecks.checkLeaderLease(
          raftStoreMaxLeaderLease, raftBaseTickInterval, raftElectionTimeoutTicks);
    }

    /// Uses the whole disk and the default `region-split-check-diff`.
    public Raftstore(
        Duration raftBaseTickInterval,
        int raftHeartbeatTicks,
        int raftElectionTimeoutTicks,
        Duration raftStoreMaxLeaderLease,
        ByteSize raftMaxSizePerMsg,
        int raftMaxInflightMsgs,
        ByteSize raftEntryMaxSize,
        Duration raftLogGcTickInterval,
        long raftLogGcThreshold,
        ByteSize raftLogGcSizeLimit,
        Duration pdHeartbeatTickInterval,
        Duration pdStoreHeartbeatTickInterval,
        Duration maxLeaderMissingDuration,
        Duration maxPeerDownDuration,
        Duration readTimeout,
        int storePoolSize,
        int applyPoolSize,
        int notifyCapacity,
        boolean rightDeriveWhenSplit,
        Duration splitRegionCheckTickInterval,
        Duration regionSizeRefreshInterval,
        Duration flushInterval,
        boolean hibernateRegions) {
      this(
          raftBaseTickInterval,
          raftHeartbeatTicks,
          raftElectionTimeoutTicks,
          raftStoreMaxLeaderLease,
          raftMaxSizePerMsg,
          raftMaxInflightMsgs,
          raftEntryMaxSize,
          raftLogGcTickInterval,
          raftLogGcThreshold,
          raftLogGcSizeLimit,
          pdHeartbeatTickInterval,
          pdStoreHeartbeatTickInterval,
          maxLeaderMissingDuration,
          maxPeerDownDuration,
          readTimeout,
          storePoolSize,
          applyPoolSize,
          notifyCapacity,
          rightDeriveWhenSplit,
          splitRegionCheckTickInterval,
          regionSizeRefreshInterval,
          flushInterval,
          hibernateRegions,
          ByteSize.ofBytes(0),
          ByteSize.ofBytes(0));
    }
  }

  /// The `[coprocessor]` section: size-based Region splits and buckets. The name is TiKV's.
  ///
  /// @param regionSplitSize Target size of the Regions that a split produces. Not 0.
  /// @param regionMaxSize Size at which a Region is split. At least `region-split-size`, or 0 for
  ///   1.5 times that.
  /// @param regionSplitKeys Target number of transactional versions in the Regions that a split
  ///   produces. At least 1.
  /// @param regionMaxKeys Number of transactional versions at which a Region is split. At least
  ///   `region-split-keys`, or 0 for 1.5 times that.
  /// @param batchSplitLimit Maximum number of split keys in one split. At least 1.
  /// @param enableRegionBucket Whether to report buckets, the sub-ranges of a Region, to PD for
  ///   clients.
  /// @param regionBucketSize Target size of a bucket. Not 0. TiDB scans a Region's buckets in
  ///   parallel.
  public record Coprocessor(
      @Default("256MiB") @Online(AT_ONCE) ByteSize regionSplitSize,
      @Default("0B") @Online(AT_ONCE) ByteSize regionMaxSize,
      @Default("2560000") @Online(AT_ONCE) long regionSplitKeys,
      @Default("0") @Online(AT_ONCE) long regionMaxKeys,
      @Default("10") @Online(AT_ONCE) int batchSplitLimit,
      @Default("true") boolean enableRegionBucket,
      @Default("16MiB") ByteSize regionBucketSize) {
    public static final Coprocessor DEFAULT = ConfigRecords.defaults(Coprocessor.class);

    public Coprocessor {
      ConfigChecks.requireNonZero("region-split-size", regionSplitSize);
      ConfigChecks.requireAtLeastOne("batch-split-limit", batchSplitLimit);
      ConfigChecks.requireAtLeastOne("region-split-keys", regionSplitKeys);
      ConfigChecks.checkRegionMaxSize(regionMaxSize, regionSplitSize);
      ConfigChecks.requireNonZero("region-bucket-size", regionBucketSize);
      ConfigChecks.checkRegionMaxKeys(regionMaxKeys, regionSplitKeys);
    }
  }

  /// The `[split]` section: load-based splits of Regions with many reads.
  ///
  /// @param qpsThreshold Reads per second at which a Region counts as hot. At least 1.
  /// @param byteThreshold Bytes read per second at which a Region counts as hot. Not 0.
  /// @param detectTimes Consecutive seconds for which a Region must be hot before it is split. At
  ///   least 1.
  /// @param sampleNum Number of reads sampled per second to choose the split key. At least 1.
  /// @param sampleThreshold Minimum total number of samples needed for a split. At least 1.
  /// @param splitBalanceScore Limit on the difference between the reads on the two sides of a split
  ///   key, as a share of their sum, 0 to 1.
  /// @param splitContainedScore Limit on the share of reads that span the split key, 0 to 1.
  public record Split(
      @Default("3000") @Online(AT_ONCE) long qpsThreshold,
      @Default("30MiB") @Online(AT_ONCE) ByteSize byteThreshold,
      @Default("10") @Online(AT_ONCE) int detectTimes,
      @Default("20") @Online(AT_ONCE) int sampleNum,
      @Default("100") @Online(AT_ONCE) int sampleThreshold,
      @Default("0.8") @Online(AT_ONCE) double splitBalanceScore,
      @Default("0.5") @Online(AT_ONCE) double splitContainedScore) {
    public static final Split DEFAULT = ConfigRecords.defaults(Split.class);

    public Split {
      ConfigChecks.requireAtLeastOne("qps-threshold", qpsThreshold);
      ConfigChecks.requireNonZero("byte-threshold", byteThreshold);
      ConfigChecks.requireAtLeastOne("detect-times", detectTimes);
      ConfigChecks.requireAtLeastOne("sample-num", sampleNum);
      ConfigChecks.requireAtLeastOne("sample-threshold", sampleThreshold);
      ConfigChecks.requireRatio("split-balance-score", splitBalanceScore);
      ConfigChecks.requireRatio("split-contained-score", splitContainedScore);
    }
  }

  /// The `[raft-engine]` section: storage of the Raft log.
  ///
  /// @param dir Directory of the Raft log. Empty means `raft` in the data directory.
  /// @param targetFileSize Size of one log segment file.
  /// @param memoryLimit Memory for cached Raft entries. Capped at an eighth of the heap.
  /// @param purgeThreshold Total Raft log size above which the oldest entries are truncated, even
  ///   if a lagging store then needs snapshots.
  public record RaftEngine(
      @Default("") @Online(NEVER) String dir,
      @Default("32MiB") ByteSize targetFileSize,
      @Default("64MiB") ByteSize memoryLimit,
      @Default("10GiB") ByteSize purgeThreshold) {
    public static final RaftEngine DEFAULT = ConfigRecords.defaults(RaftEngine.class);
  }

  /// The `[rocksdb]` section: the storage engine.
  ///
  /// @param writeBufferLimit Memory for all memtables, above which they are flushed. Capped at half
  ///   of the block cache. Grows with the machine.
  /// @param maxOpenFiles Maximum number of files that RocksDB keeps open. -1 means no limit. Grows
  ///   with the machine.
  /// @param maxBackgroundJobs Maximum number of concurrent flushes and compactions. Grows with the
  ///   machine.
  /// @param maxSubCompactions Number of threads that one compaction may use. 0 means 1. Grows with
  ///   the machine.
  /// @param rateBytesPerSec Bytes per second that flushes and compactions may write. 0 means no
  ///   limit.
  /// @param defaultcf The column family of raw pairs and of long transactional values.
  /// @param writecf The column family of commit records.
  /// @param lockcf The column family of locks.
  public record Rocksdb(
      @Default("64MiB") @Online(IF_RESIZABLE) ByteSize writeBufferLimit,
      @Default("512") int maxOpenFiles,
      @Default("2") @Online(AT_ONCE) int maxBackgroundJobs,
      @Default("1") int maxSubCompactions,
      @Default("0B") ByteSize rateBytesPerSec,
      FamilySettings defaultcf,
      FamilySettings writecf,
      FamilySettings lockcf) {
    /// Suits a small machine.
    public static final Rocksdb DEFAULT = ConfigRecords.defaults(Rocksdb.class);

    public Rocksdb {
      maxSubCompactions = maxSubCompactions == 0 ? 1 : maxSubCompactions;
      ConfigChecks.requireAtLeastOne("max-sub-compactions", maxSubCompactions);
    }

    /// Uses the default tuning of compactions and column families.
    public Rocksdb(ByteSize writeBufferLimit, int maxOpenFiles, int maxBackgroundJobs) {
      this(
          writeBufferLimit,
          maxOpenFiles,
          maxBackgroundJobs,
          1,
          ByteSize.ofBytes(0),
          FamilySettings.DEFAULT,
          FamilySettings.DEFAULT,
          FamilySettings.DEFAULT);
    }
  }

  /// The `[readpool]` section. It sizes three pools: for scans and batch reads, for reads that must
  /// wait for Raft, and for transaction commands that had to wait.
  ///
  /// @param maxThreadCount Number of threads in each read pool and in the transaction pool. At
  ///   least 1. Grows with the machine.
  /// @param maxTasks Queue length of each read pool and of the transaction pool, above which
  ///   requests get ServerIsBusy. At least 1.
  public record Readpool(@Default("2") int maxThreadCount, @Default("2048") int maxTasks) {
    /// Suits a small machine.
    public static final Readpool DEFAULT = ConfigRecords.defaults(Readpool.class);

    public Readpool {
      ConfigChecks.requireAtLeastOne("max-thread-count", maxThreadCount);
      ConfigChecks.requireAtLeastOne("max-tasks", maxTasks);
    }
  }

  /// The `[pessimistic-txn]` section: how pessimistic locks are stored.
  ///
  /// @param pipelined Whether a lock written through Raft is reported as acquired before it is
  ///   committed. Like an in-memory lock, it can be lost.
  /// @param inMemory Whether the leader keeps locks in memory, within the limits, instead of
  ///   writing them through Raft. A transaction whose locks are lost with the leader may have to
  ///   retry.
  /// @param inMemoryPeerSizeLimit Memory for the in-memory locks of one Region.
  /// @param inMemoryInstanceSizeLimit Memory for all in-memory locks of the store. Capped at a
  ///   sixteenth of the heap.
  public record PessimisticTxn(
      @Default("true") boolean pipelined,
      @Default("true") boolean inMemory,
      @Default("512KiB") ByteSize inMemoryPeerSizeLimit,
      @Default("100MiB") ByteSize inMemoryInstanceSizeLimit) {
    /// TiKV's defaults.
    public static final PessimisticTxn DEFAULT = ConfigRecords.defaults(PessimisticTxn.class);
  }

  /// The `[log]` section.
  ///
  /// @param level Lowest level that is logged: `debug`, `info`, `warn` or `error`.
  /// @param file The log file and its rotation.
  public record Log(
      @Default("info") @Online(AT_ONCE) String level, @Online(NEVER) LogFileConfig file) {
    public static final Log DEFAULT = ConfigRecords.defaults(Log.class);

    public Log {
      level = LogLevels.normalize(level);
    }

    /// Logs to standard error.
    public Log(String level) {
      this(level, LogFileConfig.DEFAULT);
    }
  }

  /// The `[security]` section: TLS and log redaction. With certificates, all ports and connections
  /// use TLS; see [TlsConfig].
  ///
  /// @param caPath PEM file with the trusted CA certificates. If set, gRPC clients must present a
  ///   certificate signed by one of them.
  /// @param certPath PEM file with this store's certificate. Setting it enables TLS on all ports
  ///   and connections.
  /// @param keyPath PEM file with the certificate's private key, in PKCS #8.
  /// @param certAllowedCn Common names of the client certificates that are accepted. Empty accepts
  ///   any trusted certificate. Requires `ca-path`.
  /// @param redactInfoLog Whether to hide user keys in the log. On by default with encryption at
  ///   rest.
  /// @param rolesPath File that assigns roles to certificate names. Empty lets every accepted
  ///   client do everything.
  /// @param auditLogPath File to which administrative actions are appended. Empty means no such
  ///   file.
  public record Security(
      @Default("") @Online(NEVER) String caPath,
      @Default("") @Online(NEVER) String certPath,
      @Default("") @Online(NEVER) String keyPath,
      @Default("") @Online(NEVER) List<String> certAllowedCn,
      @Default("false") @Online(AT_ONCE) boolean redactInfoLog,
      @Default("") @Online(NEVER) String rolesPath,
      @Default("") @Online(NEVER) String auditLogPath) {
    /// No TLS and no redaction.
    public static final Security DEFAULT = ConfigRecords.defaults(Security.class);

    public Security {
      certAllowedCn = List.copyOf(certAllowedCn);
    }

    /// Without roles and without an audit log.
    public Security(
        String caPath,
        String certPath,
        String keyPath,
        List<String> certAllowedCn,
        boolean redactInfoLog) {
      this(caPath, certPath, keyPath, certAllowedCn, redactInfoLog, "", "");
    }

    /// The server's TLS configuration. Throws [dev.cairn.base.error.CairnException] if it is
    /// incomplete.
    public TlsConfig tls() {
      return new TlsConfig(caPath, certPath, keyPath, certAllowedCn).forServer();
    }
  }

  /// The `[tracing]` section: export of request traces.
  ///
  /// @param otlpEndpoint URL of an OpenTelemetry collector, such as `http://host:4318`. Empty
  ///   disables tracing.
  /// @param sampleRatio Share of requests to trace, 0 to 1. Slow requests and those that the client
  ///   traces are always traced.
  public record Tracing(
      @Default("") @Online(NEVER) String otlpEndpoint,
      @Default("0.001") @Online(AT_ONCE) double sampleRatio) {
    /// Tracing is disabled.
    public static final Tracing DEFAULT = ConfigRecords.defaults(Tracing.class);

    public Tracing {
      ConfigChecks.requireRatio("sample-ratio", sampleRatio);
      ConfigChecks.checkOtlpEndpoint(otlpEndpoint);
    }
  }
}

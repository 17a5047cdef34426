package dev.cairn.server.config;

import dev.cairn.base.config.ByteSize;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.tls.TlsConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Everything that can be set about a store. The names of the components, in kebab-case, are the
/// keys of its TOML file: `[server] addr`, `[storage.block-cache] capacity`.
///
/// @param memoryUsageLimit what the process may take of memory all in all, 0 for three quarters of
///   the machine; see [dev.cairn.server.memory.MemoryPlan]
/// @param slowLogThreshold requests that take longer are logged, with what took the time; 0 for
///   none
public record StoreServerConfig(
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
    ReplicationSettings replication) {

  /// A store on 127.0.0.1:20160 with its data below `data`, in the cluster of a PD on
  /// 127.0.0.1:2379.
  public static final StoreServerConfig DEFAULT = StoreDefaults.store();

  /// With the default `[disk]` and `[replication]` sections.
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
        ReplicationSettings.DEFAULT);
  }

  /// The same with other addresses.
  public StoreServerConfig withServer(Server other) {
    return with(other, storage, pd);
  }

  /// The same with its data elsewhere.
  public StoreServerConfig withDataDir(Path dir) {
    return withStorage(storage.withDataDir(dir));
  }

  /// The same with its data kept otherwise.
  public StoreServerConfig withStorage(Storage other) {
    return with(server, other, pd);
  }

  /// The same in the cluster of another PD.
  public StoreServerConfig withPdEndpoints(List<String> endpoints) {
    return with(server, storage, new Pd(endpoints, pd.callTimeout));
  }

  private StoreServerConfig with(Server server, Storage storage, Pd pd) {
    return new StoreServerConfig(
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
        replication);
  }

  /// Where the store listens, and what it is called.
  ///
  /// @param addr where clients and other stores reach it; port 0 takes any free one
  /// @param advertiseAddr what PD and clients are told instead, empty for `addr`
  /// @param statusAddr where people and Prometheus reach it over HTTP
  /// @param advertiseStatusAddr what PD is told instead, empty for `statusAddr`
  /// @param labels where it stands (zone, rack, host), for PD
  /// @param grpcConcurrency event loops, the threads that serve requests
  /// @param grpcConcurrentStream calls that one connection may have under way
  /// @param inFlightMax memory for requests under way, all in all, before more are told to come
  ///   back; the plan of the process's memory may give less
  /// @param snapIoMaxBytesPerSec snapshots sent and received, all in all, 0 for no limit
  /// @param concurrentSendSnapLimit snapshots that are made and sent at once
  /// @param concurrentRecvSnapLimit snapshots that arrive at once
  /// @param shutdownWait how long a graceful stop waits for leaderships to be handed over
  public record Server(
      String addr,
      String advertiseAddr,
      String statusAddr,
      String advertiseStatusAddr,
      Map<String, String> labels,
      int grpcConcurrency,
      int grpcConcurrentStream,
      ByteSize inFlightMax,
      ByteSize snapIoMaxBytesPerSec,
      int concurrentSendSnapLimit,
      int concurrentRecvSnapLimit,
      Duration shutdownWait) {
    /// As tikv-server listens.
    public static final Server DEFAULT = StoreDefaults.server();

    public Server {
      labels = Map.copyOf(labels);
      ConfigChecks.requireAtLeastOne("grpc-concurrency", grpcConcurrency);
      ConfigChecks.requireAtLeastOne("grpc-concurrent-stream", grpcConcurrentStream);
      ConfigChecks.requireNonZero("in-flight-max", inFlightMax);
      ConfigChecks.requireAtLeastOne("concurrent-send-snap-limit", concurrentSendSnapLimit);
      ConfigChecks.requireAtLeastOne("concurrent-recv-snap-limit", concurrentRecvSnapLimit);
    }

    /// The same at other addresses.
    public Server at(HostPort address, HostPort statusAddress) {
      return new Server(
          address.toString(),
          advertiseAddr,
          statusAddress.toString(),
          advertiseStatusAddr,
          labels,
          grpcConcurrency,
          grpcConcurrentStream,
          inFlightMax,
          snapIoMaxBytesPerSec,
          concurrentSendSnapLimit,
          concurrentRecvSnapLimit,
          shutdownWait);
    }
  }

  /// What is kept, and where.
  ///
  /// @param dataDir a directory of its own
  /// @param apiVersion how keys are laid out, 1 or 2; the same in the whole cluster, for ever
  /// @param enableTtl whether raw pairs can end by themselves, which 2 asks for; as lasting
  /// @param ttlCheckPollInterval between two rounds that take back the space of ended pairs
  /// @param maxKeySize the longest raw key that is written
  /// @param reserveSpace below this much free disk, what adds data is refused, and below half of it
  ///   everything; at most a tenth of the disk counts
  /// @param blockCache memory for blocks of the data's files
  /// @param flowControl when writes are refused because the engine is behind
  public record Storage(
      Path dataDir,
      int apiVersion,
      boolean enableTtl,
      Duration ttlCheckPollInterval,
      ByteSize maxKeySize,
      ByteSize reserveSpace,
      BlockCache blockCache,
      FlowControl flowControl) {
    /// Below `data` in the working directory.
    public static final Storage DEFAULT = StoreDefaults.storage();

    public Storage {
      ConfigChecks.checkApiVersion(apiVersion, enableTtl);
      ConfigChecks.checkTtlCheckPollInterval(ttlCheckPollInterval);
      ConfigChecks.checkMaxKeySize(maxKeySize);
    }

    /// The same with its data elsewhere.
    public Storage withDataDir(Path dir) {
      return new Storage(
          dir,
          apiVersion,
          enableTtl,
          ttlCheckPollInterval,
          maxKeySize,
          reserveSpace,
          blockCache,
          flowControl);
    }

    /// The same for another kind of raw pairs.
    public Storage withRawFormat(RawFormat format) {
      return new Storage(
          dataDir,
          format == RawFormat.V2 ? 2 : 1,
          format.hasExpiry(),
          ttlCheckPollInterval,
          maxKeySize,
          reserveSpace,
          blockCache,
          flowControl);
    }

    /// The same with other pauses between rounds.
    public Storage withTtlCheckPollInterval(Duration interval) {
      return new Storage(
          dataDir,
          apiVersion,
          enableTtl,
          interval,
          maxKeySize,
          reserveSpace,
          blockCache,
          flowControl);
    }

    /// What version and TTL come to.
    public RawFormat rawFormat() {
      if (apiVersion == 2) {
        return RawFormat.V2;
      }
      return enableTtl ? RawFormat.V1TTL : RawFormat.V1;
    }

    /// Memory for blocks of the data's files, and for what is not in files yet.
    ///
    /// @param capacity at most so much, 0 for what the plan of the process's memory gives, which
    ///   may also be less than this
    public record BlockCache(ByteSize capacity) {}

    /// Whether, and when, writes are refused because the engine is behind.
    ///
    /// @param enable whether they ever are
    /// @param l0FilesThreshold so many files of a family wait to be merged: all are
    /// @param softPendingCompactionBytesLimit so much waits to be rewritten: some are
    /// @param hardPendingCompactionBytesLimit so much: all are
    public record FlowControl(
        boolean enable,
        int l0FilesThreshold,
        ByteSize softPendingCompactionBytesLimit,
        ByteSize hardPendingCompactionBytesLimit) {
      /// As upstream.
      public static final FlowControl DEFAULT = StoreDefaults.flowControl();

      public FlowControl {
        ConfigChecks.requireAtLeastOne("l0-files-threshold", l0FilesThreshold);
        ConfigChecks.checkPendingCompactionLimits(
            softPendingCompactionBytesLimit, hardPendingCompactionBytesLimit);
      }
    }
  }

  /// How PD is reached.
  ///
  /// @param endpoints its members' client addresses
  /// @param callTimeout how long a call is repeated while PD is away, at the start too
  public record Pd(List<String> endpoints, Duration callTimeout) {
    /// On this machine.
    public static final Pd DEFAULT = StoreDefaults.pd();

    public Pd {
      endpoints = List.copyOf(endpoints);
      ConfigChecks.checkPdEndpoints(endpoints);
    }
  }

  /// How Regions are replicated.
  ///
  /// @param raftBaseTickInterval one tick
  /// @param raftHeartbeatTicks ticks between a leader's heartbeats
  /// @param raftElectionTimeoutTicks ticks of silence before an election, up to twice as many
  /// @param raftStoreMaxLeaderLease how long a leader reads alone after a quorum answered it; less
  ///   than the shortest election timeout
  /// @param raftMaxSizePerMsg entries in one message
  /// @param raftMaxInflightMsgs messages to one follower that it has not answered
  /// @param raftEntryMaxSize the largest write
  /// @param raftLogGcTickInterval how often the log is looked at for entries to drop
  /// @param raftLogGcThreshold how many must be droppable before they are
  /// @param raftLogGcSizeLimit above this a slow follower's entries are dropped too
  /// @param pdHeartbeatTickInterval between two reports of a Region that does not change
  /// @param pdStoreHeartbeatTickInterval between two reports of the store
  /// @param maxLeaderMissingDuration without a leader for so long, a peer asks PD whether it still
  ///   belongs
  /// @param maxPeerDownDuration silent for so long, a peer is reported as down
  /// @param readTimeout after which a read that no quorum confirmed is refused
  /// @param storePoolSize threads that turn Regions
  /// @param applyPoolSize threads that apply what was committed
  /// @param notifyCapacity requests that may wait for one Region
  /// @param rightDeriveWhenSplit whether the last part of a divided Region keeps its id
  /// @param splitRegionCheckTickInterval how often a Region is looked at whether it is too large
  /// @param regionSizeRefreshInterval after how long its size is measured again though little was
  ///   written
  /// @param flushInterval after how long at most what was written is flushed
  /// @param hibernateRegions whether a Region of which nobody wants anything rests
  public record Raftstore(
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
    /// A crashed leader is replaced within seconds.
    public static final Raftstore DEFAULT = StoreDefaults.raftstore();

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
  }

  /// When Regions are divided. (The section is named as upstream names it.)
  ///
  /// @param regionSplitSize how large the parts of a divided Region shall be
  /// @param regionMaxSize from how large on a Region is divided; 0 for one and a half times
  ///   `region-split-size`
  /// @param regionSplitKeys how many pairs the parts shall have
  /// @param regionMaxKeys from how many pairs on a Region is divided; 0 for one and a half times
  ///   `region-split-keys`
  /// @param batchSplitLimit how many times a Region is cut at once
  /// @param enableRegionBucket whether PD and clients are told how to cut Regions into pieces
  /// @param regionBucketSize how large those pieces are
  public record Coprocessor(
      ByteSize regionSplitSize,
      ByteSize regionMaxSize,
      long regionSplitKeys,
      long regionMaxKeys,
      int batchSplitLimit,
      boolean enableRegionBucket,
      ByteSize regionBucketSize) {
    /// As upstream.
    public static final Coprocessor DEFAULT = StoreDefaults.coprocessor();

    public Coprocessor {
      ConfigChecks.requireNonZero("region-split-size", regionSplitSize);
      ConfigChecks.requireAtLeastOne("batch-split-limit", batchSplitLimit);
      ConfigChecks.checkRegionSplitKeys(regionSplitKeys);
      ConfigChecks.checkRegionMaxSize(regionMaxSize, regionSplitSize);
      ConfigChecks.checkBuckets(enableRegionBucket, regionBucketSize, regionSplitSize);
      ConfigChecks.checkRegionMaxKeys(regionMaxKeys, regionSplitKeys);
    }
  }

  /// When Regions are divided because they are read too much.
  ///
  /// @param qpsThreshold reads a second from which on a Region is hot
  /// @param byteThreshold bytes read a second from which on it is
  /// @param detectTimes how many seconds it must be hot
  /// @param sampleNum reads remembered in each of them
  /// @param sampleThreshold reads that must be remembered in the end
  /// @param splitBalanceScore how much the reads on both sides of a key may differ, 0 to 1
  /// @param splitContainedScore how many of the reads may go across a key, 0 to 1
  public record Split(
      long qpsThreshold,
      ByteSize byteThreshold,
      int detectTimes,
      int sampleNum,
      int sampleThreshold,
      double splitBalanceScore,
      double splitContainedScore) {
    /// As upstream.
    public static final Split DEFAULT = StoreDefaults.split();

    public Split {
      ConfigChecks.checkQpsThreshold(qpsThreshold);
      ConfigChecks.requireNonZero("byte-threshold", byteThreshold);
      ConfigChecks.requireAtLeastOne("detect-times", detectTimes);
      ConfigChecks.requireAtLeastOne("sample-num", sampleNum);
      ConfigChecks.requireAtLeastOne("sample-threshold", sampleThreshold);
      ConfigChecks.requireRatio("split-balance-score", splitBalanceScore);
      ConfigChecks.requireRatio("split-contained-score", splitContainedScore);
    }
  }

  /// The Raft log.
  ///
  /// @param dir where it is kept, empty for `raft` in the data directory
  /// @param targetFileSize of one segment
  /// @param memoryLimit for entries kept in memory
  /// @param purgeThreshold while all logs together are larger, the Regions that hold the oldest
  ///   part of them back are flushed and drop what they can
  public record RaftEngine(
      String dir, ByteSize targetFileSize, ByteSize memoryLimit, ByteSize purgeThreshold) {
    /// In the data directory.
    public static final RaftEngine DEFAULT = StoreDefaults.raftEngine();
  }

  /// The data's engine.
  ///
  /// @param writeBufferLimit writes kept in memory before they are flushed
  /// @param maxOpenFiles files kept open
  /// @param maxBackgroundJobs flushes and compactions at once
  public record Rocksdb(ByteSize writeBufferLimit, int maxOpenFiles, int maxBackgroundJobs) {
    /// For a small machine.
    public static final Rocksdb DEFAULT = StoreDefaults.rocksdb();
  }

  /// Reads of more than one key, and reads that wait.
  ///
  /// @param maxThreadCount threads
  /// @param maxTasks reads that may wait for a thread
  public record Readpool(int maxThreadCount, int maxTasks) {
    /// For a small machine.
    public static final Readpool DEFAULT = StoreDefaults.readpool();

    public Readpool {
      ConfigChecks.requireAtLeastOne("max-thread-count", maxThreadCount);
      ConfigChecks.requireAtLeastOne("max-tasks", maxTasks);
    }
  }

  /// Locks of transactions that lock before they write.
  ///
  /// @param pipelined whether a lock that is written into the Region's log counts as taken before a
  ///   quorum has it; it may be lost as those in memory may
  /// @param inMemory whether a leader keeps them in memory, where there is room, instead of writing
  ///   them into the Region's log; a transaction whose locks are lost with the leader may have to
  ///   be repeated
  /// @param inMemoryPeerSizeLimit for those of one Region
  /// @param inMemoryInstanceSizeLimit for all; the plan of the process's memory may give less
  public record PessimisticTxn(
      boolean pipelined,
      boolean inMemory,
      ByteSize inMemoryPeerSizeLimit,
      ByteSize inMemoryInstanceSizeLimit) {
    /// As upstream.
    public static final PessimisticTxn DEFAULT = StoreDefaults.pessimisticTxn();
  }

  /// What is logged.
  ///
  /// @param level the least important lines that are: debug, info, warn or error
  public record Log(String level) {
    /// One line for each event that an operator cares about.
    public static final Log DEFAULT = StoreDefaults.log();

    public Log {
      ConfigChecks.checkLogLevel(level);
    }
  }

  /// Who gets in, and what is told. With certificates all ports and connections are encrypted; see
  /// [TlsConfig].
  ///
  /// @param caPath authorities that are trusted, PEM
  /// @param certPath this store's certificate, PEM
  /// @param keyPath its private key, PEM
  /// @param certAllowedCn common names of the clients that are let in, empty for all
  /// @param redactInfoLog whether users' keys are left out of the log
  public record Security(
      String caPath,
      String certPath,
      String keyPath,
      List<String> certAllowedCn,
      boolean redactInfoLog) {
    /// Nothing is encrypted, and keys are logged.
    public static final Security DEFAULT = StoreDefaults.security();

    public Security {
      certAllowedCn = List.copyOf(certAllowedCn);
    }

    /// For a server. Throws [dev.cairn.base.error.CairnException] if something is missing.
    public TlsConfig tls() {
      return new TlsConfig(caPath, certPath, keyPath, certAllowedCn).forServer();
    }
  }

  /// Where the course of requests is told.
  ///
  /// @param otlpEndpoint an OpenTelemetry collector, as `http://host:4318`; empty for none
  /// @param sampleRatio which part of requests is told, 0 to 1, beside the slow ones and those
  ///   whose client wants it
  public record Tracing(String otlpEndpoint, double sampleRatio) {
    /// Nowhere.
    public static final Tracing DEFAULT = StoreDefaults.tracing();

    public Tracing {
      ConfigChecks.requireRatio("sample-ratio", sampleRatio);
      ConfigChecks.checkOtlpEndpoint(otlpEndpoint);
    }
  }
}

package dev.cairn.server.config;

import dev.cairn.base.config.ByteSize;
import dev.cairn.engine.rocks.FamilyTuning;
import dev.cairn.multiraft.transport.grpc.LinkConfig;
import dev.cairn.server.config.StoreServerConfig.Coprocessor;
import dev.cairn.server.config.StoreServerConfig.Log;
import dev.cairn.server.config.StoreServerConfig.Pd;
import dev.cairn.server.config.StoreServerConfig.PessimisticTxn;
import dev.cairn.server.config.StoreServerConfig.RaftEngine;
import dev.cairn.server.config.StoreServerConfig.Raftstore;
import dev.cairn.server.config.StoreServerConfig.Readpool;
import dev.cairn.server.config.StoreServerConfig.Rocksdb;
import dev.cairn.server.config.StoreServerConfig.Security;
import dev.cairn.server.config.StoreServerConfig.Server;
import dev.cairn.server.config.StoreServerConfig.Split;
import dev.cairn.server.config.StoreServerConfig.Storage;
import dev.cairn.server.config.StoreServerConfig.Storage.BlockCache;
import dev.cairn.server.config.StoreServerConfig.Storage.FlowControl;
import dev.cairn.server.config.StoreServerConfig.Tracing;
import dev.cairn.store.health.DiskThresholds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The default value of every key of [StoreServerConfig].
///
/// Each value is named by its record component. Error Prone's `ParameterName` check fails the build
/// if a name and its position disagree. The defaults are code, not a TOML resource, so that a store
/// without a configuration file does not load a parser.
final class StoreDefaults {
  private StoreDefaults() {}

  static StoreServerConfig store() {
    return new StoreServerConfig(
        /* memoryUsageLimit= */ ByteSize.ofBytes(0),
        /* slowLogThreshold= */ Duration.ofSeconds(1),
        /* server= */ Server.DEFAULT,
        /* storage= */ Storage.DEFAULT,
        /* pd= */ Pd.DEFAULT,
        /* raftstore= */ Raftstore.DEFAULT,
        /* coprocessor= */ Coprocessor.DEFAULT,
        /* split= */ Split.DEFAULT,
        /* raftEngine= */ RaftEngine.DEFAULT,
        /* rocksdb= */ Rocksdb.DEFAULT,
        /* readpool= */ Readpool.DEFAULT,
        /* pessimisticTxn= */ PessimisticTxn.DEFAULT,
        /* log= */ Log.DEFAULT,
        /* security= */ Security.DEFAULT,
        /* tracing= */ Tracing.DEFAULT,
        /* disk= */ DiskSettings.DEFAULT,
        /* replication= */ ReplicationSettings.DEFAULT,
        /* logBackup= */ LogBackupSettings.DEFAULT);
  }

  static Server server() {
    return new Server(
        /* addr= */ "127.0.0.1:20160",
        /* advertiseAddr= */ "",
        /* statusAddr= */ "127.0.0.1:20180",
        /* advertiseStatusAddr= */ "",
        /* labels= */ Map.of(),
        /* grpcConcurrency= */ 2,
        /* grpcConcurrentStream= */ 1024,
        /* inFlightMax= */ ByteSize.ofMib(256),
        /* snapIoMaxBytesPerSec= */ ByteSize.ofMib(100),
        /* concurrentSendSnapLimit= */ 32,
        /* concurrentRecvSnapLimit= */ 32,
        /* shutdownWait= */ Duration.ofSeconds(5));
  }

  static Storage storage() {
    return new Storage(
        /* dataDir= */ Path.of("data"),
        /* apiVersion= */ 1,
        /* enableTtl= */ false,
        /* ttlCheckPollInterval= */ Duration.ofHours(1),
        /* maxKeySize= */ ByteSize.ofKib(8),
        /* reserveSpace= */ ByteSize.ofGib(5),
        /* blockCache= */ new BlockCache(/* capacity= */ ByteSize.ofBytes(0)),
        /* flowControl= */ FlowControl.DEFAULT);
  }

  static FlowControl flowControl() {
    return new FlowControl(
        /* enable= */ true,
        /* l0FilesThreshold= */ 20,
        /* softPendingCompactionBytesLimit= */ ByteSize.ofGib(192),
        /* hardPendingCompactionBytesLimit= */ ByteSize.ofGib(1024));
  }

  static Pd pd() {
    return new Pd(
        /* endpoints= */ List.of("127.0.0.1:2379"), /* callTimeout= */ Duration.ofSeconds(30));
  }

  static Raftstore raftstore() {
    return new Raftstore(
        /* raftBaseTickInterval= */ Duration.ofMillis(250),
        /* raftHeartbeatTicks= */ 2,
        /* raftElectionTimeoutTicks= */ 10,
        /* raftStoreMaxLeaderLease= */ Duration.ofSeconds(1),
        /* raftMaxSizePerMsg= */ ByteSize.ofMib(1),
        /* raftMaxInflightMsgs= */ 256,
        /* raftEntryMaxSize= */ ByteSize.ofMib(8),
        /* raftLogGcTickInterval= */ Duration.ofSeconds(3),
        /* raftLogGcThreshold= */ 10_000,
        /* raftLogGcSizeLimit= */ ByteSize.ofMib(192),
        /* pdHeartbeatTickInterval= */ Duration.ofSeconds(60),
        /* pdStoreHeartbeatTickInterval= */ Duration.ofSeconds(3),
        /* maxLeaderMissingDuration= */ Duration.ofMinutes(1),
        /* maxPeerDownDuration= */ Duration.ofMinutes(5),
        /* readTimeout= */ Duration.ofSeconds(3),
        /* storePoolSize= */ 1,
        /* applyPoolSize= */ 1,
        /* notifyCapacity= */ 40_960,
        /* rightDeriveWhenSplit= */ true,
        /* splitRegionCheckTickInterval= */ Duration.ofSeconds(10),
        /* regionSizeRefreshInterval= */ Duration.ofMinutes(10),
        /* flushInterval= */ Duration.ofMinutes(10),
        /* hibernateRegions= */ true);
  }

  static Coprocessor coprocessor() {
    return new Coprocessor(
        /* regionSplitSize= */ ByteSize.ofMib(256),
        /* regionMaxSize= */ ByteSize.ofMib(0),
        /* regionSplitKeys= */ 2_560_000,
        /* regionMaxKeys= */ 0,
        /* batchSplitLimit= */ 10,
        /* enableRegionBucket= */ false,
        /* regionBucketSize= */ ByteSize.ofMib(50));
  }

  static Split split() {
    return new Split(
        /* qpsThreshold= */ 3000,
        /* byteThreshold= */ ByteSize.ofMib(30),
        /* detectTimes= */ 10,
        /* sampleNum= */ 20,
        /* sampleThreshold= */ 100,
        /* splitBalanceScore= */ 0.8,
        /* splitContainedScore= */ 0.5);
  }

  static RaftEngine raftEngine() {
    return new RaftEngine(
        /* dir= */ "",
        /* targetFileSize= */ ByteSize.ofMib(128),
        /* memoryLimit= */ ByteSize.ofMib(64),
        /* purgeThreshold= */ ByteSize.ofMib(10 * 1024));
  }

  static Rocksdb rocksdb() {
    return new Rocksdb(
        /* writeBufferLimit= */ ByteSize.ofMib(64),
        /* maxOpenFiles= */ 512,
        /* maxBackgroundJobs= */ 2);
  }

  static FamilySettings family() {
    var tuning = FamilyTuning.DEFAULT;
    return new FamilySettings(
        /* compressionPerLevel= */ tuning.compression().stream()
            .map(each -> each.name().toLowerCase(Locale.ROOT))
            .toList(),
        /* bottommostLevelCompression= */ FamilySettings.DISABLE,
        /* bloomFilterBitsPerKey= */ tuning.bloomBitsPerKey(),
        /* writeBufferSize= */ ByteSize.ofBytes(tuning.memtableBytes()),
        /* targetFileSizeBase= */ ByteSize.ofBytes(tuning.fileBytes()),
        /* maxBytesForLevelBase= */ ByteSize.ofBytes(tuning.baseLevelBytes()),
        /* level0FileNumCompactionTrigger= */ tuning.level0Trigger());
  }

  static Readpool readpool() {
    return new Readpool(/* maxThreadCount= */ 2, /* maxTasks= */ 2048);
  }

  static PessimisticTxn pessimisticTxn() {
    return new PessimisticTxn(
        /* pipelined= */ true,
        /* inMemory= */ true,
        /* inMemoryPeerSizeLimit= */ ByteSize.ofKib(512),
        /* inMemoryInstanceSizeLimit= */ ByteSize.ofMib(100));
  }

  static Log log() {
    return new Log(/* level= */ "info");
  }

  static Security security() {
    return new Security(
        /* caPath= */ "",
        /* certPath= */ "",
        /* keyPath= */ "",
        /* certAllowedCn= */ List.of(),
        /* redactInfoLog= */ false);
  }

  static Tracing tracing() {
    return new Tracing(/* otlpEndpoint= */ "", /* sampleRatio= */ 0.001);
  }

  static DiskSettings disk() {
    return new DiskSettings(
        /* slowThreshold= */ DiskThresholds.DEFAULT.slow(),
        /* hangThreshold= */ DiskThresholds.DEFAULT.hang(),
        /* evictLeaders= */ true,
        /* readThreads= */ 48,
        /* scrubBytesPerSec= */ ByteSize.ofMib(8),
        /* scrubInterval= */ Duration.ofHours(24));
  }

  static LogBackupSettings logBackup() {
    return new LogBackupSettings(
        /* memoryQuota= */ ByteSize.ofBytes(0),
        /* forceFlushTimeout= */ Duration.ofSeconds(60),
        /* forceFlushWaits= */ true);
  }

  static ReplicationSettings replication() {
    return new ReplicationSettings(
        /* maxBandwidth= */ ByteSize.ofBytes(0),
        /* maxBandwidthByStore= */ Map.of(),
        /* retryInterval= */ LinkConfig.DEFAULT.retryInterval(),
        /* maxRetryInterval= */ LinkConfig.DEFAULT.maxRetryInterval(),
        /* mode= */ ReplicationSettings.Mode.MAJORITY,
        /* labelKey= */ "zone",
        /* semiSyncTimeout= */ Duration.ofSeconds(10));
  }
}

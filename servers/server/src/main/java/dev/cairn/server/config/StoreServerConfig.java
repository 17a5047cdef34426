package dev.cairn.server.config;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;
import static dev.cairn.base.config.Online.Effect.NEVER;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;
import dev.cairn.engine.encryption.EncryptedPaths;
import dev.cairn.engine.rocks.RocksdbSettings;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.feature.backup.BackupSettings;
import dev.cairn.server.feature.backup.LogBackupSettings;
import dev.cairn.server.feature.feed.FeedSettings;
import dev.cairn.server.feature.importer.ImportSettings;
import dev.cairn.server.security.SecuritySettings;
import dev.cairn.server.txn.PessimisticTxnSettings;
import dev.cairn.store.config.CoprocessorSettings;
import dev.cairn.store.config.DiskSettings;
import dev.cairn.store.config.RaftEngineSettings;
import dev.cairn.store.config.RaftstoreSettings;
import dev.cairn.store.config.ReadpoolSettings;
import dev.cairn.store.config.ReplicationSettings;
import dev.cairn.store.config.ServerSettings;
import dev.cairn.store.config.SplitSettings;
import dev.cairn.store.config.StorageSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A store's configuration: its top-level keys, and one record for each TOML table. Component names
/// in kebab-case are the keys, for example `[server] addr` and `[storage.block-cache] capacity`.
///
/// @param memoryUsageLimit Total memory that the process may use. 0 means 75% of the machine's
///   memory.
/// @param slowLogThreshold Requests that take at least this long are logged with the time of each
///   stage. 0 disables the slow log.
public record StoreServerConfig(
    @Default("0B") @Online(NEVER) ByteSize memoryUsageLimit,
    @Default("1s") @Online(AT_ONCE) Duration slowLogThreshold,
    ServerSettings server,
    StorageSettings storage,
    PdClientSettings pd,
    RaftstoreSettings raftstore,
    CoprocessorSettings coprocessor,
    SplitSettings split,
    RaftEngineSettings raftEngine,
    RocksdbSettings rocksdb,
    ReadpoolSettings readpool,
    PessimisticTxnSettings pessimisticTxn,
    LogSettings log,
    SecuritySettings security,
    TracingSettings tracing,
    DiskSettings disk,
    ReplicationSettings replication,
    LogBackupSettings logBackup,
    FeedSettings changeFeed,
    ImportSettings import_,
    BackupSettings backup) {

  /// A store on 127.0.0.1:20160 with its data in `data` and its PD on 127.0.0.1:2379.
  public static final StoreServerConfig DEFAULT = ConfigRecords.defaults(StoreServerConfig.class);

  /// Returns a copy with other listen addresses.
  public StoreServerConfig withAddresses(HostPort address, HostPort statusAddress) {
    var addresses = Map.of("addr", address.toString(), "statusAddr", statusAddress.toString());
    return ConfigRecords.copy(this, Map.of("server", ConfigRecords.copy(server, addresses)));
  }

  public StoreServerConfig withDataDir(Path dir) {
    return withStorage(storage.withDataDir(dir));
  }

  public StoreServerConfig withStorage(StorageSettings other) {
    return ConfigRecords.copy(this, Map.of("storage", other));
  }

  public StoreServerConfig withPdEndpoints(List<String> endpoints) {
    return ConfigRecords.copy(
        this, Map.of("pd", ConfigRecords.copy(pd, Map.of("endpoints", endpoints))));
  }

  public Path raftLogDirectory() {
    return raftEngine.directory(storage);
  }

  /// A feature that writes keys or values to further files must add them here.
  public EncryptedPaths encryptedPaths() {
    return new EncryptedPaths(
        storage.dataDir(),
        storage.engineDirectory(),
        raftLogDirectory(),
        List.of("snap", "ingest", "import", "backup-scratch", "WRITE_FENCES", "WRITE_FENCES.new"));
  }
}

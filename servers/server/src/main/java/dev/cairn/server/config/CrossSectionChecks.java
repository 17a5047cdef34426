package dev.cairn.server.config;

import dev.cairn.base.config.Settings;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.rocks.FamilySettings;
import dev.cairn.engine.rocks.RocksdbSettings;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.store.StoreConfig;
import dev.cairn.store.config.ReplicationSettings;
import dev.cairn.store.config.ServerSettings;
import dev.cairn.store.config.StorageSettings;

/// The checks that need the final configuration, because a flag may complete what the file began.
final class CrossSectionChecks {
  private CrossSectionChecks() {}

  /// Rejects settings that would keep a store from starting, also by running the lower modules' own
  /// validation. Throws [CairnException] with CONFIG_INVALID and a message that names the key.
  static void check(StoreServerConfig config, MemoryPlan memory) {
    try {
      checkAddresses(config);
      var _ = config.security().tls();
      checkCompactionTriggers(config.rocksdb(), config.storage().flowControl());
      config.security().encryption().check();
      var _ = StoreConfig.of(Settings.of(() -> config), memory.backlog());
      checkZone(config.replication(), config.server());
      var _ = EngineConfigs.engine(config, memory);
      var _ = EngineConfigs.raftLog(config, memory);
      var _ = config.pessimisticTxn().limits(memory);
    } catch (IllegalArgumentException | CairnException invalid) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID, String.valueOf(invalid.getMessage()), invalid);
    }
  }

  private static void checkZone(ReplicationSettings replication, ServerSettings server) {
    if (replication.mode() == ReplicationSettings.Mode.SEMI_SYNC
        && replication.zone(server).isEmpty()) {
      throw new IllegalArgumentException(
          "replication.mode semi-sync needs a zone: start the store with --labels "
              + replication.labelKey()
              + "=NAME");
    }
  }

  private static void checkAddresses(StoreServerConfig config) {
    var server = config.server();
    var address = checkAddress("addr", server.addr(), server.advertiseAddr());
    if (address.isWildcard() && server.advertiseAddr().isEmpty()) {
      throw new IllegalArgumentException(
          "the store listens on %s, which clients cannot connect to; set %s to a reachable address"
              .formatted(address, describe("advertise-addr")));
    }
    var _ = checkAddress("status-addr", server.statusAddr(), server.advertiseStatusAddr());
    for (var endpoint : config.pd().endpoints()) {
      var _ = HostPort.parseTarget(endpoint, "pd.endpoints (--pd)");
    }
  }

  /// Returns the listen address.
  private static HostPort checkAddress(String key, String listen, String advertised) {
    var address = HostPort.parse(listen, describe(key));
    if (!advertised.isEmpty()) {
      var _ = HostPort.parse(advertised, describe("advertise-" + key));
    }
    return address;
  }

  private static String describe(String key) {
    return "server." + key + " (--" + key + ")";
  }

  /// Writes would be rejected for good if they stopped before a compaction starts. A low threshold
  /// with the default trigger has always been accepted.
  private static void checkCompactionTriggers(
      RocksdbSettings rocksdb, StorageSettings.FlowControl flow) {
    int limit =
        Math.max(flow.l0FilesThreshold(), FamilySettings.DEFAULT.level0FileNumCompactionTrigger());

    if (flow.enable() && rocksdb.level0TriggerMax() > limit) {
      throw new IllegalArgumentException(
          "level0-file-num-compaction-trigger must not be above"
              + " storage.flow-control.l0-files-threshold, or writes stop before a compaction"
              + " starts");
    }
  }
}

package dev.cairn.server.config;

import dev.cairn.rpc.channel.HostPort;
import java.util.List;

/// The checks that need the final configuration, because a flag may complete what the file began.
final class CrossSectionChecks {
  private CrossSectionChecks() {}

  /// Throws [IllegalArgumentException] or `CairnException` with a message that names the key.
  static void check(StoreServerConfig config) {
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
    var _ = config.security().tls();
    checkCompactionTriggers(config.rocksdb(), config.storage().flowControl());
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
      StoreServerConfig.Rocksdb rocksdb, StoreServerConfig.Storage.FlowControl flow) {
    int limit =
        Math.max(flow.l0FilesThreshold(), FamilySettings.DEFAULT.level0FileNumCompactionTrigger());
    for (var family : List.of(rocksdb.defaultcf(), rocksdb.writecf(), rocksdb.lockcf())) {
      if (flow.enable() && family.level0FileNumCompactionTrigger() > limit) {
        throw new IllegalArgumentException(
            "level0-file-num-compaction-trigger must not be above"
                + " storage.flow-control.l0-files-threshold, or writes stop before a compaction"
                + " starts");
      }
    }
  }
}

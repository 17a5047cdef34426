package dev.cairn.embedded;

import static java.util.Map.entry;

import dev.cairn.base.config.ConfigDialect;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.ApiVersion;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.config.PdDialect;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import dev.cairn.server.memory.MemoryPlan;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;

/// The configuration of an embedded cluster's servers: defaults for tests, then the user's
/// settings, then the addresses and directories.
record ServerSettings(int stores, ApiVersion apiVersion, StoreServerConfig store, PdConfig pd) {
  static final String HOST = "127.0.0.1:";

  private static final long HEAP_BYTES_MAX = 512L << 20;
  private static final long DATA_BYTES_MIN = 128L << 20;

  /// A follower starts an election after one to two seconds, which is longer than the pauses of a
  /// busy machine.
  private static final Map<String, String> STORE_DEFAULTS =
      Map.ofEntries(
          entry("raftstore.raft-base-tick-interval", "100ms"),
          entry("raftstore.raft-store-max-leader-lease", "800ms"),
          entry("raftstore.pd-heartbeat-tick-interval", "1s"),
          entry("raftstore.pd-store-heartbeat-tick-interval", "500ms"),
          entry("raftstore.hibernate-regions", "false"),
          entry("replication.max-retry-interval", "500ms"),
          entry("storage.reserve-space", "0B"),
          entry("raft-engine.target-file-size", "8MiB"),
          entry("raft-engine.memory-limit", "8MiB"),
          entry("rocksdb.write-buffer-limit", "16MiB"),
          entry("disk.read-threads", "4"),
          entry("server.grpc-concurrency", "2"));

  /// The stores share a machine, so its load and its free space are no reason to avoid one of them.
  private static final Map<String, String> PD_DEFAULTS =
      Map.of(
          "health-check.cpu.enable", "false",
          "health-check.memory.enable", "false",
          "schedule.low-space-ratio", "1.0");

  /// Prefixes of the keys that users cannot set.
  private static final List<String> STORE_RESERVED =
      List.of(
          "server.addr",
          "server.advertise-",
          "server.status-addr",
          "storage.data-dir",
          "storage.api-version",
          "storage.enable-ttl",
          "raft-engine.dir",
          "pd.endpoints",
          "memory-usage-limit",
          "security.ca-path",
          "security.cert-",
          "security.key-path");

  private static final List<String> PD_RESERVED =
      List.of(
          "data-dir",
          "client-urls",
          "peer-urls",
          "advertise-",
          "initial-cluster",
          "join",
          "force-new-cluster",
          "security.cacert-path",
          "security.cert-",
          "security.key-path");

  /// What one store starts with.
  record StoreSettings(StoreServerConfig config, MemoryPlan memory) {}

  /// Throws [IllegalArgumentException] for an unknown or reserved key and for an invalid value.
  static ServerSettings of(
      int stores,
      ApiVersion apiVersion,
      boolean ttl,
      Map<String, String> store,
      Map<String, String> pd) {
    checkNotReserved("store", store, STORE_RESERVED);
    checkNotReserved("PD", pd, PD_RESERVED);
    boolean v2 = apiVersion == ApiVersion.V2;
    var storeValues = new HashMap<>(STORE_DEFAULTS);
    storeValues.put("storage.api-version", v2 ? "2" : "1");
    storeValues.put("storage.enable-ttl", Boolean.toString(v2 || ttl));
    storeValues.putAll(store);
    var pdValues = new HashMap<>(PD_DEFAULTS);
    pdValues.putAll(pd);
    return new ServerSettings(
        stores,
        apiVersion,
        bind("store", TikvDialect.INSTANCE, StoreServerConfig.DEFAULT, storeValues),
        bind("PD", PdDialect.INSTANCE, PdConfig.defaults(), pdValues));
  }

  private static void checkNotReserved(
      String server, Map<String, String> values, List<String> reserved) {
    for (var key : values.keySet()) {
      if (reserved.stream().anyMatch(key::startsWith)) {
        throw new IllegalArgumentException(
            "the %s setting %s cannot be set: an embedded cluster chooses its addresses, directories and memory limit, has no TLS, and takes the API version and TTL from their own options"
                .formatted(server, key));
      }
    }
  }

  private static <T extends Record> T bind(
      String server, ConfigDialect<T> dialect, T base, Map<String, String> values) {
    var flags =
        values.entrySet().stream()
            .map(value ->
                new ConfigSource.Flag(
                    server + " setting " + value.getKey(), value.getKey(), value.getValue()))
            .toList();
    try {
      var withoutEffect = new TreeSet<String>();
      var bound = dialect.bind(base, withoutEffect, ConfigSource.flags(flags));
      if (!withoutEffect.isEmpty()) {
        LoggerFactory.getLogger(ServerSettings.class).warn(ConfigDialect.warning(withoutEffect));
      }
      return bound;
    } catch (CairnException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  int replicas() {
    return Math.min(stores, pd.replication().maxReplicas());
  }

  PdConfig pdConfig(Path dataDir) {
    return pd.with("data-dir", dataDir.toString()).with("client-urls", "http://" + HOST + 0);
  }

  StoreSettings storeSettings(Path dataDir, String pdAddress, String advertisedAddress) {
    var own =
        Map.of(
            "server.addr",
            HOST + 0,
            "server.status-addr",
            HOST + 0,
            "server.advertise-addr",
            advertisedAddress,
            "storage.data-dir",
            dataDir.toString(),
            "pd.endpoints",
            pdAddress);
    return new StoreSettings(bind("store", TikvDialect.INSTANCE, store, own), memory());
  }

  /// Upper limits, not allocations. Half of the heap is left to the application.
  private MemoryPlan memory() {
    long heap = Math.min(HEAP_BYTES_MAX, Runtime.getRuntime().maxMemory() / 2 / stores);
    long data = Math.max(DATA_BYTES_MIN, 2 * store.storage().blockCache().capacity().bytes());
    return new MemoryPlan(2 * heap + data, heap, heap, data);
  }
}

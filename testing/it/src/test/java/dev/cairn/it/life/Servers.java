package dev.cairn.it.life;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.embedded.internal.LocalServers;
import dev.cairn.embedded.internal.ReadinessWaiter;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.memory.MemoryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The embedded servers of one cluster. Unlike in an `EmbeddedCluster`, PD keeps its address and
/// can restart alone.
final class Servers implements AutoCloseable {
  private static final MemoryPlan MEMORY =
      new MemoryPlan(384L << 20, 128L << 20, 128L << 20, 128L << 20);

  /// A long run would otherwise use up the [FreePorts].
  private static final Queue<String> RELEASED_ADDRESSES = new ConcurrentLinkedQueue<>();

  private final Path directory;
  private final ApiVersion apiVersion;
  private final String pdAddress = newAddress();
  private final List<String> storeAddresses;

  private final List<StoreServer> running = new ArrayList<>();
  private @Nullable LocalServers pd;
  private @Nullable LocalServers stores;
  private @Nullable Path masterKey;

  /// The master key of the data directories, which is the previous one after a change.
  private @Nullable Path storedKey;

  /// A copy of all data directories.
  record Copy(Path directory, @Nullable Path masterKey) {}

  Servers(Path directory, ApiVersion apiVersion, int stores) {
    this.directory = directory;
    this.apiVersion = apiVersion;
    this.storeAddresses = Stream.generate(Servers::newAddress).limit(stores).toList();
  }

  private static String newAddress() {
    return Objects.requireNonNullElseGet(
        RELEASED_ADDRESSES.poll(), () -> "127.0.0.1:" + FreePorts.next());
  }

  String pdAddress() {
    return pdAddress;
  }

  List<String> storeAddresses() {
    return storeAddresses;
  }

  /// Returns once every Region has a leader and all its replicas.
  void start() {
    startPd(/* forceNewCluster= */ false);
    stores = new LocalServers("stores", 1);

    for (var address : storeAddresses) {
      var config =
          bind(StoreServerConfig.DEFAULT, storeSettings(address))
              .withDataDir(directory.resolve("store-" + running.size()))
              .withPdEndpoints(List.of(pdAddress));
      running.add(stores.startStore(config, MEMORY));
    }
    storedKey = masterKey;
    try (var connection = connect()) {
      var goal = new ReadinessWaiter.Goal("cluster", running.size(), running.size(), true);
      new ReadinessWaiter(connection.pd(), goal, stores.failure()).await(_ -> {});
    }
  }

  private String storeSettings(String address) {
    boolean isV2 = apiVersion == ApiVersion.V2;
    return """
    server.addr = '%s'
    server.status-addr = '127.0.0.1:0'
    server.shutdown-wait = '0s'
    storage.api-version = %d
    storage.enable-ttl = %b
    storage.reserve-space = '0B'
    storage.flow-control.enable = false
    backup.allow-plaintext = true
    disk.scrub-bytes-per-sec = '0B'
    raftstore.pd-store-heartbeat-tick-interval = '2s'
    raft-engine.target-file-size = '1MiB'
    rocksdb.write-buffer-limit = '16MiB'
    """
        .formatted(address, isV2 ? 2 : 1, isV2);
  }

  ClusterConnection connect() {
    return ClusterConnection.connect(List.of(pdAddress), RealCluster.DEADLINE, 1);
  }

  private void startPd(boolean forceNewCluster) {
    var settings =
        """
        data-dir = '%s'
        client-urls = 'http://%s'
        force-new-cluster = %b
        replication.max-replicas = %d
        health-check.cpu.enable = false
        health-check.memory.enable = false
        schedule.low-space-ratio = 1.0
        """
            .formatted(directory.resolve("pd"), pdAddress, forceNewCluster, storeAddresses.size());
    pd = new LocalServers("PD", 1);
    var _ = pd.startPd(bind(PdConfig.defaults(), settings), List.of());
  }

  private <T extends Record> T bind(T defaults, String settings) {
    var toml = new StringBuilder(settings);
    if (masterKey != null) {
      toml.append("[security.encryption]\ndata-encryption-method = 'aes256-ctr'\n");
      toml.append("master-key = { type = 'file', path = '%s' }\n".formatted(masterKey));
    }
    if (storedKey != null && !storedKey.equals(masterKey)) {
      toml.append("previous-master-key = { type = 'file', path = '%s' }\n".formatted(storedKey));
    }
    return ConfigBinder.bind(defaults, ConfigSource.toml("settings", toml.toString()));
  }

  void forceNewPdCluster() {
    stopPd();
    startPd(/* forceNewCluster= */ true);
  }

  void replacePdWithEmptyOne() throws IOException {
    stopPd();
    SystemEnv.create().disk().deleteRecursively(directory.resolve("pd"));
    startPd(/* forceNewCluster= */ false);
  }

  /// The first key turns encryption on.
  void changeMasterKey(Path key) {
    stop();
    masterKey = key;
    start();
  }

  Copy copyTo(Path target) throws IOException {
    stop();
    try (var files = Files.walk(directory)) {
      for (var file : files.toList()) {
        Files.copy(file, target.resolve(directory.relativize(file)));
      }
    }
    start();
    return new Copy(target, masterKey);
  }

  void goBackTo(Copy copy) throws IOException {
    stop();
    SystemEnv.create().disk().deleteRecursively(directory);
    Files.move(copy.directory(), directory);
    storedKey = copy.masterKey();
    start();
  }

  /// Stops the stores without a flush, and then PD.
  void crash() {
    if (stores != null) {
      running.forEach(stores::abort);
    }
    stop();
  }

  private void stop() {
    running.clear();
    if (stores != null) {
      stores.close();
    }
    stopPd();
  }

  private void stopPd() {
    if (pd != null) {
      pd.close();
    }
  }

  @Override
  public void close() {
    crash();

    RELEASED_ADDRESSES.add(pdAddress);
    RELEASED_ADDRESSES.addAll(storeAddresses);
  }
}

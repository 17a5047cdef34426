package dev.cairn.tools.drill;

import com.google.protobuf.ByteString;
import dev.cairn.client.CairnClient;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.io.TempDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A drill's own cluster from start to clean-up, which also happens on Ctrl-C.
final class DrillCluster implements AutoCloseable {
  /// Longer than that of the workload, because all servers have just started.
  private static final Duration SPLIT_TIMEOUT = Duration.ofMinutes(2);

  private static final int SPLIT_RETRIES = 8;

  private final Path directory;
  private final boolean temporary;
  private final Consumer<String> warn;
  private final ServerProcessGroup fleet;
  private final ClusterConnection connection;
  private final ClusterHealthWaiter health;
  private final JsonHttpClient http = JsonHttpClient.local(DrillWorkload.TIMEOUT);
  private final AtomicBoolean stopped = new AtomicBoolean();
  private volatile @Nullable CairnClient client;

  /// @param dataDir where to keep data and logs, null for a temporary directory
  /// @param preload see [DiskFault]
  DrillCluster(
      ServerLauncher launcher,
      DrillKind kind,
      int stores,
      @Nullable Path dataDir,
      @Nullable Path preload,
      Consumer<String> warn) {
    this.directory =
        dataDir == null ? TempDirectory.create("cairn-drill-") : dataDir.toAbsolutePath();
    this.temporary = dataDir == null;
    this.warn = warn;
    this.fleet = new ServerProcessGroup(launcher, directory, kind, stores, preload);
    this.connection = ClusterConnection.connect(fleet.pdAddresses(), DrillWorkload.TIMEOUT, 1);
    this.health = new ClusterHealthWaiter(fleet, connection, http);
  }

  /// Starts all processes, then splits at these keys and scatters the Regions.
  void start(List<ByteString> splitKeys, Consumer<String> progress) {
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "shutdown"));
    progress.accept(
        "Starting %d PD members and %d stores"
            .formatted(fleet.pds().size(), fleet.stores().size()));
    fleet.startPds();
    health.awaitPds();
    fleet.start();
    health.awaitHealthy(false);
    try (var setup = ClusterConnection.connect(fleet.pdAddresses(), SPLIT_TIMEOUT, 1)) {
      while (!splitKeys.isEmpty()
          && PdClient.await(setup.pd().splitRegions(splitKeys, SPLIT_RETRIES, true)) < 100) {
        progress.accept("Splitting and scattering Regions");
      }
    }
    health.awaitHealthy(false);
    client = DrillWorkload.connect(fleet.pdAddresses());
  }

  CairnClient client() {
    return Objects.requireNonNull(client, "the cluster has not started");
  }

  ServerProcessGroup fleet() {
    return fleet;
  }

  ClusterConnection connection() {
    return connection;
  }

  ClusterHealthWaiter health() {
    return health;
  }

  private void stop() {
    if (stopped.compareAndSet(false, true)) {
      fleet.close();
      if (temporary) {
        TempDirectory.remove(directory, warn);
      }
    }
  }

  @Override
  public void close() {
    if (client != null) {
      client().close();
    }
    http.close();
    connection.close();
    stop();
  }
}

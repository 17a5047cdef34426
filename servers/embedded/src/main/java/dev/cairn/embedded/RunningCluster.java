package dev.cairn.embedded;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.embedded.internal.LocalServers;
import dev.cairn.embedded.internal.ReadinessWaiter;
import dev.cairn.engine.rocks.RocksLibrary;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import kvproto.pdpb.Region;
import org.jspecify.annotations.Nullable;

/// Owns the directory, the servers and the PD connection of an embedded cluster.
final class RunningCluster implements ClusterHost {
  private static final Duration PD_TIMEOUT = Duration.ofSeconds(30);
  private static final int SPLIT_RETRIES = 2;

  private final Deque<Runnable> closeActions = new ArrayDeque<>();
  private final List<EmbeddedStore> stores = new ArrayList<>();
  private final Path directory;
  private final String pdAddress;
  private final PdClient pd;
  private final ReadinessWaiter waiter;

  /// Starts the cluster in `keptDirectory`, or in a temporary directory if that is null.
  RunningCluster(ServerSettings settings, @Nullable Path keptDirectory) {
    boolean ready = false;
    try {
      directory = keptDirectory == null ? createTemporaryDirectory() : keptDirectory;
      checkNoStoreIsLeftOut(directory, settings.stores());
      // In a new JVM, unpacking the native library overlaps with loading PD's classes.
      SystemEnv.create().loops().spawn("load-engine", RocksLibrary::preload);
      var servers = new LocalServers("cluster", settings.store().server().grpcConcurrency());
      closeActions.push(servers::close);
      pdAddress = servers.startPd(settings.pdConfig(directory.resolve("pd")), List.of());
      var connection = ClusterConnection.connect(List.of(pdAddress), PD_TIMEOUT, 1);
      closeActions.push(connection::close);
      pd = connection.pd();
      for (int number = 1; number <= settings.stores(); number++) {
        addStore(servers, settings, storeDirectory(directory, number));
      }
      LocalServers.startStores(stores.size(), index -> stores.get(index).start());
      var goal =
          new ReadinessWaiter.Goal(
              "cluster", settings.stores(), settings.replicas(), /* allRegions= */ true);
      waiter = new ReadinessWaiter(pd, goal, servers.failure());
      if (settings.apiVersion() == ApiVersion.V2) {
        new Keyspaces(this).awaitRegions(Keyspaces.DEFAULT);
      }
      awaitReady();
      ready = true;
    } finally {
      if (!ready) {
        close();
      }
    }
  }

  private static Path storeDirectory(Path directory, int number) {
    return directory.resolve("store-" + number);
  }

  /// Without all its stores, an existing cluster might never get a quorum.
  private static void checkNoStoreIsLeftOut(Path directory, int stores) {
    if (Files.exists(storeDirectory(directory, stores + 1))) {
      throw new IllegalArgumentException(
          directory + " holds a cluster with more stores than " + stores);
    }
  }

  private Path createTemporaryDirectory() {
    try {
      var created = Files.createTempDirectory("cairn-embedded-");
      closeActions.push(() -> delete(created));
      return created;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary directory", e);
    }
  }

  private static void delete(Path directory) {
    try {
      SystemEnv.create().disk().deleteRecursively(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory, e);
    }
  }

  private void addStore(LocalServers servers, ServerSettings settings, Path dataDir) {
    var store =
        new EmbeddedStore(
            servers,
            address -> settings.storeSettings(dataDir, pdAddress, address),
            previousPort(dataDir));
    closeActions.push(store::close);
    stores.add(store);
  }

  /// The port that the store had in an earlier run, or 0. The other stores would try it for several
  /// seconds.
  private int previousPort(Path dataDir) {
    if (!Files.exists(dataDir) || !PdClient.await(pd.isBootstrapped())) {
      return 0;
    }
    return PdClient.await(pd.stores(false)).stream()
        .filter(store -> store.getDeployPath().equals(dataDir.toString()))
        .mapToInt(store -> HostPort.parse(store.getAddress(), "a store's address").port())
        .findFirst()
        .orElse(0);
  }

  @Override
  public <T> T call(Call<T> call) {
    return call.on(this);
  }

  void repair() {
    stores.forEach(EmbeddedStore::heal);
    stores.forEach(EmbeddedStore::resumeDisk);
    stores.forEach(EmbeddedStore::start);
    awaitReady();
  }

  Path directory() {
    return directory;
  }

  String pdAddress() {
    return pdAddress;
  }

  PdClient pd() {
    return pd;
  }

  ReadinessWaiter waiter() {
    return waiter;
  }

  List<EmbeddedStore> stores() {
    return stores;
  }

  EmbeddedStore store(long id) {
    return stores.stream()
        .filter(store -> store.id() == id)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "there is no store "
                    + id
                    + "; the store ids are "
                    + stores.stream().map(EmbeddedStore::id).toList()));
  }

  /// Also asks the leaders, because PD's view can be from before a fault.
  void awaitReady() {
    waiter.await(unused -> {});
    waiter.awaitCondition(() ->
        PdClient.await(pd.scanRegions(ByteString.EMPTY, ByteString.EMPTY, 0)).stream()
            .filter(region -> !hasConfirmedLeader(region))
            .map(region -> "Region " + region.getRegion().getId() + " has no leader")
            .findFirst()
            .orElse(""));
  }

  /// Whether the leader that PD knows is on a store that has no fault and agrees.
  boolean hasConfirmedLeader(Region region) {
    return stores.stream()
        .anyMatch(store ->
            store.id() == region.getLeader().getStoreId()
                && !store.hasFault()
                && store.leads(region.getRegion().getId()));
  }

  /// Splits at keys in stored form.
  void split(List<ByteString> keys) {
    if (!keys.isEmpty()) {
      waiter.awaitCondition(() -> {
        long percentage =
            PdClient.await(pd.splitRegions(keys, SPLIT_RETRIES, /* scatter= */ false));
        return percentage == 100 ? "" : "only " + percentage + "% of the splits are done";
      });
    }
  }

  /// Runs every close action, even if one fails or the thread is interrupted.
  @Override
  public void close() {
    // An interrupted thread would not wait for the servers' threads to end.
    boolean interrupted = Thread.interrupted();
    try {
      closeRemaining();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void closeRemaining() {
    if (!closeActions.isEmpty()) {
      try {
        closeActions.pop().run();
      } finally {
        closeRemaining();
      }
    }
  }
}

package dev.cairn.embedded;

import static java.util.Objects.requireNonNull;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.routing.KeyCodec;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// PD and stores inside this JVM, on free loopback ports, with faults for tests. Thread-safe.
///
/// ```
/// try (var cluster = EmbeddedCluster.start()) {
///   cluster.client().txn().execute(txn -> txn.put("account", "100"));
///   long store = cluster.killLeader("account");
///   cluster.client().transact(txn -> txn.get("account"));
///   cluster.restart(store);
/// }
/// ```
///
/// Causing a fault that is already active, or ending one that is not, does nothing. An unknown
/// store id throws [IllegalArgumentException], and calls on a closed cluster throw
/// [IllegalStateException]. Methods that wait give up after two minutes.
public final class EmbeddedCluster implements AutoCloseable {
  private final ServerSettings settings;
  private final RunningCluster running;
  private @Nullable CairnClient client;
  private boolean hadFault;
  private volatile boolean closed;

  EmbeddedCluster(ServerSettings settings, RunningCluster running) {
    this.settings = settings;
    this.running = running;
  }

  /// Starts three stores with API V1 in a temporary directory.
  public static EmbeddedCluster start() {
    return builder().start();
  }

  /// Returns a builder for other settings.
  public static EmbeddedClusterBuilder builder() {
    return new EmbeddedClusterBuilder();
  }

  /// The argument for [CairnClient#connect].
  public String pdAddresses() {
    return running().pdAddress();
  }

  /// The directory that holds the data of all servers.
  public Path directory() {
    return running().directory();
  }

  /// A shared client with the default settings and the cluster's API version. Do not close it; the
  /// cluster does.
  public synchronized CairnClient client() {
    var addresses = pdAddresses();
    if (client == null) {
      client = CairnClient.builder(addresses).apiVersion(settings.apiVersion()).connect();
    }
    return client;
  }

  /// The ids of all stores, including killed ones.
  public List<Long> storeIds() {
    return running().stores().stream().map(EmbeddedStore::id).toList();
  }

  /// Creates a keyspace of API V2, and returns when it has its own Regions.
  public void createKeyspace(String name) {
    keyspaces().create(requireNonNull(name, "name is null"));
  }

  /// The Regions of raw keys; with API V2, in the default keyspace.
  public Regions rawRegions() {
    return isV2() ? rawRegions(Keyspaces.DEFAULT) : new Regions(this, KeyCodec.RAW);
  }

  /// The Regions of the raw keys in a keyspace of API V2.
  public Regions rawRegions(String keyspace) {
    return new Regions(this, KeyCodec.raw(keyspaceId(keyspace)));
  }

  /// The Regions of transactional keys; with API V2, in the default keyspace.
  public Regions txnRegions() {
    if (!settings.hasTransactions()) {
      throw new IllegalStateException("API V1 with TTL has no transactional keys");
    }
    return isV2() ? txnRegions(Keyspaces.DEFAULT) : new Regions(this, KeyCodec.TXN);
  }

  /// The Regions of the transactional keys in a keyspace of API V2.
  public Regions txnRegions(String keyspace) {
    return new Regions(this, KeyCodec.txn(keyspaceId(keyspace)));
  }

  /// Short for [Regions#leaderOf(String)] on [#txnRegions()], or on [#rawRegions()] if TTL has
  /// disabled transactions. With API V1, both kinds share one Region until it splits.
  public long leaderOf(String key) {
    return defaultRegions().leaderOf(key);
  }

  /// Short for [Regions#killLeader(String)], on the same keys as [#leaderOf].
  public long killLeader(String key) {
    return defaultRegions().killLeader(key);
  }

  /// Short for [Regions#splitAt(String...)], on the same keys as [#leaderOf].
  public void splitAt(String... keys) {
    defaultRegions().splitAt(keys);
  }

  /// Stops a store abruptly: its connections drop, and it hands over no leadership. This ends its
  /// other faults. Unlike in a power failure, writes that were not synced are kept.
  public synchronized void kill(long store) {
    store(store).kill();
    hadFault = true;
  }

  /// Starts a killed store with its data and its address. Returns when it serves; its replicas may
  /// still be catching up.
  public synchronized void restart(long store) {
    store(store).start();
  }

  /// Cuts a running store off from the other stores, PD and all clients, in both directions. Its
  /// connections stall, as with total packet loss.
  public synchronized void partition(long store) {
    store(store).partition();
    hadFault = true;
  }

  /// Ends a partition. Data that was held back is delivered if its connection is still open.
  public synchronized void heal(long store) {
    store(store).heal();
  }

  /// Makes the syncs of a running store block, so that it cannot persist its Raft log. Its network
  /// and its reads keep working.
  public synchronized void hangDisk(long store) {
    store(store).hangDisk();
    hadFault = true;
  }

  /// Lets the syncs of a store complete.
  public synchronized void resumeDisk(long store) {
    store(store).resumeDisk();
  }

  /// Ends all faults, and waits until every Region has a leader and all its replicas.
  public synchronized void repair() {
    var stores = running().stores();
    if (hadFault) {
      stores.forEach(EmbeddedStore::heal);
      stores.forEach(EmbeddedStore::resumeDisk);
      stores.forEach(EmbeddedStore::start);
      running.awaitReady();
      hadFault = false;
    }
  }

  private boolean isV2() {
    return settings.apiVersion() == ApiVersion.V2;
  }

  private Regions defaultRegions() {
    return settings.hasTransactions() ? txnRegions() : rawRegions();
  }

  private int keyspaceId(String name) {
    return keyspaces().idOf(requireNonNull(name, "keyspace is null"));
  }

  private Keyspaces keyspaces() {
    if (!isV2()) {
      throw new IllegalStateException("keyspaces need API V2, but the cluster has API V1");
    }
    return new Keyspaces(running());
  }

  RunningCluster running() {
    if (closed) {
      throw new IllegalStateException("the embedded cluster is closed");
    }
    return running;
  }

  EmbeddedStore store(long id) {
    return running().store(id);
  }

  /// Closes the shared client, stops the servers and deletes a temporary directory. Faults may be
  /// active. Closing again does nothing.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try (running) {
      if (client != null) {
        client.close();
      }
    }
  }
}

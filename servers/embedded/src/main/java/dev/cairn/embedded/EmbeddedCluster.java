package dev.cairn.embedded;

import static java.util.Objects.requireNonNull;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// PD and stores on free loopback ports, with faults for tests. They run inside this JVM, or in a
/// [child process][EmbeddedClusterBuilder#separateProcess]. Thread-safe.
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
  private final ClusterSpec settings;
  private final ClusterHost host;
  private @Nullable CairnClient client;
  private boolean hadFault;
  private volatile boolean closed;

  EmbeddedCluster(ClusterSpec settings, ClusterHost host) {
    this.settings = settings;
    this.host = host;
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
    return host().call(cluster -> cluster.pdAddress());
  }

  /// The directory that holds the data of all servers.
  public Path directory() {
    return Path.of(host().<String>call(cluster -> cluster.directory().toString()));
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
    return host().call(cluster -> cluster.stores().stream().map(EmbeddedStore::id).toList());
  }

  /// Creates a keyspace of API V2, and returns when it has its own Regions.
  public void createKeyspace(String name) {
    checkHasKeyspaces();
    requireNonNull(name, "name is null");
    host().run(cluster -> new Keyspaces(cluster).create(name));
  }

  /// The Regions of raw keys; with API V2, in the default keyspace.
  public Regions rawRegions() {
    return isV2() ? rawRegions(Keyspaces.DEFAULT) : new Regions(this, RegionLookup.raw(null));
  }

  /// The Regions of the raw keys in a keyspace of API V2.
  public Regions rawRegions(String keyspace) {
    return new Regions(this, RegionLookup.raw(keyspaceId(keyspace)));
  }

  /// The Regions of transactional keys; with API V2, in the default keyspace.
  public Regions txnRegions() {
    if (!settings.hasTransactions()) {
      throw new IllegalStateException("API V1 with TTL has no transactional keys");
    }
    return isV2() ? txnRegions(Keyspaces.DEFAULT) : new Regions(this, RegionLookup.txn(null));
  }

  /// The Regions of the transactional keys in a keyspace of API V2.
  public Regions txnRegions(String keyspace) {
    return new Regions(this, RegionLookup.txn(keyspaceId(keyspace)));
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
    host().run(cluster -> cluster.store(store).kill());
    hadFault = true;
  }

  /// Starts a killed store with its data and its address. Returns when it serves; its replicas may
  /// still be catching up.
  public synchronized void restart(long store) {
    host().run(cluster -> cluster.store(store).start());
  }

  /// Cuts a running store off from the other stores, PD and all clients, in both directions. Its
  /// connections stall, as with total packet loss.
  public synchronized void partition(long store) {
    host().run(cluster -> cluster.store(store).partition());
    hadFault = true;
  }

  /// Ends a partition. Data that was held back is delivered if its connection is still open.
  public synchronized void heal(long store) {
    host().run(cluster -> cluster.store(store).heal());
  }

  /// Makes the syncs of a running store block, so that it cannot persist its Raft log. Its network
  /// and its reads keep working.
  public synchronized void hangDisk(long store) {
    host().run(cluster -> cluster.store(store).hangDisk());
    hadFault = true;
  }

  /// Lets the syncs of a store complete.
  public synchronized void resumeDisk(long store) {
    host().run(cluster -> cluster.store(store).resumeDisk());
  }

  /// Ends all faults, and waits until every Region has a leader and all its replicas.
  public synchronized void repair() {
    var open = host();
    if (hadFault) {
      open.run(cluster -> cluster.repair());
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
    checkHasKeyspaces();
    requireNonNull(name, "keyspace is null");
    return host().call(cluster -> new Keyspaces(cluster).idOf(name));
  }

  private void checkHasKeyspaces() {
    if (!isV2()) {
      throw new IllegalStateException("keyspaces need API V2, but the cluster has API V1");
    }
  }

  ClusterHost host() {
    if (closed) {
      throw new IllegalStateException("the embedded cluster is closed");
    }
    return host;
  }

  /// Closes the shared client, stops the servers and deletes a temporary directory. Faults may be
  /// active. Closing again does nothing.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try (host) {
      if (client != null) {
        client.close();
      }
    }
  }
}

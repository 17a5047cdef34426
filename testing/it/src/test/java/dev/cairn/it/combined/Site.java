package dev.cairn.it.combined;

import static dev.cairn.it.cluster.RealCluster.DEADLINE;
import static dev.cairn.it.cluster.RealCluster.awaiting;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.it.cluster.Caller;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One PD and two API V2 stores in this JVM, with their own certificate authority and roles. Each
/// Region has one replica, which saves processor time.
final class Site implements AutoCloseable {
  static final Keyspace KEYSPACE = Keyspace.SHARED;

  private final String name;
  private final RealCluster cluster;
  private @Nullable CairnClient client;

  /// Starts the servers.
  Site(String name) {
    this.name = name;
    this.cluster =
        RealCluster.withStores(2)
            .replicas(1)
            .apiV2()
            .tls(Role.ADMIN.toString(), Role.WRITER.toString())
            .roles(Role.file())
            .inProcess()
            .start();
  }

  private Caller admin() {
    return cluster.as(Role.ADMIN.toString());
  }

  /// The administrator's flags. `tlsPrefix` is `--` or `--to-`.
  List<String> flags(String addressFlag, String tlsPrefix) {
    return flags(addressFlag, tlsPrefix, Role.ADMIN);
  }

  List<String> flags(String addressFlag, String tlsPrefix, Role role) {
    var flags = new ArrayList<>(List.of(addressFlag + "=" + cluster.pdAddresses()));
    flags.addAll(cluster.as(role.toString()).tlsFlags(tlsPrefix));
    return flags;
  }

  void createKeyspace() {
    admin().cairn("ctl", "keyspace", "create", KEYSPACE.toString(), "--timeout=5m").assertSuccess();
  }

  /// Divides the accounts and the raw registers among Regions, and scatters those.
  void split() {
    List<ByteString> keys =
        List.of(
            SecuredSite.stored(KeyCodec.raw(KEYSPACE.id()), Registers.splitKey(Registers.RAW)),
            SecuredSite.stored(KeyCodec.txn(KEYSPACE.id()), Bank.MAIN.splitKey()));
    try (var admin = admin().connect(DEADLINE)) {
      awaiting("the splits")
          .until(() -> PdClient.await(admin.pd().splitRegions(keys, 8, true)) > 0);
    }
  }

  void advanceTimestamps(Duration lead) {
    long target = client().txn().timestamp() + Timestamps.ofMillis(lead.toMillis());
    var body = "{\"tso\": \"" + target + "\", \"force-use-larger\": true}";
    admin().send("POST", cluster.pdAddresses() + "/pd/api/v1/admin/reset-ts", body).assertOk();
  }

  /// The client of the role read-write. The keyspace must exist.
  synchronized CairnClient client() {
    if (client == null) {
      client = cluster.as(Role.WRITER.toString()).client().keyspace(KEYSPACE.toString()).connect();
    }
    return client;
  }

  /// Whether a raw write or a transaction succeeds in any Region of the load.
  boolean takesAnyWrite() {
    return probes().anyMatch(Site::succeeds);
  }

  boolean takesAllWrites() {
    return probes().allMatch(Site::succeeds);
  }

  private Stream<Runnable> probes() {
    return Stream.of("a-probe", "z-probe")
        .flatMap(key ->
            Stream.<Runnable>of(
                () -> client().raw().put(key, name),
                () -> client().txn().execute(txn -> txn.put(key, name))));
  }

  private static boolean succeeds(Runnable write) {
    try {
      write.run();
      return true;
    } catch (RejectedException e) {
      if (!isFenced(e)) {
        throw e;
      }
      return false;
    }
  }

  /// Whether a write fence has caused the error.
  static boolean isFenced(CairnException e) {
    return e instanceof RejectedException && String.valueOf(e.getMessage()).contains("write fence");
  }

  @Override
  public String toString() {
    return name;
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
    }
    cluster.close();
  }
}

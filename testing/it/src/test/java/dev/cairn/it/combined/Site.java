package dev.cairn.it.combined;

import static dev.cairn.it.cluster.RealCluster.DEADLINE;
import static dev.cairn.it.cluster.RealCluster.awaiting;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.CairnClient;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.CairnProcess;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One PD and two API V2 stores in this JVM, with their own certificate authority and roles. Each
/// Region has one replica, which saves processor time.
final class Site implements AutoCloseable {
  static final Keyspace KEYSPACE = Keyspace.SHARED;

  private static final int STORES = 2;
  private static final String HOST = "127.0.0.1:";

  private final String name;
  private final Path home;
  private final Openssl authority;
  private final String pd = HOST + FreePorts.next();
  private final List<CairnProcess> servers = new ArrayList<>();
  private @Nullable CairnClient client;

  /// Starts the servers, without waiting for them.
  Site(String name, Path parent) throws IOException {
    this.name = name;
    this.home = Files.createDirectory(parent.resolve(name));
    this.authority = new Openssl(home);
    for (var role : List.of(Role.MEMBER, Role.ADMIN, Role.WRITER)) {
      authority.issue(role.toString(), role.toString());
    }
    Files.writeString(home.resolve("roles.toml"), Role.file());
    start(
        "pd",
        "cacert-path",
        "pd",
        "--client-urls=https://" + pd,
        "--set=replication.max-replicas=1");
    for (int i = 1; i <= STORES; i++) {
      start(
          "store-" + i,
          "ca-path",
          "store",
          "--pd=" + pd,
          "--addr=" + HOST + FreePorts.next(),
          "--status-addr=" + HOST + FreePorts.next(),
          "--set=storage.api-version=2",
          "--set=storage.enable-ttl=true");
    }
  }

  private void start(String server, String authorityKey, String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.add("--data-dir=" + home.resolve(server));
    line.add("--set=security." + authorityKey + "=" + authority.file("ca.pem"));
    line.add("--set=security.cert-path=" + authority.file(Role.MEMBER + ".pem"));
    line.add("--set=security.key-path=" + authority.file(Role.MEMBER + ".key"));
    line.add("--set=security.roles-path=" + home.resolve("roles.toml"));
    var process = new CairnProcess(server, home.resolve(server + ".log"), line);
    process.runInProcess();
    process.start();
    servers.add(process);
  }

  void awaitStores() {
    try (var admin = admin()) {
      awaiting("the stores of " + name)
          .failFast("a server has exited", () -> servers.stream().anyMatch(CairnProcess::hasExited))
          .ignoreExceptionsInstanceOf(CairnException.class)
          .until(() -> PdClient.await(admin.pd().stores(false)).size() == STORES);
    }
  }

  private ClusterConnection admin() {
    var tls =
        new TlsConfig(
            authority.file("ca.pem"),
            authority.file(Role.ADMIN + ".pem"),
            authority.file(Role.ADMIN + ".key"),
            List.of());
    return ClusterConnection.connect(List.of(pd), DEADLINE, 1, Tls.once(tls));
  }

  /// The administrator's flags. `tlsPrefix` is `--` or `--to-`.
  List<String> flags(String addressFlag, String tlsPrefix) {
    return flags(addressFlag, tlsPrefix, Role.ADMIN);
  }

  List<String> flags(String addressFlag, String tlsPrefix, Role role) {
    return List.of(
        addressFlag + "=" + pd,
        tlsPrefix + "ca-path=" + authority.file("ca.pem"),
        tlsPrefix + "cert-path=" + authority.file(role + ".pem"),
        tlsPrefix + "key-path=" + authority.file(role + ".key"));
  }

  void createKeyspace() {
    var line = Stream.of("ctl", "keyspace", "create", KEYSPACE.toString(), "--timeout=5m");
    Command.cairn(Stream.concat(line, flags("--pd", "--").stream()).toList()).assertSuccess();
  }

  /// Divides the accounts and the raw registers among Regions, and scatters those.
  void split() {
    List<ByteString> keys =
        List.of(
            SecuredCluster.stored(KeyCodec.raw(KEYSPACE.id()), Registers.splitKey(Registers.RAW)),
            SecuredCluster.stored(KeyCodec.txn(KEYSPACE.id()), Bank.MAIN.splitKey()));
    try (var admin = admin()) {
      awaiting("the splits")
          .until(() -> PdClient.await(admin.pd().splitRegions(keys, 8, true)) > 0);
    }
  }

  void advanceTimestamps(Duration lead) {
    long target = client().txn().timestamp() + Timestamps.ofMillis(lead.toMillis());
    var body = "{\"tso\": \"" + target + "\", \"force-use-larger\": true}";
    try (var http = new Http(authority.sslContext(Role.ADMIN.toString()), DEADLINE, DEADLINE)) {
      http.send("POST", "https://" + pd + "/pd/api/v1/admin/reset-ts", body).assertOk();
    }
  }

  /// The client of the role read-write. The keyspace must exist.
  synchronized CairnClient client() {
    if (client == null) {
      client =
          CairnClients.patient(pd)
              .tls(
                  home.resolve("ca.pem"),
                  home.resolve(Role.WRITER + ".pem"),
                  home.resolve(Role.WRITER + ".key"))
              .keyspace(KEYSPACE.toString())
              .connect();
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
    servers.reversed().forEach(CairnProcess::close);
  }
}

package dev.cairn.it.combined;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.backup.cluster.LogTaskAdmin;
import dev.cairn.base.error.CairnException;
import dev.cairn.benchmarks.br.BrClient;
import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.client.routing.KeyCodec;
import dev.cairn.http.HttpApiServer;
import dev.cairn.it.cluster.Caller;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.HostPlacement;
import dev.cairn.it.hosts.Network;
import dev.cairn.rpc.placement.BreakClient;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.tools.io.PdHttpClient;
import dev.cairn.tools.transfer.ServiceSafePoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kvproto.kvrpcpb.APIVersion;

/// Three PD members and three stores on their own hosts, with mutual TLS, roles and encryption, and
/// an administrator's access to them.
final class SecuredSite implements AutoCloseable {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
  private static final int SPLIT_RETRIES = 8;
  private static final String ENCRYPTION_METHOD = "aes256-ctr";

  private final RealCluster servers;
  private final ClusterConnection admin;

  /// Starts no server.
  SecuredSite(Network network, Settings settings) throws IOException {
    var masterKey = Files.writeString(network.home().resolve("master.key"), settings.masterKey());
    servers =
        RealCluster.withStores(3)
            .pds(3)
            .on(new HostPlacement(network, settings::addressing))
            .tls(Stream.of(Role.values()).map(Role::toString).toArray(String[]::new))
            .roles(Role.file())
            .diskFaults()
            .pdSettings(settings.pd())
            .storeSettings(settings::store)
            .settings(
                "security.encryption.data-encryption-method=" + ENCRYPTION_METHOD,
                "security.encryption.data-key-rotation-period=3s",
                "security.encryption.master-key.type=file",
                "security.encryption.master-key.path=" + masterKey)
            .build();
    servers.authority().issue(LeakedCertificate.NAME, Role.ADMIN.toString());
    admin = connect(Role.ADMIN.toString());
  }

  /// Connects with the certificate in the files `name`. The caller closes the connection.
  ClusterConnection connect(String name) {
    return servers.as(name).connect(QUERY_TIMEOUT);
  }

  Caller as(Role role) {
    return servers.as(role.toString());
  }

  /// The administrator's BR. The caller closes it.
  BrClient br() {
    return new BrClient(
        servers.pdAddresses(), as(Role.ADMIN).tls(), APIVersion.V2, RealCluster.DEADLINE);
  }

  RealCluster servers() {
    return servers;
  }

  CairnClientBuilder client(Role role, Keyspace keyspace) {
    return client(role).keyspace(keyspace.toString());
  }

  private CairnClientBuilder client(Role role) {
    return as(role)
        .withTls(CairnClient.builder(servers.pdAddresses()))
        .connectTimeout(RealCluster.DEADLINE);
  }

  /// An HTTP server for [Keyspace#SHARED] in this JVM, not yet started.
  HttpApiServer httpServer(Duration timeout) {
    return as(Role.PROXY)
        .httpServer(Keyspace.SHARED.toString(), () -> client(Role.PROXY).timeout(timeout));
  }

  Http httpClient(Role role) {
    return as(role).http(RealCluster.DEADLINE);
  }

  Path home() {
    return servers.home();
  }

  String gatewaySettings(Role role, Keyspace keyspace) {
    var files = as(role).files();
    return "[cairn]\npd = ['%s']\nkeyspace = '%s'\ntls = { ca-path = '%s', cert-path = '%s', key-path = '%s' }"
        .formatted(
            servers.pdAddresses().replace(",", "','"),
            keyspace,
            files.caPath(),
            files.certPath(),
            files.keyPath());
  }

  /// Runs a `cairn` command as the administrator, in this JVM. It must succeed.
  String cairn(String... arguments) {
    return run(arguments).checkedOutput();
  }

  /// Repeats a command that a PD election can interrupt. An earlier attempt may have done its work.
  void cairnUntilDone(String... arguments) {
    RealCluster.awaiting("cairn " + String.join(" ", arguments))
        .until(
            () -> run(arguments),
            result -> result.code() == 0 || result.output().contains("already exists"));
  }

  private Command run(String... arguments) {
    return as(Role.ADMIN).cairn(RealCluster.DEADLINE, arguments);
  }

  /// Does not wait long for a faulty server.
  Command revoke(String name) {
    var file = servers.authority().file(name + ".pem");
    return as(Role.ADMIN).cairn("cert", "revoke", file, "--allow-unreachable", "--timeout=3s");
  }

  /// The administrator's connection. Do not close it.
  ClusterConnection admin() {
    return admin;
  }

  /// Tries to split the Regions at the registers and accounts, and returns whether all are split.
  boolean split() {
    var keys = new ArrayList<ByteString>();
    var raw = KeyCodec.raw(Keyspace.SHARED.id());
    var txn = KeyCodec.txn(Keyspace.SHARED.id());
    keys.add(stored(raw, Registers.splitKey(Registers.RAW)));
    keys.add(stored(txn, Bank.ABANDONED.splitKey()));
    keys.add(stored(txn, Bank.MAIN.splitKey()));
    keys.add(stored(txn, Registers.splitKey(Registers.TRANSACTIONAL)));
    keys.add(stored(KeyCodec.txn(Keyspace.FOLLOWED.id()), Bank.MAIN.splitKey()));
    try {
      return PdClient.await(admin.pd().splitRegions(keys, SPLIT_RETRIES, false)) == 100;
    } catch (CairnException _) {
      return false;
    }
  }

  static ByteString stored(KeyCodec codec, String key) {
    return ByteString.copyFrom(codec.toStored(codec.toWire(ByteString.copyFromUtf8(key))).bytes());
  }

  /// The store that leads the Region of a stored key, if PD knows one. This and the other queries
  /// throw [CairnException] if PD does not respond.
  Optional<Member> regionLeader(ByteString key) {
    long id =
        PdClient.await(admin.pd().region(key)).map(led -> led.getLeader().getStoreId()).orElse(0L);
    return PdClient.await(admin.pd().stores(false)).stream()
        .filter(store -> store.getId() == id)
        .flatMap(store ->
            servers.stores().stream().filter(member -> member.address().equals(store.getAddress())))
        .findFirst();
  }

  long gcSafePoint() {
    return PdClient.await(admin.pd().gcSafePoint());
  }

  /// Keeps GC from passing `ts`. A `ttl` of zero ends that.
  void holdGc(long ts, Duration ttl) {
    ServiceSafePoint.update(admin, null, ByteString.copyFromUtf8("test"), ts, ttl);
  }

  boolean hasOpenBreak() {
    return !PdClient.await(new BreakClient(admin.pd()).after(Long.MAX_VALUE)).isEmpty();
  }

  /// Fails if the task has failed.
  long logCheckpoint() {
    var task = new LogTaskAdmin(admin.pd()).task();
    assertThat(task.getError()).as("the error of the log backup task").isEmpty();
    return task.getCheckpoint();
  }

  /// Whether GC has deleted records on a store since that store started.
  boolean hasCollectedGarbage() {
    return hasCounted("cairn_garbage_records_deleted_total ");
  }

  boolean hasChargedQuotas() {
    return Stream.of("keyspace 2", "certificate reader")
        .allMatch(
            tenant -> hasCounted("cairn_quota_request_units_total{tenant=\"" + tenant + "\"} "));
  }

  boolean hasCountedFailures() {
    return servers.stores().stream()
        .anyMatch(store ->
            store
                .get("/metrics")
                .body()
                .contains("cairn_request_failures_total{class=\"contention\""));
  }

  /// The ids of the server's data keys; empty if it does not answer.
  List<String> dataKeys(Member server) {
    var response =
        server.get(servers.pds().contains(server) ? "/pd/api/v1/encryption" : "/encryption");
    if (response.status() != 200) {
      return List.of();
    }
    var status = PdHttpClient.parse(response.body());
    assertThat(status.path("method").asText()).as(server.name()).isEqualTo(ENCRYPTION_METHOD);
    return status.path("keys").valueStream().map(key -> key.path("id").asText()).toList();
  }

  boolean hasIngested() {
    return hasCounted("cairn_ingested_bytes_total ");
  }

  private boolean hasCounted(String sample) {
    return servers.stores().stream()
        .flatMap(store -> store.get("/metrics").body().lines())
        .filter(line -> line.startsWith(sample))
        .anyMatch(line -> Double.parseDouble(line.substring(sample.length())) > 0);
  }

  /// Destroys all servers with their data, and starts a new cluster on the same hosts. The queries
  /// do not work on it.
  void replace() {
    admin.close();
    servers.members().forEach(member -> member.process().close());
    servers.members().forEach(Member::wipe);
    servers.start();
    servers.awaitReady();
  }

  @Override
  public void close() {
    admin.close();
    servers.close();
  }
}

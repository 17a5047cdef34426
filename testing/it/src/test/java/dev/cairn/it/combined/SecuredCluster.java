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
import dev.cairn.http.HttpApiConfig;
import dev.cairn.http.HttpApiServer;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.DiskFaults;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.it.hosts.HostCluster;
import dev.cairn.it.hosts.Network;
import dev.cairn.net.channel.HostPort;
import dev.cairn.net.placement.BreakClient;
import dev.cairn.net.placement.PdClient;
import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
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
final class SecuredCluster implements AutoCloseable {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);
  private static final int SPLIT_RETRIES = 8;
  private static final String ENCRYPTION_METHOD = "aes256-ctr";

  private final Path home;
  private final Openssl authority;
  private final HostCluster servers;
  private final ClusterConnection admin;

  /// Starts no server.
  SecuredCluster(Network network, Settings settings) throws IOException {
    home = network.home();
    authority = network.certificateAuthority();
    for (var role : Role.values()) {
      authority.issue(role.toString(), role.toString());
    }
    authority.issue(LeakedCertificate.NAME, Role.ADMIN.toString());
    var masterKey = Files.writeString(home.resolve("master.key"), settings.masterKey());
    var roles = Files.writeString(network.home().resolve("roles.toml"), Role.file());
    servers =
        HostCluster.on(network)
            .mutualTls(authority, Role.MEMBER.toString())
            .addressing(settings::addressing)
            .pdArguments(_ -> arguments(settings.pd(), roles, masterKey))
            .storeArguments(name -> arguments(settings.store(name), roles, masterKey))
            .build();
    DiskFaults.install(network.home(), servers.stores());
    admin = connect(Role.ADMIN.toString());
  }

  /// Connects with the certificate in the files `name`. The caller closes the connection.
  ClusterConnection connect(String name) {
    var pds = servers.pds().stream().map(Member::address).toList();
    return ClusterConnection.connect(pds, QUERY_TIMEOUT, 1, tls(name));
  }

  private Tls tls(String name) {
    return Tls.once(
        new TlsConfig(
            authorityFile(),
            authority.file(name + ".pem"),
            authority.file(name + ".key"),
            List.of()));
  }

  /// The administrator's BR. The caller closes it.
  BrClient br() {
    return new BrClient(
        servers.pdAddresses(), tls(Role.ADMIN.toString()), APIVersion.V2, RealCluster.DEADLINE);
  }

  private static List<String> arguments(List<String> settings, Path roles, Path masterKey) {
    var security =
        Stream.of(
            "security.roles-path=" + roles,
            "security.encryption.data-encryption-method=" + ENCRYPTION_METHOD,
            "security.encryption.data-key-rotation-period=3s",
            "security.encryption.master-key.type=file",
            "security.encryption.master-key.path=" + masterKey);
    return Stream.concat(settings.stream(), security).map(setting -> "--set=" + setting).toList();
  }

  private String authorityFile() {
    return authority.file("ca.pem");
  }

  private String certificate(Role role) {
    return authority.file(role + ".pem");
  }

  private String key(Role role) {
    return authority.file(role + ".key");
  }

  HostCluster servers() {
    return servers;
  }

  CairnClientBuilder client(Role role, Keyspace keyspace) {
    return client(role).keyspace(keyspace.toString());
  }

  private CairnClientBuilder client(Role role) {
    return CairnClient.builder(servers.pdAddresses())
        .tls(Path.of(authorityFile()), Path.of(certificate(role)), Path.of(key(role)))
        .connectTimeout(RealCluster.DEADLINE);
  }

  /// An HTTP server for [Keyspace#SHARED] in this JVM, not yet started.
  HttpApiServer httpServer(Duration timeout) {
    return new HttpApiServer(
        new HttpApiConfig(
            new HostPort("127.0.0.1", 0),
            servers.pds().stream().map(Member::address).toList(),
            tls(Role.PROXY.toString()),
            _ -> client(Role.PROXY).timeout(timeout),
            Keyspace.SHARED.toString(),
            RealCluster.DEADLINE,
            RealCluster.DEADLINE));
  }

  Http httpClient(Role role) {
    return new Http(
        authority.sslContext(role.toString()), RealCluster.DEADLINE, RealCluster.DEADLINE);
  }

  Path home() {
    return home;
  }

  String gatewaySettings(Role role, Keyspace keyspace) {
    return "[cairn]\npd = ['%s']\nkeyspace = '%s'\ntls = { ca-path = '%s', cert-path = '%s', key-path = '%s' }"
        .formatted(
            servers.pdAddresses().replace(",", "','"),
            keyspace,
            authorityFile(),
            certificate(role),
            key(role));
  }

  /// Runs a `cairn` command as the administrator, in this JVM. It must succeed.
  String cairn(String... arguments) {
    var command = run(arguments);
    command.assertSuccess();
    return command.output();
  }

  /// Repeats a command that a PD election can interrupt. An earlier attempt may have done its work.
  void cairnUntilDone(String... arguments) {
    RealCluster.awaiting("cairn " + String.join(" ", arguments))
        .until(
            () -> run(arguments),
            result -> result.code() == 0 || result.output().contains("already exists"));
  }

  private Command run(String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    boolean takesDuration = line.contains("flush");
    line.add("--timeout=" + RealCluster.DEADLINE.toSeconds() + (takesDuration ? "s" : ""));
    line.addAll(List.of("--pd", servers.pdAddresses()));
    line.addAll(adminTlsFlags());
    return Command.cairn(line);
  }

  /// Does not wait long for a faulty server.
  Command revoke(String name) {
    var line =
        new ArrayList<>(
            List.of(
                "cert",
                "revoke",
                authority.file(name + ".pem"),
                "--allow-unreachable",
                "--timeout=3s",
                "--pd=" + servers.pdAddresses()));
    line.addAll(adminTlsFlags());
    return Command.cairn(line);
  }

  List<String> adminTlsFlags() {
    return List.of(
        "--ca-path=" + authorityFile(),
        "--cert-path=" + certificate(Role.ADMIN),
        "--key-path=" + key(Role.ADMIN));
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
            servers
                .get(store, "/metrics")
                .body()
                .contains("cairn_request_failures_total{class=\"contention\""));
  }

  /// The ids of the server's data keys; empty if it does not answer.
  List<String> dataKeys(Member server) {
    var response =
        servers.get(
            server, servers.pds().contains(server) ? "/pd/api/v1/encryption" : "/encryption");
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
        .flatMap(store -> servers.get(store, "/metrics").body().lines())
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
  }

  @Override
  public void close() {
    admin.close();
  }
}

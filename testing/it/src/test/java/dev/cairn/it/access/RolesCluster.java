package dev.cairn.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.net.channel.ChannelPool;
import dev.cairn.net.channel.EventLoops;
import dev.cairn.net.port.FreePorts;
import dev.cairn.net.tls.Tls;
import dev.cairn.net.tls.TlsConfig;
import dev.cairn.pd.PdConfig;
import dev.cairn.pd.PdPeers;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.metadata.raft.RaftTimingConfig;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import kvproto.pdpb.GetRegionRequest;
import kvproto.pdpb.GetRegionResponse;
import kvproto.pdpb.PDGrpc;
import kvproto.pdpb.RequestHeader;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;

/// Two PD members and an API V2 store with roles, and connections to them under each name. The
/// keyspaces `one` and `two` have the ids 1 and 2.
public final class RolesCluster implements AutoCloseable {
  /// Stands for a caller without a certificate.
  static final String ANONYMOUS = "";

  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// No call is retried here, so a pause of a few seconds must not end the PD leader's lease.
  private static final RaftTimingConfig STABLE_LEADER =
      new RaftTimingConfig(
          Duration.ofMillis(100),
          /* electionTicks= */ 60,
          /* lease= */ Duration.ofMillis(5_500),
          /* diskTimeoutTicks= */ 600,
          RaftTimingConfig.DEFAULT.stableTicks());

  private static final String ROLES =
      """
      [roles]
      member = "member"
      admin = "admin"
      viewer = "viewer"
      reader = "read-only"
      monitor = {}
      one = { read-write = [0, 1] }
      two = { read-write = [2], read-only = [1] }
      """;

  final StoreServer store;
  final String peerAddress = "127.0.0.1:" + FreePorts.next();

  private final String secondPeerAddress = "127.0.0.1:" + FreePorts.next();
  private final Path home;
  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test-client", 1);
  private final List<PdServer> pds = new ArrayList<>();
  private final Map<String, ChannelPool> channels = new HashMap<>();
  private final Map<String, Http> httpClients = new HashMap<>();

  public RolesCluster(Path home) throws IOException {
    this.home = home;
    var openssl = new Openssl(home);
    for (var name :
        List.of("member", "admin", "viewer", "reader", "monitor", "one", "two", "stranger")) {
      openssl.issue(name, name);
    }
    Files.writeString(home.resolve("roles.toml"), ROLES);
    var peers = List.of("https://" + peerAddress, "https://" + secondPeerAddress);
    for (int i = 0; i < peers.size(); i++) {
      var members = "pd0=" + peers.get(0) + ",pd1=" + peers.get(1);
      var config = pdConfig("pd" + i, new PdPeers(peers.get(i), "", members, ""));
      pds.add(PdServer.start(env, config, List.of(), STABLE_LEADER));
    }
    store = StoreServer.start(env, storeConfig());
    for (var name : List.of("one", "two")) {
      var body = "{\"name\": \"" + name + "\"}";
      var created = http("admin", leader().clientAddress(), "POST /pd/api/v2/keyspaces", body);
      assertThat(created.status()).as(created.body()).isEqualTo(200);
      try (var client = client(name, name)) {
        client.raw().put("raw", name);
        client.transact(txn -> {
          txn.put("txn", name);
          return true;
        });
      }
    }
    for (int keyspace = 1; keyspace <= 2; keyspace++) {
      awaitOwnRegion(key('r', keyspace, ""), key('r', keyspace + 1, ""));
      awaitOwnRegion(key('x', keyspace, ""), key('x', keyspace + 1, ""));
    }
  }

  /// Starts a standalone PD with mutual TLS and no roles.
  PdServer startPdWithoutRoles() {
    return PdServer.start(
        env, pdConfig("plain", PdPeers.NONE).withAuditLogPath("").withRolesPath(""));
  }

  private PdConfig pdConfig(String name, PdPeers peers) {
    var defaults = PdConfig.of(home.resolve(name), "http://127.0.0.1:0");
    return new PdConfig(
            name,
            defaults.dataDir(),
            "https://127.0.0.1:0",
            "",
            peers,
            defaults.schedule(),
            defaults.replication(),
            defaults.health(),
            defaults.tsoWindow(),
            tls("member"))
        .withRolesPath(file("roles.toml"))
        .withAuditLogPath(file(name + ".audit"));
  }

  private StoreServerConfig storeConfig() {
    var toml =
        """
        [server]
        addr = "127.0.0.1:0"
        status-addr = "127.0.0.1:0"
        shutdown-wait = "0s"
        [storage]
        api-version = 2
        enable-ttl = true
        [raftstore]
        read-timeout = "1m"
        [disk]
        slow-threshold = "30s"
        hang-threshold = "2m"
        [raft-engine]
        target-file-size = "1MiB"
        [security]
        ca-path = 'HOME/ca.pem'
        cert-path = 'HOME/member.pem'
        key-path = 'HOME/member.key'
        roles-path = 'HOME/roles.toml'
        audit-log-path = 'HOME/store.audit'
        """
            .replace("HOME", home.toString());
    return ConfigBinder.bind(StoreServerConfig.DEFAULT, ConfigSource.toml("store.toml", toml))
        .withDataDir(home.resolve("store"))
        .withPdEndpoints(pds.stream().map(PdServer::clientAddress).toList());
  }

  private void awaitOwnRegion(ByteString start, ByteString end) {
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          var found = region(start);
          return found.hasLeader()
              && found.getRegion().getStartKey().equals(stored(start))
              && found.getRegion().getEndKey().equals(stored(end));
        });
  }

  public String file(String name) {
    return home.resolve(name).toString();
  }

  TlsConfig tls(String name) {
    return name.equals(ANONYMOUS)
        ? new TlsConfig(file("ca.pem"), "", "", List.of())
        : new TlsConfig(file("ca.pem"), file(name + ".pem"), file(name + ".key"), List.of());
  }

  public PdServer leader() {
    return RealCluster.awaiting("a PD leader")
        .until(() -> pds.stream().filter(PdServer::leads).findAny(), Optional::isPresent)
        .orElseThrow();
  }

  PdServer follower() {
    return pds.get(1 - pds.indexOf(leader()));
  }

  String followerPeerAddress() {
    return pds.indexOf(follower()) == 0 ? peerAddress : secondPeerAddress;
  }

  List<String> auditLines(PdServer pd) throws IOException {
    return Files.readAllLines(home.resolve("pd" + pds.indexOf(pd) + ".audit"));
  }

  List<String> storeAuditLines() throws IOException {
    return Files.readAllLines(home.resolve("store.audit"));
  }

  synchronized Channel channel(String name, String address) {
    return channels
        .computeIfAbsent(
            name,
            _ ->
                new ChannelPool(
                    eventLoops, env.loops(), ChannelPool.Config.DEFAULT.with(Tls.once(tls(name)))))
        .channel(address);
  }

  /// A channel to the store. If `forwarded`, the store relays each call to itself as a member.
  Channel storeChannel(String name, boolean forwarded) {
    var address = store.address().toString();
    var channel = channel(name, address);
    return forwarded ? withHeader(channel, "tikv-forwarded-host", address) : channel;
  }

  /// A channel to the PD leader. If `forwarded`, it leads through the follower.
  Channel pdChannel(String name, boolean forwarded) {
    var leader = leader().clientAddress();
    return forwarded
        ? withHeader(
            channel(name, follower().clientAddress()), "pd-forwarded-host", "https://" + leader)
        : channel(name, leader);
  }

  private static Channel withHeader(Channel channel, String name, String value) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// Sends a request for a route such as `GET /ready`.
  Http.Response http(String name, String address, String route, String body) {
    var parts = route.split(" ", 2);
    var response =
        httpClients
            .computeIfAbsent(name, _ -> new Http(Tls.once(tls(name)).forHttp(), TIMEOUT, TIMEOUT))
            .send(parts[0], "https://" + address + parts[1], body);
    assertThat(response.status()).as(response.body()).isNotZero();
    return response;
  }

  CairnClient client(String name, String keyspace) {
    return CairnClients.patient(leader().clientAddress())
        .tls(home.resolve("ca.pem"), home.resolve(name + ".pem"), home.resolve(name + ".key"))
        .apiVersion(ApiVersion.V2)
        .keyspace(keyspace)
        .connect();
  }

  /// A session of client-java, which uses the default keyspace.
  TiSession officialClient(String name, Duration writeTimeout) {
    var config = TiConfiguration.createRawDefault(leader().clientAddress());
    config.setRawKVWriteTimeoutInMS((int) writeTimeout.toMillis());
    return officialClient(name, config);
  }

  /// The same for transactions.
  TiSession officialTxnClient(String name) {
    return officialClient(name, TiConfiguration.createDefault(leader().clientAddress()));
  }

  private TiSession officialClient(String name, TiConfiguration config) {
    config.setApiVersion(TiConfiguration.ApiVersion.V2);
    config.setWarmUpEnable(false);
    config.setTimeout(TIMEOUT.toMillis());
    config.setRawKVReadTimeoutInMS((int) TIMEOUT.toMillis());
    config.setTlsEnable(true);
    config.setTrustCertCollectionFile(file("ca.pem"));
    config.setKeyCertChainFile(file(name + ".pem"));
    config.setKeyFile(file(name + ".key"));
    return TiSession.create(config);
  }

  /// Runs the `cairn` command and returns its exit status, a space and its output.
  String cairn(String name, String... arguments) {
    var line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--pd", leader().clientAddress(), "--ca-path", file("ca.pem")));
    line.addAll(List.of("--cert-path", file(name + ".pem"), "--key-path", file(name + ".key")));
    var command = Command.cairn(line);
    return command.code() + " " + command.output();
  }

  RequestHeader pdHeader() {
    return RequestHeader.newBuilder().setClusterId(leader().clusterId()).build();
  }

  /// An API V2 key; `mode` is `r` or `x`.
  static ByteString key(char mode, int keyspace, String rest) {
    return ByteString.copyFrom(new byte[] {(byte) mode, 0, 0, (byte) keyspace})
        .concat(ByteString.copyFromUtf8(rest));
  }

  private static ByteString stored(ByteString key) {
    return ByteString.copyFrom(StoredKeys.of(key.toByteArray()).bytes());
  }

  private GetRegionResponse region(ByteString key) {
    return PDGrpc.newBlockingStub(pdChannel("admin", false))
        .getRegion(
            GetRegionRequest.newBuilder().setHeader(pdHeader()).setRegionKey(stored(key)).build());
  }

  /// The context for the Region of `key`. It always claims keyspace 1.
  Context context(ByteString key) {
    var found =
        RealCluster.awaiting("a Region leader")
            .until(() -> region(key), GetRegionResponse::hasLeader);
    return Context.newBuilder()
        .setApiVersion(APIVersion.V2)
        .setKeyspaceId(1)
        .setRegionId(found.getRegion().getId())
        .setRegionEpoch(found.getRegion().getRegionEpoch())
        .setPeer(found.getLeader())
        .build();
  }

  @Override
  public void close() {
    httpClients.values().forEach(Http::close);
    channels.values().forEach(ChannelPool::close);
    eventLoops.close();
    store.close();
    pds.forEach(PdServer::close);
  }
}

package dev.cairn.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.it.cluster.Caller;
import dev.cairn.it.cluster.ChannelCache;
import dev.cairn.it.cluster.Http;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.pd.PdServer;
import dev.cairn.server.StoreServer;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
public final class RolesFixture implements AutoCloseable {
  /// Stands for a caller without a certificate.
  static final String ANONYMOUS = "";

  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final String ROLES =
      """
      [roles]
      member = "member"
      admin = "admin"
      viewer = "viewer"
      demoted = "viewer"
      reader = "read-only"
      monitor = {}
      one = { read-write = [0, 1] }
      two = { read-write = [2], read-only = [1] }
      """;

  final RealCluster servers;
  final StoreServer store;

  private final Map<String, ChannelCache> channels = new HashMap<>();
  private final Map<String, Http> httpClients = new HashMap<>();

  public RolesFixture() {
    // No call is retried here, so a pause must not move PD's leader.
    servers =
        RealCluster.withStores(1)
            .pds(2)
            .apiV2()
            .tls("admin", "viewer", "demoted", "reader", "monitor", "one", "two", "stranger")
            .roles(ROLES)
            .audited()
            .storeSettings("raftstore.read-timeout=1m", "raft-engine.target-file-size=1MiB")
            .inProcessWithStablePdLeader()
            .start();
    store = servers.stores().getFirst().process().server(StoreServer.class);
    for (var name : List.of("one", "two")) {
      var body = "{\"name\": \"" + name + "\"}";
      var created = http("admin", leader().address(), "POST /pd/api/v2/keyspaces", body);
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
    return servers.authority().file(name);
  }

  /// A caller that knows only PD's leader.
  public Caller as(String name) {
    return servers.as(name).through(leader().address());
  }

  public Member leader() {
    return servers.awaitPdLeader();
  }

  PdServer leaderServer() {
    return leader().process().server(PdServer.class);
  }

  Member follower() {
    return servers.pds().get(1 - servers.pds().indexOf(leader()));
  }

  synchronized Channel channel(String name, String address) {
    return channels.computeIfAbsent(name, _ -> new ChannelCache(as(name).files())).to(address);
  }

  /// A channel to the store. If `forwarded`, the store relays each call to itself as a member.
  Channel storeChannel(String name, boolean forwarded) {
    var address = store.address().toString();
    var channel = channel(name, address);
    return forwarded ? withHeader(channel, "tikv-forwarded-host", address) : channel;
  }

  /// A channel to the PD leader. If `forwarded`, it leads through the follower.
  Channel pdChannel(String name, boolean forwarded) {
    var leader = leader().address();
    return forwarded
        ? withHeader(channel(name, follower().address()), "pd-forwarded-host", "https://" + leader)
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
            .computeIfAbsent(name, _ -> servers.as(name).http(TIMEOUT))
            .send(parts[0], "https://" + address + parts[1], body);
    assertThat(response.status()).as(response.body()).isNotZero();
    return response;
  }

  CairnClient client(String name, String keyspace) {
    return as(name).client().apiVersion(ApiVersion.V2).keyspace(keyspace).connect();
  }

  /// A session of client-java, which uses the default keyspace.
  TiSession officialClient(String name, Duration writeTimeout) {
    var config = TiConfiguration.createRawDefault(leader().address());
    config.setRawKVWriteTimeoutInMS((int) writeTimeout.toMillis());
    return officialClient(name, config);
  }

  /// The same for transactions.
  TiSession officialTxnClient(String name) {
    return officialClient(name, TiConfiguration.createDefault(leader().address()));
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
    var command = as(name).cairn(arguments);
    return command.code() + " " + command.output();
  }

  RequestHeader pdHeader() {
    return RequestHeader.newBuilder().setClusterId(leaderServer().clusterId()).build();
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
    channels.values().forEach(ChannelCache::close);
    servers.close();
  }
}

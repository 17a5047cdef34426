package dev.cairn.cli.raw;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.txn.GrpcTxnCluster;
import dev.cairn.client.txn.CommitOutcome;
import dev.cairn.client.txn.TxnConfig;
import dev.cairn.pd.PdConfig;
import dev.cairn.pd.PdServer;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the deprecated forwarders against a PD and a store in this process.
@SuppressWarnings("deprecation") // They are the subject of this test.
@Timeout(180)
final class DeprecatedClientApiTest {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Test
  void programsWrittenAgainstTheReleasedApiStillWork(@TempDir Path dir) {
    var env = SystemEnv.create();
    try (var pd = PdServer.start(env, PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0"));
        var store =
            StoreServer.start(
                env,
                StoreServerConfig.DEFAULT
                    .withServer(StoreServerConfig.Server.DEFAULT.at(ANY_PORT, ANY_PORT))
                    .withPdEndpoints(List.of(pd.clientAddress()))
                    .withDataDir(dir.resolve("store")));
        var cluster = Cluster.connect(List.of(pd.clientAddress()), TIMEOUT, 1)) {
      checkRawClient(cluster);
      checkRouting(cluster, store.address().toString());
      checkTransactions(cluster);
      try (var shared =
          Cluster.connect(List.of(pd.clientAddress()), TIMEOUT, cluster.eventLoops())) {
        assertThat(new RawClient(shared, TIMEOUT).get(bytes("r2"))).contains(bytes("two"));
      }
      assertThat(cluster.pd().timestamp().join()).isPositive();
    }
  }

  private static void checkRawClient(Cluster cluster) {
    var client = new RawClient(cluster, TIMEOUT);
    client.put(bytes("r1"), bytes("one"));
    RawClient.repeatingWrites(cluster, TIMEOUT).put(bytes("r2"), bytes("two"));
    assertThat(client.get(bytes("r1"))).contains(bytes("one"));
    assertThat(client.scan(bytes("r"), bytes("s"), 10, false))
        .extracting(KvPair::getValue)
        .containsExactly(bytes("one"), bytes("two"));
    client.delete(bytes("r1"));
    assertThat(client.get(bytes("r1"))).isEmpty();
  }

  private static void checkRouting(Cluster cluster, String storeAddress) {
    var key = bytes("r2");
    Location location = cluster.regions().locate(key).join();
    assertThat(location.address()).isEqualTo(storeAddress);
    assertThat(location.holds(key)).isTrue();
    assertThat(cluster.regions().cached(key)).isEqualTo(location);

    var request = RawGetRequest.newBuilder().setContext(location.context()).setKey(key).build();
    var response = cluster.ask(storeAddress, TikvGrpc.getRawGetMethod(), request, TIMEOUT);
    assertThat(Futures.getUnchecked(response).getValue()).isEqualTo(bytes("two"));

    cluster.regions().refused(location, null);
    assertThat(cluster.regions().cached(key)).isNull();
  }

  private static void checkTransactions(Cluster cluster) {
    try (var transport = new GrpcTxnCluster(cluster)) {
      var client = GrpcTxnCluster.client(transport, TxnConfig.DEFAULT);
      var write = client.begin();
      write.put(bytes("t1"), bytes("one"));
      write.put(bytes("t2"), bytes("two"));
      assertThat(write.commit()).isInstanceOf(CommitOutcome.Committed.class);
      assertThat(client.begin().get(bytes("t2"))).contains(bytes("two"));
    }
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}

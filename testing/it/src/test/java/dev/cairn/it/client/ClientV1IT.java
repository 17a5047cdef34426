package dev.cairn.it.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.CairnClientBuilder;
import dev.cairn.client.KvSnapshot;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.policy.ReadMode;
import dev.cairn.it.cluster.CairnClients;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.Openssl;
import dev.cairn.it.cluster.RealCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The client on API V1. The Region bounds are not memcomparable, as with raw data.

@Tag("full")
final class ClientV1IT extends ClientContract {
  private static final int READS = 30;

  @RegisterExtension static final ClusterExtension CLUSTER = new ClusterExtension(3);

  private static CairnClient client;

  @BeforeAll
  static void connect() {
    client = builder().connect();
    // The first test finds the cached Region split.
    client.raw().get("raw/");
    CLUSTER
        .cluster()
        .splitAndScatter(Stream.concat(RAW_BOUNDS.stream(), TXN_BOUNDS.stream()).toList());
  }

  @AfterAll
  static void disconnect() {
    client.close();
  }

  private static CairnClientBuilder builder() {
    return CLUSTER.cluster().cairnClient();
  }

  @Override
  CairnClient client() {
    return client;
  }

  @Test
  void ttlIsRejectedWhereItIsNotEnabled() {
    assertThatThrownBy(() -> client.raw().put("raw/a", "1", Duration.ofHours(1)))
        .isInstanceOf(RejectedException.class)
        .hasMessageFindingMatch("(?i)ttl");
  }

  @Test
  void followersServeFollowerAndStaleReads() {
    client.txn().execute(txn -> txn.put("a", "1"));
    var snapshot = client.txn().snapshot();
    RealCluster.awaiting("reads that bypass the leader")
        .until(() -> leaderReads(snapshot.withReadMode(ReadMode.FOLLOWER)) == 0);
    // A stale read that a follower refuses reaches the leader too.
    RealCluster.awaiting("stale reads at followers")
        .until(() -> leaderReads(snapshot.withReadMode(ReadMode.STALE)) < READS / 2);
    RealCluster.awaiting("reads at the leader").until(() -> leaderReads(snapshot) >= READS);
    RealCluster.awaiting("a stale snapshot")
        .until(() -> client.txn().staleSnapshot(Duration.ofSeconds(1)).get("a").isPresent());
  }

  /// Reads a key repeatedly, and returns how many of the requests its leader received.
  private static double leaderReads(KvSnapshot snapshot) {
    var leader = CLUSTER.cluster().awaitLeader(com.google.protobuf.ByteString.copyFromUtf8("a"));
    double before = gets(leader);
    for (int i = 0; i < READS; i++) {
      assertThat(snapshot.get("a")).contains("1");
    }
    return gets(leader) - before;
  }

  private static double gets(Member store) {
    try {
      return store.metric("tikv_grpc_msg_duration_seconds_count{type=\"kv_get\"}");
    } catch (NoSuchElementException _) {
      return 0;
    }
  }

  @Test
  void apiV2IsRejected() {
    assertWrongApiVersion(builder().apiVersion(ApiVersion.V2));
  }

  @Test
  void tlsToAPlaintextCluster(@TempDir Path directory) {
    var builder = builder().tls(Path.of(new Openssl(directory).file("ca.pem")));
    Leaks.assertNoneAfter(() ->
        assertThat(CairnClients.connectFailure(builder)).hasMessageContaining("does not use TLS"));
  }

  @Test
  void portOfAStoreInsteadOfPd() {
    var store = CLUSTER.cluster().stores().getFirst();
    for (var address : List.of(store.address(), store.statusAddress())) {
      var builder = CairnClient.builder(address).connectTimeout(Duration.ofSeconds(1));
      Leaks.assertNoneAfter(() ->
          assertThatThrownBy(builder::connect)
              .isInstanceOf(UnavailableException.class)
              .hasMessageContaining(address));
    }
  }
}

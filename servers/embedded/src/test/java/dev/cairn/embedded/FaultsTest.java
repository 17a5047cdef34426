package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.client.CairnClient;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.rpc.placement.PdClient;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@CairnCluster
@Tag("full")
final class FaultsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final EmbeddedCluster cluster;
  private final CairnClient client;

  FaultsTest(EmbeddedCluster cluster, CairnClient client) {
    this.cluster = cluster;
    this.client = client;
  }

  @Test
  void aKilledLeaderIsReplacedAndRejoinsAfterARestart() {
    put("kill", "before");
    long killed = cluster.killLeader("kill");

    assertThat(cluster.leaderOf("kill")).isNotEqualTo(killed);
    assertThat(client.raw().get("kill")).contains("before");
    assertThatIllegalStateException()
        .isThrownBy(() -> cluster.partition(killed))
        .withMessageContaining("restart it first");

    cluster.restart(killed);
    assertTakesPartInTheQuorum(killed);
  }

  @Test
  void aPartitionedLeaderReachesNobodyUntilItIsHealed() {
    long isolated = cluster.leaderOf("partition");
    cluster.partition(isolated);

    long successor = cluster.leaderOf("partition");
    assertThat(successor).isNotEqualTo(isolated);
    long lastHeard = lastHeartbeat(isolated);
    for (int beats = 0; beats < 2; beats++) {
      long previous = lastHeartbeat(successor);
      await().atMost(TIMEOUT).until(() -> lastHeartbeat(successor) > previous);
    }
    assertThat(lastHeartbeat(isolated)).isEqualTo(lastHeard);

    cluster.heal(isolated);
    await().atMost(TIMEOUT).until(() -> lastHeartbeat(isolated) > lastHeard);
    assertTakesPartInTheQuorum(isolated);
  }

  @Test
  void aLeaderWithAHungDiskIsReplaced() {
    long hung = cluster.leaderOf("hang");
    cluster.hangDisk(hung);
    put("hang", "during");

    assertThat(cluster.leaderOf("hang")).isNotEqualTo(hung);
    cluster.resumeDisk(hung);
    assertTakesPartInTheQuorum(hung);
  }

  @Test
  void noWriteIsAcknowledgedWhileAllDisksHang() {
    cluster.storeIds().forEach(cluster::hangDisk);

    try (var impatient = impatientClient()) {
      assertThatThrownBy(() -> impatient.raw().put("disks", "hung"))
          .isInstanceOfAny(UndeterminedException.class, UnavailableException.class);
    }
    assertThatIllegalStateException()
        .isThrownBy(() -> cluster.leaderOf("disks"))
        .withMessageContaining("only 0 of its 3 replicas");

    cluster.storeIds().forEach(cluster::resumeDisk);
    put("disks", "resumed");
  }

  @Test
  @CairnCluster(stores = 1)
  void clientsCannotReachAPartitionedStore(EmbeddedCluster single) {
    single.client().raw().put("key", "value");
    long store = single.leaderOf("key");
    single.partition(store);

    try (var impatient = impatientClient(single)) {
      assertThatThrownBy(() -> impatient.raw().get("key")).isInstanceOf(UnavailableException.class);
    }

    single.heal(store);
    assertThat(single.client().raw().get("key")).contains("value");
  }

  @Test
  void acknowledgedWritesSurviveKillingEveryStore() {
    put("all", "kept");
    cluster.storeIds().forEach(cluster::kill);
    cluster.repair();

    assertThat(client.raw().get("all")).contains("kept");
  }

  @Test
  void anUnknownStoreIsRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> cluster.kill(999_999))
        .withMessage("there is no store 999999; the store ids are " + cluster.storeIds());
  }

  /// With one of the other stores gone, a write needs `store`.
  private void assertTakesPartInTheQuorum(long store) {
    long leader = cluster.leaderOf("quorum");
    cluster.kill(
        cluster.storeIds().stream()
            .filter(id -> id != store && id != leader)
            .findFirst()
            .orElseThrow());
    put("quorum", "with " + store);
    assertThat(client.raw().get("quorum")).contains("with " + store);
  }

  /// A write that meets a fault can be undetermined; repeating it is safe here.
  private void put(String key, String value) {
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreException(UndeterminedException.class)
        .untilAsserted(() -> client.raw().put(key, value));
  }

  private CairnClient impatientClient() {
    return impatientClient(cluster);
  }

  private static CairnClient impatientClient(EmbeddedCluster target) {
    return CairnClient.builder(target.pdAddresses())
        .connectTimeout(TIMEOUT)
        .timeout(Duration.ofMillis(700))
        .connect();
  }

  private long lastHeartbeat(long store) {
    return PdClient.await(cluster.host().call(RunningCluster::pd).stores(false)).stream()
        .filter(meta -> meta.getId() == store)
        .findFirst()
        .orElseThrow()
        .getLastHeartbeat();
  }
}

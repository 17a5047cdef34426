package dev.cairn.pd.schedule.driver;

import static dev.cairn.engine.replicated.RawFormat.V1;
import static dev.cairn.engine.replicated.RawFormat.V1TTL;
import static dev.cairn.engine.replicated.RawFormat.V2;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.PutStoreResult.Accepted;
import dev.cairn.pd.cluster.PutStoreResult.FormatMismatch;
import dev.cairn.pd.cluster.PutStoreResult.FormatUnknown;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// PD keeps stores with another raw format away from the data, and tells stores the others' limits.
final class StoreSettingsTest {
  private static final Duration A_TICK = Duration.ofSeconds(1);

  /// As an earlier release left it: Regions on three stores, and no recorded format.
  private final MultiRegionCluster cluster = new MultiRegionCluster(3, 12, 10).run(A_TICK);

  private PutStoreResult put(long store, RawFormat format) {
    return put(store, "h" + store + ":20160", format);
  }

  private PutStoreResult put(long store, String address, RawFormat format) {
    var meta = ScriptedCluster.store(store, address);
    return cluster.driver().putStore(meta, new StoreSettings(format, 0));
  }

  private void report(RawFormat format, long... stores) {
    for (long store : stores) {
      cluster.driver().reportSettings(store, new StoreSettings(format, 0));
    }
    cluster.run(A_TICK);
  }

  private @Nullable RawFormat recorded() {
    return cluster.driver().withCluster(raft -> raft).rawFormats().recorded();
  }

  private static void assertMismatch(PutStoreResult result, String text) {
    assertThat(result)
        .isInstanceOfSatisfying(
            FormatMismatch.class, refused -> assertThat(refused.message()).contains(text));
  }

  @Test
  void aNewStoreWithAnotherFormatIsRefusedAlsoByTheNextLeader() {
    report(V1, 1, 2, 3);
    cluster.restartPd();
    assertMismatch(
        put(4, V1TTL),
        "has storage.enable-ttl = true, but the cluster has storage.enable-ttl = false");
    assertMismatch(put(4, V2), "has storage.api-version = 2 and storage.enable-ttl = true, but");
    assertThat(cluster.driver().store(4)).isNull();
    assertThat(put(4, V1)).isInstanceOf(Accepted.class);
  }

  @Test
  void aRefusedStoreDoesNotReplaceTheOneAtItsAddress() {
    report(V1, 1, 2, 3);
    cluster.kill(3).run(Duration.ofSeconds(70));
    assertMismatch(put(4, "h3:20160", V2), "storage.api-version = 1");
    assertThat(Objects.requireNonNull(cluster.driver().store(3)).condition())
        .isEqualTo(StoreInfo.Condition.DISCONNECTED);
  }

  @Test
  void onlyStoresWithReplicasDefineTheFormatOfAnOlderCluster() {
    long empty = cluster.configure(Map.of("region-schedule-limit", "0")).addStore();
    report(V2, empty);
    assertThat(put(5, V2)).isInstanceOf(FormatUnknown.class);
    report(V1TTL, 1);
    assertThat(recorded()).isNull();
    assertMismatch(put(5, V2), "but the cluster has storage.api-version = 1;");
    assertThat(put(5, V1TTL)).isInstanceOf(Accepted.class);
    report(V1TTL, 2);
    assertThat(recorded()).isEqualTo(V1TTL);
  }

  @Test
  void theMajorityDefinesTheFormatOfAClusterThatIsAlreadyMixed() {
    assertThat(put(3, V1TTL)).isInstanceOf(Accepted.class);
    assertThat(put(1, V1)).isInstanceOf(Accepted.class);
    assertThat(put(4, V1TTL)).isInstanceOf(FormatUnknown.class);
    assertThat(put(2, V1)).isInstanceOf(Accepted.class);
    assertThat(recorded()).isEqualTo(V1);
    assertThat(cluster.driver().formatProblem(3)).contains("storage.enable-ttl = true");
    assertThat(cluster.driver().formatProblem(1)).isNull();
  }

  @Test
  void aNewStoreWaitsForTheStoresOfARecoveredCluster() {
    cluster.driver().save();
    var forget = new MetaBatch();
    for (long store = 1; store <= 3; store++) {
      forget.delete(MetaKeys.store(store));
    }
    cluster.meta.apply(forget);
    cluster.restartPd();
    assertThat(put(4, V1)).isInstanceOf(FormatUnknown.class);
    assertThat(put(1, V2)).isInstanceOf(Accepted.class);
    assertMismatch(put(4, V1), "the cluster has storage.api-version = 2");
  }

  @Test
  void aStoreOfAnEarlierReleaseGetsReplicasOnlyOnceItsFormatIsKnownToMatch() {
    report(V1, 1, 2, 3);
    long old = cluster.addStore();
    long region = cluster.regions().getFirst().id();
    cluster
        .driver()
        .withCoordinator(s -> s.startOperator(region, new AdminOperatorRequest.MovePeer(3, old)));
    cluster.run(Duration.ofSeconds(30));
    report(V1TTL, old);
    assertThat(cluster.run(Duration.ofSeconds(30)).moves).isEmpty();
    report(V1, old);
    assertThat(cluster.run(Duration.ofSeconds(30)).peers().getLast()).isGreaterThan(1);
  }

  @Test
  void theFormatChangesOnlyWhenEveryStoreHasStartedWithTheNewOne() {
    report(V1, 1, 2, 3);
    assertMismatch(put(1, V2), "start every store with the new settings");
    assertMismatch(put(2, V2), "storage.api-version = 1");
    assertThat(put(1, V1)).isInstanceOf(Accepted.class);
    assertMismatch(put(3, V2), "storage.api-version = 1");
    assertThat(put(1, V2)).isInstanceOf(Accepted.class);
    assertThat(put(2, V2)).isInstanceOf(Accepted.class);
    cluster.restartPd();
    assertThat(recorded()).isEqualTo(V2);
  }

  @Test
  void theMessageLimitOfAStoreCountsUntilItIsRemoved() {
    long small = cluster.addStore();
    assertThat(cluster.driver().lowestMessageLimit(1)).isEmpty();
    cluster.driver().reportSettings(1, new StoreSettings(null, 100));
    cluster.driver().reportSettings(small, new StoreSettings(null, 24));
    cluster.restartPd();
    assertThat(cluster.driver().lowestMessageLimit(1)).hasValue(24);
    assertThat(cluster.driver().lowestMessageLimit(small)).hasValue(100);
    cluster.driver().takeOffline(small, true);
    cluster.restartPd();
    assertThat(cluster.driver().lowestMessageLimit(1)).isEmpty();
  }
}

package dev.cairn.pd.service.safepoint;

import static dev.cairn.pd.service.safepoint.GcScope.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GcStateManagerTest {
  private static final Map<String, String> OWN_GC = Map.of("gc_management_type", "keyspace_level");

  private final MapMetaStore meta = new MapMetaStore();
  private final ManualClock clock = new ManualClock();
  private final MapGcEtcd etcd = new MapGcEtcd();
  private final KeyspaceManager keyspaces = new KeyspaceManager(meta, clock);
  private FormatLevel level = FormatLevel.LEVEL_2;
  private GcStateManager states = load();

  private GcStateManager load() {
    return new GcStateManager(meta, clock, keyspaces, () -> level, etcd);
  }

  private GcScope createKeyspace() {
    return new GcScope(keyspaces.create("shop", OWN_GC).getId());
  }

  private long advance(GcScope scope, long target) {
    return states.update(scope, points -> points.advanceTxnSafePoint(target)).newSafePoint();
  }

  @Test
  void aNewKeyspaceStartsAtZeroAndKeepsItsStateOverARestart() {
    advance(CLUSTER, 100);
    var shop = createKeyspace();
    var barrier = states.update(shop, points -> points.setBarrier("dump", 20, 60));
    assertThat(advance(shop, 30)).isEqualTo(20);
    states = load();
    assertThat(states.states())
        .containsExactly(
            new GcState(CLUSTER, GcOwner.CLIENT, 100, 0, List.of()),
            new GcState(shop, GcOwner.CLIENT, 20, 0, List.of(barrier)));
  }

  @Test
  void aKeyspaceOfTheFirstReleaseInheritsTheClusterStateAtFormatLevel2() {
    byte[] barrier = ByteBuffer.allocate(16).putLong(60).putLong(Long.MAX_VALUE).array();
    meta.apply(
        new MetaBatch()
            .put(Key.of("gc/safe-point"), 40)
            .put(Key.of("gc/readable"), 50)
            .put(Key.of("gc/keeper"), 1)
            .put(Key.of("gc/service/dump"), barrier));
    var shop = createKeyspace();
    level = new FormatLevel(1);
    states = load();
    var barriers = List.of(new GcBarrier("dump", GcBarrier.FOREVER, 60));
    assertThat(states.states())
        .containsExactly(new GcState(CLUSTER, GcOwner.CLIENT, 50, 40, barriers));
    assertThatThrownBy(() -> states.ownScopeOf(shop.keyspace()))
        .hasMessageContaining("format level 2");

    level = FormatLevel.LEVEL_2;
    advance(CLUSTER, 55);
    assertThat(advance(shop, 10)).isEqualTo(50);
    assertThat(states.state(shop)).isEqualTo(new GcState(shop, GcOwner.CLIENT, 50, 40, barriers));
  }

  @Test
  void onlyGlobalBarriersHoldOtherScopes() {
    var shop = createKeyspace();
    states.update(CLUSTER, points -> points.setBarrier("dump", 10, 60));
    states.setGlobalBarrier("backup", 20, 60);
    states.updateServiceSafePoint(CLUSTER.keyspace(), "native_br", 30, 60);
    assertThat(advance(shop, 40)).isEqualTo(20);
    states.deleteGlobalBarrier("backup");
    assertThat(advance(shop, 40)).isEqualTo(30);
    states.updateServiceSafePoint(CLUSTER.keyspace(), "native_br", 0, 0);
    assertThat(advance(shop, 40)).isEqualTo(40);
  }

  @Test
  void aGlobalBarrierBehindAnyScopeIsRefused() {
    advance(createKeyspace(), 40);
    assertThatThrownBy(() -> states.setGlobalBarrier("backup", 39, 60))
        .hasMessageContaining("keyspace-1 is at 40");
    assertThat(states.updateServiceSafePoint(CLUSTER.keyspace(), "native_br", 39, 60).timestamp())
        .isEqualTo(40);
    assertThat(states.globalBarriers()).isEmpty();
  }

  @Test
  void aFailedEtcdWriteIsRetried() {
    etcd.failWrites(true);
    advance(CLUSTER, 10);
    etcd.failWrites(false);
    states.tick();
    assertThat(etcd.published(CLUSTER)).isEqualTo(10);
  }

  @Test
  void aNewLeaderWritesTheEtcdKeysThatTheLastOneMissed() {
    var shop = createKeyspace();
    etcd.failWrites(true);
    advance(CLUSTER, 10);
    advance(shop, 20);
    etcd.failWrites(false);
    load().tick();
    assertThat(etcd.published(CLUSTER)).isEqualTo(10);
    assertThat(etcd.published(shop)).isEqualTo(20);
  }

  @Test
  void aChangedGcManagementTypeIsStoredButDoesNotChangeTheScope() {
    createKeyspace();
    var shop = keyspaces.updateConfig("shop", Map.of("gc_management_type", "unified"));
    assertThat(shop.getConfigMap())
        .containsEntry("gc_management_type", "unified")
        .containsEntry("gc_management_type_in_effect", "keyspace_level");
    shop = keyspaces.updateConfig("shop", Map.of("gc_management_type_in_effect", "unified"));
    assertThat(KeyspaceManager.hasKeyspaceLevelGc(shop)).isTrue();
    assertThat(KeyspaceManager.hasKeyspaceLevelGc(keyspaces.updateConfig("DEFAULT", OWN_GC)))
        .isFalse();
  }

  /// The time to which a client with a retention of one hour gets the safe point, in Unix ms.
  private long collectWithRetentionOfAnHour() {
    long target = clock.wallMillis() - Duration.ofHours(1).toMillis();
    return Timestamps.physicalMillis(advance(CLUSTER, Timestamps.ofMillis(target)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientKeepsItsRetentionWhenTimestampsJumpForward(boolean withNewLeader) {
    long before = collectWithRetentionOfAnHour();
    meta.apply(new MetaBatch().put(MetaKeys.GC_TIME, clock.wallMillis()));
    clock.shiftWallClock(Duration.ofDays(1));
    if (withNewLeader) {
      states = load();
    }
    assertThat(collectWithRetentionOfAnHour()).isEqualTo(before);

    clock.advance(Duration.ofMinutes(59));
    assertThat(collectWithRetentionOfAnHour())
        .isEqualTo(before + Duration.ofMinutes(59).toMillis());
    clock.advance(Duration.ofMinutes(2));
    assertThat(collectWithRetentionOfAnHour())
        .isEqualTo(before + Duration.ofDays(1).plusMinutes(61).toMillis());
  }
}

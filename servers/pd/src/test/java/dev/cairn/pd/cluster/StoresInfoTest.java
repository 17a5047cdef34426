package dev.cairn.pd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class StoresInfoTest {
  private final MapMetaStore meta = new MapMetaStore();
  private final ManualClock clock = new ManualClock();
  private StoresInfo stores = load();

  private StoresInfo load() {
    return new StoresInfo(meta, clock, Duration.ofMinutes(30));
  }

  private PutStoreResult put(long id, String address, StoreMeta.Label... labels) {
    var store =
        StoreStateMachineTest.store(StoreMeta.State.PREPARING, false).withLabels(List.of(labels));
    var named =
        new StoreMeta(
            id,
            address,
            store.endpoints(),
            store.build(),
            store.labels(),
            0,
            store.state(),
            false,
            0);
    var outcome = stores.checkPut(named);
    if (outcome instanceof PutStoreResult.Accepted accepted) {
      var batch = new MetaBatch();
      stores.register(named, StoreMeta.State.UP, accepted, batch);
      meta.apply(batch);
    }
    return outcome;
  }

  private StoreInfo get(long id) {
    return Objects.requireNonNull(stores.get(id));
  }

  private void remove(long id) {
    stores.applyEvent(id, StoreEvent.DELETED);
    stores.applyEvent(id, StoreEvent.DRAINED);
  }

  @Test
  void aPurgedStoreStaysRemovedForEver() {
    put(1, "h1:1");
    remove(1);
    assertThat(stores.purge(_ -> true)).isEmpty();
    stores = load();
    assertThat(stores.get(1)).isNull();
    assertThat(stores.isPurged(1)).isTrue();
    assertThat(stores.isPurged(2)).isFalse();
    assertThat(stores.heartbeat(1, StoreStats.NONE)).isEqualTo(StoreHeartbeatResult.TOMBSTONE);
    assertThat(stores.heartbeat(2, StoreStats.NONE)).isEqualTo(StoreHeartbeatResult.UNKNOWN);
    assertThat(put(1, "h1:1")).isEqualTo(new PutStoreResult.IsTombstone(1));
    assertThat(stores.applyEvent(1, StoreEvent.DELETE_CANCELLED))
        .isEqualTo(new StoreChangeResult.Removed(1));
    assertThat(stores.applyEvent(2, StoreEvent.DELETE_CANCELLED))
        .isEqualTo(new StoreChangeResult.Unknown(2));
    assertThat(Objects.requireNonNull(stores.getIncludingPurged(1)).isLeaving()).isTrue();
  }

  @Test
  void aTombstoneThatStillHasPeersIsNotPurged() {
    put(1, "h1:1");
    put(2, "h2:1");
    remove(1);
    remove(2);
    assertThat(stores.purge(id -> id == 1)).containsExactly(2L);
    assertThat(stores.get(1)).isNull();
    assertThat(get(2).condition()).isEqualTo(StoreInfo.Condition.TOMBSTONE);
  }

  @Test
  void aNewStoreMayHaveTheAddressOfATombstone() {
    put(1, "h1:1");
    assertThat(put(2, "h1:1")).isInstanceOf(PutStoreResult.AddressTaken.class);
    remove(1);
    assertThat(put(2, "h1:1")).isEqualTo(new PutStoreResult.Accepted(List.of()));
  }

  @Test
  void labelsSetThroughTheApiStayUnlessTheStoreOverridesThem() {
    put(1, "h1:1", new StoreMeta.Label("zone", "a"));
    stores.setLabels(1, List.of(new StoreMeta.Label("rack", "7")), false);
    stores.setLabels(1, List.of(new StoreMeta.Label("zone", "b")), false);
    put(1, "h1:1", new StoreMeta.Label("zone", "a"));
    stores = load();
    assertThat(get(1).meta().labels())
        .containsExactly(new StoreMeta.Label("rack", "7"), new StoreMeta.Label("zone", "a"));
    stores.setLabels(1, List.of(new StoreMeta.Label("host", "h")), true);
    assertThat(get(1).meta().labels()).containsExactly(new StoreMeta.Label("host", "h"));
  }

  @Test
  void weightsAndLimitsArePersisted() {
    put(1, "h1:1");
    stores.updateTuning(1, tuning -> tuning.withWeights(2, 3));
    stores.limits().setAllStoresLimit(StoreLimitType.ADD, 60);
    put(2, "h2:1");
    stores = load();
    assertThat(get(1).tuning()).isEqualTo(new StoreTuning(2, 3, 60, 15));
    assertThat(get(2).tuning()).isEqualTo(new StoreTuning(1, 1, 60, 15));
  }

  @Test
  void anExhaustedStoreLimitRefills() {
    put(1, "h1:1");
    long big = 96L << 20;
    stores.limits().take(get(1), StoreLimitType.ADD, big);
    assertThat(get(1).withinLimit()).isFalse();
    assertThat(stores.limits().allows(get(1), StoreLimitType.REMOVE, big)).isTrue();
    clock.advance(Duration.ofSeconds(4));
    assertThat(get(1).withinLimit()).isTrue();
  }

  @Test
  void removalFromAnOfflineStoreIsNotLimited() {
    put(1, "h1:1");
    stores.applyEvent(1, StoreEvent.DELETED);
    long big = 96L << 20;
    for (int i = 0; i < 100; i++) {
      assertThat(stores.limits().allows(get(1), StoreLimitType.REMOVE, big)).isTrue();
      stores.limits().take(get(1), StoreLimitType.REMOVE, big);
    }
  }
}

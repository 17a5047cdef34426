package dev.cairn.pd.schedule.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.PutStoreResult;
import dev.cairn.pd.cluster.RaftCluster;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StoreLimitGateTest {
  private static final long STORE = 9;

  private final MapMetaStore meta = new MapMetaStore();
  private final ManualClock clock = new ManualClock();
  private final RaftCluster cluster =
      new RaftCluster(meta, clock, new IdAllocator(meta), 3, Duration.ofMinutes(30));
  private final StoreLimitGate quota = new StoreLimitGate(cluster);

  private RegionInfo region(long bytes) {
    var peer = new Peer(3, 1, Peer.Role.VOTER);
    var region = new Region(2, KeyRange.ALL, new Epoch(1, 1), List.of(peer));
    var info =
        new RegionInfo(
            region, peer, 6, List.of(), List.of(), new RegionInfo.Traffic(0, 0, 0, 0, bytes, 0));
    cluster.regions().put(info);
    var store =
        new StoreMeta(
            STORE,
            "h9:1",
            new StoreMeta.Endpoints("", ""),
            new StoreMeta.Build("8.5.0", "", ""),
            List.of(),
            0,
            StoreMeta.State.UP,
            false,
            0);
    assertThat(cluster.putStore(store, StoreSettings.UNKNOWN))
        .isInstanceOf(PutStoreResult.Accepted.class);
    return info;
  }

  @Test
  void aSecondLargeReplicaWaitsForTheStoreLimit() {
    var operator =
        Operator.ofReplica(region(96L << 20), "make-up", new OperatorStep.AddLearner(10, STORE));
    assertThat(quota.tryAcquire(operator)).isTrue();
    assertThat(quota.tryAcquire(operator)).isFalse();
    clock.advance(Duration.ofSeconds(4));
    assertThat(quota.tryAcquire(operator)).isTrue();
  }

  @Test
  void emptyRegionsAreNotLimited() {
    var operator = Operator.ofReplica(region(0), "make-up", new OperatorStep.AddLearner(10, STORE));
    for (int i = 0; i < 100; i++) {
      assertThat(quota.tryAcquire(operator)).isTrue();
    }
  }

  @Test
  void userRequestedOperatorsAreChargedButNotRejected() {
    var region = region(96L << 20);
    var steps = List.<OperatorStep>of(new OperatorStep.AddLearner(10, STORE));
    var request = Operator.of(region, Operator.Kind.SCATTER, "scatter-region", steps);
    assertThat(quota.tryAcquire(request)).isTrue();
    assertThat(quota.tryAcquire(request)).isTrue();
    assertThat(
            quota.tryAcquire(
                Operator.ofReplica(region, "make-up", new OperatorStep.AddLearner(10, STORE))))
        .isFalse();
  }
}

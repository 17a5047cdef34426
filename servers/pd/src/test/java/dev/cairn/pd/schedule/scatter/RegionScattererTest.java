package dev.cairn.pd.schedule.scatter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.cluster.StoreTuning;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.schedule.checker.StoreSetInformer;
import dev.cairn.pd.schedule.operator.Operator;
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.operator.OperatorStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Scatters Regions with three voters, one at a time.
final class RegionScattererTest {
  private final TreeMap<Long, StoreInfo> stores = new TreeMap<>();
  private final ManualClock clock = new ManualClock();
  private final RegionScatterer scatterer =
      new RegionScatterer(new FakeInformer(), () -> 3, new IdAllocator(new MapMetaStore()), clock);
  private long nextRegion = 1000;

  private void stores(int count) {
    for (long id = 1; id <= count; id++) {
      stores.put(id, store(id, StoreInfo.Condition.UP));
    }
  }

  private static StoreInfo store(long id, StoreInfo.Condition condition) {
    var meta =
        new StoreMeta(
            id,
            "h" + id + ":20160",
            new StoreMeta.Endpoints("", ""),
            new StoreMeta.Build("8.5.0", "", ""),
            List.of(),
            0,
            StoreMeta.State.UP,
            false,
            0);
    return new StoreInfo(
        meta, StoreStats.NONE, true, 0, condition, StoreTuning.DEFAULT, true, true, 0);
  }

  /// A Region led by its first voter.
  private RegionInfo region(long... voters) {
    long id = nextRegion++;
    var peers = new ArrayList<Peer>();
    for (long store : voters) {
      peers.add(new Peer(id * 100 + store, store, Peer.Role.VOTER));
    }
    var region = new Region(id, KeyRange.ALL, new Epoch(3, 1), peers);
    return new RegionInfo(
        region, peers.getFirst(), 6, List.of(), List.of(), RegionInfo.Traffic.NONE);
  }

  private List<OperatorStep> scatter(RegionInfo region, String group) {
    return switch (scatterer.scatter(region, group, null)) {
      case ScatterResult.OperatorNeeded(var operator) -> operator.steps();
      case ScatterResult.Done _ -> List.of();
      case ScatterResult.Refused(var reason) -> throw new AssertionError(reason);
    };
  }

  /// The Region after applying the steps. Asserts that each step is valid.
  private static RegionInfo after(RegionInfo before, List<OperatorStep> steps) {
    var peers = new TreeMap<Long, Peer>();
    before.region().peers().forEach(peer -> peers.put(peer.store(), peer));
    long leader = before.leader() == null ? 0 : before.leader().store();
    for (OperatorStep step : steps) {
      switch (step) {
        case OperatorStep.AddLearner(var id, var store) ->
            assertThat(peers.put(store, new Peer(id, store, Peer.Role.LEARNER))).isNull();
        case OperatorStep.PromoteLearner(var id, var store) ->
            assertThat(peers.put(store, new Peer(id, store, Peer.Role.VOTER)))
                .isEqualTo(new Peer(id, store, Peer.Role.LEARNER));
        case OperatorStep.RemovePeer(_, var store) -> {
          assertThat(store).isNotEqualTo(leader);
          assertThat(peers.remove(store)).isNotNull();
        }
        case OperatorStep.TransferLeader(var store) -> {
          assertThat(peers.get(store)).extracting(Peer::role).isEqualTo(Peer.Role.VOTER);
          leader = store;
        }
        case OperatorStep.ChangePeerV2 _,
            OperatorStep.Split _,
            OperatorStep.Merge _,
            OperatorStep.AwaitMerge _ ->
            throw new AssertionError("scattering does not do that");
      }
      assertThat(peers.values().stream().filter(peer -> !peer.isLearner()).count())
          .isBetween(3L, 4L);
    }
    var region =
        new Region(before.id(), KeyRange.ALL, before.region().epoch(), List.copyOf(peers.values()));
    return new RegionInfo(
        region, peers.get(leader), 7, List.of(), List.of(), RegionInfo.Traffic.NONE);
  }

  @Test
  void aGroupEndsUpBalancedFromAnyInitialPlacement() {
    stores(6);
    Map<Long, Integer> peers = new HashMap<>();
    Map<Long, Integer> leaders = new HashMap<>();
    for (int i = 0; i < 60; i++) {
      var before = region(1, 2, 3);
      var now = after(before, scatter(before, "g"));
      now.voters().forEach(peer -> peers.merge(peer.store(), 1, Integer::sum));
      var leader = now.leader();
      assertThat(leader).isNotNull();
      leaders.merge(leader == null ? 0 : leader.store(), 1, Integer::sum);
    }
    assertThat(peers).hasSize(6).allSatisfy((_, count) -> assertThat(count).isBetween(29, 31));
    assertThat(leaders).hasSize(6).allSatisfy((_, count) -> assertThat(count).isBetween(9, 11));
  }

  @Test
  void onThreeStoresOnlyLeadersMove() {
    stores(3);
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
    assertThat(scatter(region(1, 2, 3), "g")).containsExactly(new OperatorStep.TransferLeader(2));
    assertThat(scatter(region(1, 2, 3), "g")).containsExactly(new OperatorStep.TransferLeader(3));
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
  }

  @Test
  void groupsAreIndependentAndExpire() {
    stores(6);
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
    assertThat(scatter(region(1, 2, 3), "h")).isEmpty();
    assertThat(scatter(region(1, 2, 3), "g")).isNotEmpty();
    clock.advance(Duration.ofMinutes(4));
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
  }

  @Test
  void ineligibleStoresGetNoPeers() {
    stores(6);
    stores.put(4L, store(4, StoreInfo.Condition.DISCONNECTED));
    stores.put(5L, store(5, StoreInfo.Condition.OFFLINE));
    stores.put(6L, store(6, StoreInfo.Condition.TOMBSTONE));
    for (int i = 0; i < 10; i++) {
      assertThat(scatter(region(1, 2, 3), "g"))
          .noneMatch(OperatorStep.AddLearner.class::isInstance);
    }
  }

  @Test
  void anUnderReplicatedRegionIsRejected() {
    stores(4);
    assertThat(refusal(region(1, 2))).endsWith("is not fully replicated");
    stores.put(3L, store(3, StoreInfo.Condition.DOWN));
    assertThat(refusal(region(1, 2, 3))).endsWith("is not fully replicated");
    assertThat(refusal(RegionInfo.unreported(region(1, 2, 4).region()))).endsWith("has no leader");
  }

  private String refusal(RegionInfo region) {
    return scatterer.scatter(region, "g", null) instanceof ScatterResult.Refused(var reason)
        ? reason
        : "taken";
  }

  @Test
  void aJustSplitRegionIsRejectedUntilItsPeersCatchUp() {
    stores(3);
    var splitPart = region(1, 2, 3);
    var late = new ArrayList<>(splitPart.voters());
    late.removeFirst();
    var soon =
        new RegionInfo(
            splitPart.region(), splitPart.leader(), 6, late, List.of(), RegionInfo.Traffic.NONE);
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
    assertThat(refusal(soon)).endsWith("has a replica that is not up to date yet");
    assertThat(scatter(splitPart, "g")).containsExactly(new OperatorStep.TransferLeader(2));
  }

  @Test
  void withTooFewStoresARegionOnAllOfThemCountsAsReplicated() {
    stores(1);
    assertThat(scatter(region(1), "g")).isEmpty();
  }

  @Test
  void aRegionBeingScatteredIsDoneForItsGroupAndRejectedForOthers() {
    stores(6);
    scatter(region(1, 2, 3), "g");
    var region = region(1, 2, 3);
    var needed = (ScatterResult.OperatorNeeded) scatterer.scatter(region, "g", null);
    var running = running(needed.operator());
    assertThat(scatterer.scatter(region, "g", running)).isEqualTo(new ScatterResult.Done());
    assertThat(scatterer.scatter(region, "h", running)).isInstanceOf(ScatterResult.Refused.class);
    var other = Operator.ofReplica(region, "make-up-replica", new OperatorStep.AddLearner(1, 6));
    assertThat(scatterer.scatter(region, "g", running(other)))
        .isInstanceOf(ScatterResult.Refused.class);
    var ended = new OperatorStatus(other, OperatorStatus.State.SUCCESS, "");
    assertThat(scatterer.scatter(region, "g", ended))
        .isInstanceOf(ScatterResult.OperatorNeeded.class);
  }

  private static OperatorStatus running(Operator operator) {
    return new OperatorStatus(operator, OperatorStatus.State.RUNNING, "");
  }

  private final class FakeInformer implements StoreSetInformer {
    @Override
    public boolean mayMove(RegionInfo region, long from, long to) {
      return true;
    }

    @Override
    public boolean mayLead(RegionInfo region, long store) {
      return true;
    }

    @Override
    public boolean isUnreliable(long id) {
      return false;
    }

    @Override
    public @Nullable StoreInfo store(long id) {
      return stores.get(id);
    }

    @Override
    public List<StoreInfo> stores() {
      return List.copyOf(stores.values());
    }

    @Override
    public int peerCount(long store) {
      return 0;
    }

    @Override
    public int leaderCount(long store) {
      return 0;
    }
  }
}

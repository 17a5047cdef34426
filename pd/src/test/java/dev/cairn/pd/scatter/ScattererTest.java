package dev.cairn.pd.scatter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.checker.StoreBoard;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.Store;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.meta.MapMetaStore;
import dev.cairn.pd.meta.TestClock;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.OperatorStatus;
import dev.cairn.pd.operator.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Scatters Regions with three voters, one at a time.
final class ScattererTest {
  private final TreeMap<Long, Store> stores = new TreeMap<>();
  private final TestClock clock = new TestClock();
  private final Scatterer scatterer =
      new Scatterer(new Board(), () -> 3, new IdAllocator(new MapMetaStore()), clock);
  private long nextRegion = 1000;

  private void stores(int count) {
    for (long id = 1; id <= count; id++) {
      stores.put(id, store(id, Store.Condition.UP));
    }
  }

  private static Store store(long id, Store.Condition condition) {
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
    return new Store(meta, StoreStats.NONE, true, 0, condition);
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

  private List<Step> scatter(RegionInfo region, String group) {
    return switch (scatterer.scatter(region, group, null)) {
      case Scattering.Needed(var operator) -> operator.steps();
      case Scattering.Done _ -> List.of();
      case Scattering.Refused(var reason) -> throw new AssertionError(reason);
    };
  }

  /// The Region after applying the steps. Asserts that each step is valid.
  private static RegionInfo after(RegionInfo before, List<Step> steps) {
    var peers = new TreeMap<Long, Peer>();
    before.region().peers().forEach(peer -> peers.put(peer.store(), peer));
    long leader = before.leader() == null ? 0 : before.leader().store();
    for (Step step : steps) {
      switch (step) {
        case Step.AddLearner(var id, var store) ->
            assertThat(peers.put(store, new Peer(id, store, Peer.Role.LEARNER))).isNull();
        case Step.Promote(var id, var store) ->
            assertThat(peers.put(store, new Peer(id, store, Peer.Role.VOTER)))
                .isEqualTo(new Peer(id, store, Peer.Role.LEARNER));
        case Step.RemovePeer(_, var store) -> {
          assertThat(store).isNotEqualTo(leader);
          assertThat(peers.remove(store)).isNotNull();
        }
        case Step.TransferLeader(var store) -> {
          assertThat(peers.get(store)).extracting(Peer::role).isEqualTo(Peer.Role.VOTER);
          leader = store;
        }
        case Step.Swap _, Step.Split _, Step.Merge _, Step.TakeOver _ ->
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
  void aGroupEndsUpEvenWhereverItsRegionsBegan() {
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
  void onThreeStoresOnlyLeadershipsMove() {
    stores(3);
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
    assertThat(scatter(region(1, 2, 3), "g")).containsExactly(new Step.TransferLeader(2));
    assertThat(scatter(region(1, 2, 3), "g")).containsExactly(new Step.TransferLeader(3));
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
  }

  @Test
  void groupsDoNotCountForEachOtherAndAreForgotten() {
    stores(6);
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
    assertThat(scatter(region(1, 2, 3), "h")).isEmpty();
    assertThat(scatter(region(1, 2, 3), "g")).isNotEmpty();
    clock.pass(Duration.ofMinutes(4));
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
  }

  @Test
  void nothingGoesWhereNothingMayGo() {
    stores(6);
    stores.put(4L, store(4, Store.Condition.DISCONNECTED));
    stores.put(5L, store(5, Store.Condition.OFFLINE));
    stores.put(6L, store(6, Store.Condition.TOMBSTONE));
    for (int i = 0; i < 10; i++) {
      assertThat(scatter(region(1, 2, 3), "g")).noneMatch(Step.AddLearner.class::isInstance);
    }
  }

  @Test
  void whatIsNotCompleteIsRefused() {
    stores(4);
    assertThat(refusal(region(1, 2))).endsWith("is not fully replicated");
    stores.put(3L, store(3, Store.Condition.DOWN));
    assertThat(refusal(region(1, 2, 3))).endsWith("is not fully replicated");
    assertThat(refusal(RegionInfo.unreported(region(1, 2, 4).region()))).endsWith("has no leader");
  }

  private String refusal(RegionInfo region) {
    return scatterer.scatter(region, "g", null) instanceof Scattering.Refused(var reason)
        ? reason
        : "taken";
  }

  @Test
  void whatWasJustDividedIsRefusedUntilOthersCouldLeadIt() {
    stores(3);
    var divided = region(1, 2, 3);
    var late = new ArrayList<>(divided.voters());
    late.removeFirst();
    var soon =
        new RegionInfo(
            divided.region(), divided.leader(), 6, late, List.of(), RegionInfo.Traffic.NONE);
    assertThat(scatter(region(1, 2, 3), "g")).isEmpty();
    assertThat(refusal(soon)).endsWith("has a replica that is not up to date yet");
    assertThat(scatter(divided, "g")).containsExactly(new Step.TransferLeader(2));
  }

  @Test
  void withTooFewStoresTheRegionsThereAreCountAsComplete() {
    stores(1);
    assertThat(scatter(region(1), "g")).isEmpty();
  }

  @Test
  void aRegionOnItsWayIsLeftAloneByItsGroupAndRefusedToOthers() {
    stores(6);
    scatter(region(1, 2, 3), "g");
    var region = region(1, 2, 3);
    var needed = (Scattering.Needed) scatterer.scatter(region, "g", null);
    var running = running(needed.operator());
    assertThat(scatterer.scatter(region, "g", running)).isEqualTo(new Scattering.Done());
    assertThat(scatterer.scatter(region, "h", running)).isInstanceOf(Scattering.Refused.class);
    var other = Operator.on(region, "make-up-replica", new Step.AddLearner(1, 6));
    assertThat(scatterer.scatter(region, "g", running(other)))
        .isInstanceOf(Scattering.Refused.class);
    var ended = new OperatorStatus(other, OperatorStatus.State.SUCCESS, "");
    assertThat(scatterer.scatter(region, "g", ended)).isInstanceOf(Scattering.Needed.class);
  }

  private static OperatorStatus running(Operator operator) {
    return new OperatorStatus(operator, OperatorStatus.State.RUNNING, "");
  }

  private final class Board implements StoreBoard {
    @Override
    public @Nullable Store store(long id) {
      return stores.get(id);
    }

    @Override
    public List<Store> stores() {
      return List.copyOf(stores.values());
    }

    @Override
    public int peers(long store) {
      return 0;
    }

    @Override
    public int leaders(long store) {
      return 0;
    }
  }
}

package dev.cairn.pd.schedule.unsaferecovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreInfo;
import dev.cairn.pd.cluster.StoreMeta;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.schedule.driver.PlacementDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// There are stores 1 to 5. Region 11 has the keys up to "m" on stores 1, 4 and 5, and Region 12
/// the rest on 3, 4 and 5. Then stores 3, 4 and 5 fail permanently.
final class UnsafeRecoveryControllerTest {
  private static final Set<Long> LOST = Set.of(3L, 4L, 5L);

  private final ManualClock clock = new ManualClock();
  private final MapMetaStore meta = new MapMetaStore();
  private final Map<Long, List<Region>> disks = new HashMap<>();
  private final List<KeyRange> announced = new ArrayList<>();
  private PlacementDriver driver = start();

  private PlacementDriver start() {
    return new PlacementDriver(
        meta, clock, new IdAllocator(meta), ScheduleConfig.DEFAULT, ReplicationConfig.DEFAULT);
  }

  private static Region region(long id, String from, String to, long version, long... stores) {
    return new Region(
        id,
        new KeyRange(Key.of(from), Key.of(to)),
        new Epoch(3, version),
        LongStream.of(stores)
            .mapToObj(store -> new Peer(10 * id + store, store, Peer.Role.VOTER))
            .toList());
  }

  private static StoreMeta store(long id) {
    return new StoreMeta(
        id,
        "h" + id + ":20160",
        new StoreMeta.Endpoints("", ""),
        new StoreMeta.Build("8.5.0", "", ""),
        List.of(),
        0,
        StoreMeta.State.UP,
        false,
        0);
  }

  @BeforeEach
  void bootstrap() {
    var first = new Region(10, KeyRange.ALL, new Epoch(1, 1), List.of(peerOn(1)));
    driver.bootstrap(store(1), first, StoreSettings.UNKNOWN);
    for (long id = 2; id <= 5; id++) {
      driver.putStore(store(id), StoreSettings.UNKNOWN);
    }
    var left = region(11, "", "m", 2, 1, 4, 5);
    report(left, 4);
    report(region(12, "m", "", 2, 3, 4, 5), 4);
    disks.put(1L, List.of(left));
    disks.put(2L, List.of());
    driver.save();
  }

  private static Peer peerOn(long store) {
    return new Peer(100 + store, store, Peer.Role.VOTER);
  }

  private void report(Region region, long leader) {
    driver.regionHeartbeat(
        new RegionInfo(
            region, region.peerOn(leader), 7, List.of(), List.of(), RegionInfo.Traffic.NONE));
  }

  /// Advances one second, in which the surviving stores execute their plans. A force leader removes
  /// the peers on the failed stores.
  private void advanceOneSecond() {
    clock.advance(Duration.ofSeconds(1));
    driver.tickUnsafeRecovery(progress -> {
      if (progress.state() == UnsafeRecoveryProgress.State.RUNNING && progress.plan() != null) {
        announced.addAll(progress.plan().ranges());
      }
    });
    for (long store : List.copyOf(disks.keySet())) {
      driver.storeHeartbeat(store, StoreStats.NONE, null);
      var storePlan = driver.recoveryPlan(store);
      if (storePlan != null) {
        assertThat(
                Stream.concat(
                    disks.get(store).stream()
                        .filter(one -> storePlan.forceLeaderRegions().contains(one.id())),
                    storePlan.emptyRegions().stream()))
            .as("a range is announced before it changes")
            .allMatch(one -> announced.stream().anyMatch(range -> range.contains(one.range())));
        execute(store, storePlan);
        driver.handleStoreReport(
            store,
            disks.getOrDefault(store, List.of()).stream()
                .map(one -> new SurvivingPeerReport(store, one, 7, 40))
                .toList());
      }
    }
  }

  private void execute(long store, StoreRecoveryPlan storePlan) {
    var regions = new HashMap<Long, Region>();
    disks.getOrDefault(store, List.of()).forEach(one -> regions.put(one.id(), one));
    storePlan.emptyRegions().forEach(one -> regions.putIfAbsent(one.id(), one));
    for (long id : storePlan.forceLeaderRegions()) {
      regions.computeIfPresent(
          id,
          (_, one) ->
              new Region(
                  id,
                  one.range(),
                  new Epoch(one.epoch().confVer() + 4, one.epoch().version()),
                  one.peers().stream()
                      .map(peer ->
                          storePlan.failedStores().contains(peer.store())
                              ? peer.as(Peer.Role.LEARNER)
                              : peer)
                      .toList()));
    }
    disks.put(store, List.copyOf(regions.values()));
    regions.values().stream()
        .filter(one -> one.hasQuorumWithout(LOST::contains))
        .forEach(one -> report(one, store));
  }

  private void advanceSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      advanceOneSecond();
    }
  }

  private String refusal(Set<Long> stores) {
    return driver.withUnsafeRecovery(recovery -> recovery.validateFailedStores(stores)).orElse("");
  }

  private UnsafeRecoveryProgress progress() {
    return driver.withUnsafeRecovery(UnsafeRecoveryController::progress);
  }

  @Test
  void aStoreThatMayBeAliveCannotBeDeclaredFailed() {
    advanceSeconds(19);
    assertThat(refusal(LOST)).contains("may be alive", "19 s ago");
    assertThat(driver.regionsWithoutQuorum()).isEmpty();
    advanceSeconds(1);
    assertThat(refusal(LOST)).isEmpty();
    assertThat(driver.regionsWithoutQuorum()).extracting(RegionInfo::id).containsExactly(11L, 12L);
    assertThat(refusal(Set.of(9L))).isEqualTo("store 9 not found");
    assertThat(refusal(Set.of(1L))).contains("may be alive");
  }

  @Test
  void aDryRunRunsOnlyOnRequestAndChangesNothing() {
    advanceSeconds(20);
    assertThat(driver.recoveryPlan(1)).as("no dry run was requested").isNull();
    driver.withUnsafeRecovery(recovery -> {
      recovery.startDryRun(LOST);
      return recovery;
    });
    assertThat(progress().awaited()).containsExactlyInAnyOrder(1L, 2L);
    advanceSeconds(2);
    var plan = progress().plan();
    assertThat(plan).isNotNull();
    assertThat(plan.survivors()).extracting(one -> one.region().id()).containsExactly(11L);
    assertThat(plan.holes()).containsExactly(new KeyRange(Key.of("m"), Key.EMPTY));
    assertThat(driver.store(4))
        .extracting(StoreInfo::condition)
        .isEqualTo(StoreInfo.Condition.DISCONNECTED);
    advanceSeconds(20);
    assertThat(progress().state()).isEqualTo(UnsafeRecoveryProgress.State.NONE);
    assertThat(driver.recoveryPlan(1)).isNull();
  }

  @Test
  void everyKeyGetsARegionWithAQuorumEvenIfPdRestartsDuringRecovery() {
    advanceSeconds(20);
    driver.withUnsafeRecovery(recovery -> {
      recovery.start(LOST);
      return recovery;
    });
    assertThat(driver.store(4))
        .extracting(StoreInfo::condition)
        .isEqualTo(StoreInfo.Condition.TOMBSTONE);
    for (int i = 0; i < 40; i++) {
      advanceOneSecond();
      if (i % 6 == 5) {
        driver = start();
      }
    }
    assertThat(progress().state()).isEqualTo(UnsafeRecoveryProgress.State.FINISHED);
    assertThat(progress().done()).hasSize(2);
    var all = disks.values().stream().flatMap(List::stream).toList();
    assertThat(all).as("nothing is given away twice").hasSize(2);
    assertThat(all).allMatch(region -> region.hasQuorumWithout(LOST::contains));
    assertThat(disks.get(2L))
        .as("the store that had nothing")
        .singleElement()
        .satisfies(region -> assertThat(region.range().start()).isEqualTo(Key.of("m")));
    assertThat(driver.scan(KeyRange.ALL, 0)).hasSize(2);
    assertThat(driver.regionsWithoutQuorum()).isEmpty();
  }

  /// It blocks the recovery until it is declared failed too.
  @Test
  void aStoreThatFailsDuringRecoveryIsAwaited() {
    disks.remove(2L);
    advanceSeconds(20);
    driver.withUnsafeRecovery(recovery -> {
      recovery.start(LOST);
      return recovery;
    });
    advanceSeconds(30);
    assertThat(progress().state()).isEqualTo(UnsafeRecoveryProgress.State.RUNNING);
    assertThat(progress().awaited()).containsExactly(2L);
    assertThat(disks.get(1L)).noneMatch(region -> region.hasQuorumWithout(LOST::contains));
    driver.withUnsafeRecovery(recovery -> {
      recovery.start(Set.of(2L));
      return recovery;
    });
    advanceSeconds(20);
    assertThat(progress().state()).isEqualTo(UnsafeRecoveryProgress.State.FINISHED);
    assertThat(progress().failedStores()).containsExactlyInAnyOrder(2L, 3L, 4L, 5L);
    assertThat(disks.get(1L))
        .hasSize(2)
        .allMatch(region -> region.hasQuorumWithout(LOST::contains));
  }

  /// The failed stores split Region 11 and reported it to PD, but store 1 missed the split.
  @Test
  void aSurvivingRegionReplacesNewerCachedRegions() {
    report(region(13, "", "c", 5, 3, 4, 5), 4);
    report(region(11, "c", "m", 5, 1, 4, 5), 4);
    advanceSeconds(20);
    driver.withUnsafeRecovery(recovery -> {
      recovery.start(LOST);
      return recovery;
    });
    advanceSeconds(5);
    assertThat(driver.regionOf(Key.of("a"))).extracting(RegionInfo::id).isEqualTo(11L);
    assertThat(driver.regionOf(Key.of("d"))).extracting(RegionInfo::id).isEqualTo(11L);
  }

  @Test
  void lostKeysThatHadDecodableBoundsGetThemAgain() {
    var guard = Key.of(MemComparable.encode(Key.of("m").bytes()));
    var raw = new KeyRange(Key.of("m"), guard);
    var transactional = new KeyRange(guard, Key.EMPTY);
    reportOnLostStores(12, transactional);
    reportOnLostStores(13, raw);
    driver.save();
    advanceSeconds(20);
    driver.withUnsafeRecovery(recovery -> {
      recovery.start(LOST);
      return recovery;
    });
    for (int restart = 0; restart < 7; restart++) {
      advanceSeconds(6);
      driver = start();
    }
    assertThat(progress().state()).isEqualTo(UnsafeRecoveryProgress.State.FINISHED);
    assertThat(disks.values().stream().flatMap(List::stream).map(Region::range))
        .containsExactlyInAnyOrder(new KeyRange(Key.EMPTY, Key.of("m")), raw, transactional);
  }

  private void reportOnLostStores(long id, KeyRange range) {
    var template = region(id, "", "", 3, 3, 4, 5);
    report(new Region(id, range, template.epoch(), template.peers()), 4);
  }

  /// Store 2 missed the split into Regions 11 and 12, of which only 11 survives.
  @Test
  void aReplicaFromBeforeASplitIsNamedWithItsRemedy() {
    disks.put(2L, List.of(region(12, "", "", 1, 2, 4, 5)));
    advanceSeconds(20);
    driver.withUnsafeRecovery(recovery -> {
      recovery.start(LOST);
      return recovery;
    });
    advanceSeconds(20);

    assertThat(progress().state()).isEqualTo(UnsafeRecoveryProgress.State.FINISHED);
    assertThat(String.join("\n", progress().done()))
        .contains("created empty on store 1", "(Region 12 on store 2)", "replace those stores");
  }
}

package dev.cairn.pd.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.operator.Operator;
import dev.cairn.pd.operator.Step;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Schedulers balance a simulated cluster and then converge.
final class BalancingTest {
  private static final Duration A_WHILE = Duration.ofMinutes(10);

  private static int spread(List<Integer> counts) {
    return Collections.max(counts) - Collections.min(counts);
  }

  @Test
  void leadershipsOfOneStoreSpreadAndThenStay() {
    var fleet = new Fleet(3, 60, 10);
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
    assertThat(fleet.orders).containsOnlyKeys("Transfer");
    assertThat(fleet.ordered()).as("none moves twice").isLessThanOrEqualTo(40);
    fleet.rests();
  }

  @Test
  void aSmallToleranceMakesSmallClustersEvenToo() {
    var fleet = new Fleet(3, 9, 10);
    fleet.run(A_WHILE);
    assertThat(fleet.leaders()).containsExactly(9, 0, 0);
    fleet.configure(Map.of("tolerant-size-ratio", "1"));
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(2);
    fleet.rests();
  }

  @Test
  void newStoresGetTheirShareAndNothingMovesTwice() {
    var fleet = new Fleet(3, 60, 10);
    fleet.run(A_WHILE);
    fleet.addStore();
    fleet.addStore();
    fleet.run(Duration.ofMinutes(30));
    assertThat(spread(fleet.peers())).isLessThanOrEqualTo(2);
    assertThat(Collections.max(fleet.moves.values())).isLessThanOrEqualTo(2);
    assertThat(fleet.moves.values().stream().mapToInt(Integer::intValue).sum())
        .isLessThanOrEqualTo(75);
    fleet.rests();
  }

  @Test
  void storesThatShareADiskAreEvenedByWhatTheyHold() {
    var fleet = new Fleet(5, 60, 10);
    for (long store = 1; store <= 5; store++) {
      /// The disks are nearly full, and each store reports at a different time.
      fleet.disk(store, 100, 20 + store % 2);
    }
    fleet.run(Duration.ofMinutes(30));
    assertThat(spread(fleet.peers())).isLessThanOrEqualTo(2);
    fleet.rests();
  }

  @Test
  @Tag("full")
  void disksThatAreAlmostFullAreEvenedByWhatIsFree() {
    var fleet = new Fleet(4, 400, 100).sharingNoDisk(100, 80);
    // Other data takes up space on the first store's disk.
    fleet.disk(1, 100, 50);
    fleet.run(Duration.ofHours(2));
    assertThat(fleet.free(1)).isGreaterThan(39);
    assertThat(fleet.free(4)).isGreaterThan(39);
    fleet.rests();
  }

  @Test
  void aStoreOfLeadersThatIsToBeStoppedLosesThemAllAndGetsNoneBack() {
    var fleet = new Fleet(3, 60, 10);
    fleet.run(A_WHILE);
    choose(fleet, "evict-leader-scheduler", 1);
    fleet.run(Duration.ofSeconds(10));
    assertThat(fleet.leaders().getFirst()).isZero();
    fleet.rests();
    fleet.restartPd().run(A_WHILE);
    assertThat(fleet.leaders().getFirst()).isZero();
    boolean on =
        fleet.driver().scheduling(s -> s.schedulers().unchoose("evict-leader-scheduler", 1));
    assertThat(on).isTrue();
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
  }

  @Test
  void aChosenStoreLeadsAllThatItHolds() {
    var fleet = new Fleet(3, 30, 10);
    choose(fleet, "grant-leader-scheduler", 2);
    fleet.run(A_WHILE);
    assertThat(fleet.leaders()).containsExactly(0, 30, 0);
    fleet.rests();
  }

  private static void choose(Fleet fleet, String scheduler, long store) {
    fleet
        .driver()
        .scheduling(scheduling -> {
          scheduling.schedulers().choose(scheduler, store);
          return store;
        });
  }

  @Test
  void whatIsLimitedToNothingHaltedOrRemovedDoesNotHappen() {
    var fleet = new Fleet(3, 60, 10);
    fleet.configure(Map.of("leader-schedule-limit", "0"));
    fleet.run(A_WHILE);
    assertThat(fleet.ordered()).isZero();
    fleet.configure(Map.of("leader-schedule-limit", "4"));
    fleet.configure(Map.of("halt-scheduling", "true"));
    fleet.run(A_WHILE);
    assertThat(fleet.ordered()).isZero();
    fleet.configure(Map.of("halt-scheduling", "false"));
    fleet.driver().scheduling(s -> s.schedulers().pause("all", A_WHILE));
    fleet.run(A_WHILE.minusMinutes(1));
    assertThat(fleet.ordered()).isZero();
    fleet.switchOff("balance-leader-scheduler");
    fleet.restartPd().run(A_WHILE);
    assertThat(fleet.ordered()).isZero();
    fleet.switchOn("balance-leader-scheduler", Map.of());
    fleet.run(A_WHILE);
    assertThat(fleet.ordered()).isPositive();
  }

  @Test
  void whatIsLimitedForAWhileHappensLater() {
    var fleet = new Fleet(3, 60, 10);
    fleet
        .driver()
        .scheduling(scheduling -> {
          scheduling.settings().change(Map.of("leader-schedule-limit", "0"), A_WHILE);
          return fleet;
        });
    fleet.run(Duration.ofMinutes(5)).restartPd().run(Duration.ofMinutes(4));
    assertThat(fleet.ordered()).isZero();
    fleet.run(A_WHILE);
    assertThat(spread(fleet.leaders())).isLessThanOrEqualTo(10);
  }

  @Test
  void whatIsWrittenMuchSpreadsAndThenStays() {
    var fleet = new Fleet(3, 6, 10);
    fleet.run(Duration.ofSeconds(1));
    fleet.regions().forEach(info -> fleet.write(info, 60_000_000));
    fleet.run(Duration.ofMinutes(30));
    assertThat(fleet.leaders()).containsExactly(2, 2, 2);
    assertThat(fleet.orders).containsOnlyKeys("Transfer");
    fleet.rests();
  }

  @Test
  void readsAndWritesDoNotPullLeadersToAndFro() {
    var fleet = new Fleet(3, 12, 10);
    fleet.run(Duration.ofSeconds(1));
    int i = 0;
    for (var info : fleet.regions()) {
      i++;
      fleet.write(info, i * 53 % 13 * 20_000_000L);
      fleet.read(info, i * 37 % 11 * 20_000_000L);
    }
    fleet.run(Duration.ofMinutes(30));
    fleet.rests();
  }

  @Test
  void replicasThatAreWrittenMuchGoWhereLittleIs() {
    var fleet = new Fleet(6, 4, 10);
    fleet.switchOff("balance-region-scheduler");
    fleet.run(Duration.ofSeconds(1));
    fleet.regions().forEach(info -> fleet.write(info, 60_000_000));
    fleet.run(Duration.ofMinutes(60));
    assertThat(fleet.peers()).containsExactly(2, 2, 2, 2, 2, 2);
    fleet.rests();
  }

  @Test
  void shufflingNeverEndsAndLosesNoReplica() {
    var fleet = new Fleet(4, 20, 10);
    fleet.switchOn("shuffle-leader-scheduler", Map.of());
    fleet.switchOn("shuffle-region-scheduler", Map.of());
    fleet.run(A_WHILE);
    int before = fleet.ordered();
    fleet.run(A_WHILE);
    assertThat(fleet.ordered()).isGreaterThan(before + 100);
    fleet.switchOff("shuffle-leader-scheduler");
    fleet.switchOff("shuffle-region-scheduler");
    fleet.run(A_WHILE);
    assertThat(fleet.peers().stream().mapToInt(Integer::intValue).sum()).isEqualTo(60);
    fleet.rests();
  }

  @Test
  void aLostReplicaDoesNotWaitForABalancingThatHangs() {
    var fleet = new Fleet(5, 1, 10);
    fleet.run(Duration.ofSeconds(5));
    var region = fleet.driver().scan(KeyRange.ALL, 0).getFirst();
    var from = Objects.requireNonNull(region.region().peerOn(3));
    var hanging =
        Operator.of(
            region,
            Operator.Kind.REGION,
            "balance-region",
            List.of(new Step.AddLearner(77, 4), new Step.RemovePeer(from.id(), from.store())));
    fleet.holdSnapshots(true);
    boolean started = fleet.driver().scheduling(s -> s.operators().start(hanging));
    assertThat(started).isTrue();
    fleet.run(Duration.ofSeconds(20)).holdSnapshots(false);
    fleet.driver().takeOffline(2, false);
    fleet.run(Duration.ofSeconds(90));
    assertThat(fleet.driver().tally(2).peers()).isZero();
  }
}

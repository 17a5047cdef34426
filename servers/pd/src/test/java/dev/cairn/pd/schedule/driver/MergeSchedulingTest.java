package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreSettings;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.schedule.checker.CheckerType;
import dev.cairn.pd.schedule.checker.MergeLimits;
import dev.cairn.pd.schedule.label.LabelRule;
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Small Regions are merged into their neighbours.
final class MergeSchedulingTest {
  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final MergeLimits LIMITS = new MergeLimits(100, 1000, INTERVAL, 2);

  private final ManualClock clock = new ManualClock();
  private PlacementDriver driver;

  @BeforeEach
  void bootstrap() {
    var meta = new MapMetaStore();
    driver =
        new PlacementDriver(
            meta,
            clock,
            new IdAllocator(meta),
            LIMITS.toScheduleConfig(Duration.ofMinutes(30)),
            ReplicationConfig.DEFAULT);
    driver.bootstrap(
        ScriptedCluster.store(1, "h1"), region(10, "", "", 1, 1), StoreSettings.UNKNOWN);
    for (long store = 2; store <= 4; store++) {
      driver.putStore(ScriptedCluster.store(store, "h" + store), StoreSettings.UNKNOWN);
    }
  }

  private static Region region(long id, String start, String end, long version, long... stores) {
    var peers = new ArrayList<Peer>();
    for (long store : stores) {
      peers.add(new Peer(id * 10 + store, store, Peer.Role.VOTER));
    }
    return new Region(id, new KeyRange(Key.of(start), Key.of(end)), new Epoch(5, version), peers);
  }

  private @Nullable ScheduleCommand report(Region region, long bytes) {
    for (long store = 1; store <= 4; store++) {
      driver.storeHeartbeat(store, StoreStats.NONE, null);
    }
    var info =
        new RegionInfo(
            region,
            region.peers().getFirst(),
            6,
            List.of(),
            List.of(),
            new RegionInfo.Traffic(0, 0, 0, 0, bytes, bytes));
    return driver.regionHeartbeat(info) instanceof RegionHeartbeatResult.Accepted(var order)
        ? order
        : null;
  }

  private static final Region LEFT = region(10, "", "b", 4, 1, 2, 3);
  private static final Region MIDDLE = region(11, "b", "m", 4, 1, 2, 3);
  private static final Region RIGHT = region(12, "m", "", 4, 1, 2, 3);

  private OperatorStatus operator(long region) {
    return Objects.requireNonNull(driver.operator(region));
  }

  private static ScheduleCommand.@Nullable Action command(@Nullable ScheduleCommand order) {
    return order == null ? null : order.action();
  }

  @Test
  void aSmallRegionMergesIntoTheSmallerNeighbourAfterTheInterval() {
    report(LEFT, 90);
    report(RIGHT, 80);
    assertThat(report(MIDDLE, 50)).isNull();
    clock.advance(INTERVAL);
    assertThat(command(report(MIDDLE, 50))).isEqualTo(new ScheduleCommand.Action.Merge(RIGHT));
    assertThat(operator(12).state()).isEqualTo(OperatorStatus.State.RUNNING);
  }

  @Test
  void nothingMergesWhileTheCheckerIsPaused() {
    driver.withCoordinator(scheduling -> {
      scheduling.pauses().pause(CheckerType.MERGE, INTERVAL.multipliedBy(2));
      return true;
    });
    report(LEFT, 500);
    report(RIGHT, 80);
    clock.advance(INTERVAL);
    assertThat(report(MIDDLE, 50)).isNull();
    clock.advance(INTERVAL);
    assertThat(command(report(MIDDLE, 50))).isEqualTo(new ScheduleCommand.Action.Merge(RIGHT));
  }

  @Test
  void bothOperatorsSucceedWhenTheMergeCommits() {
    report(LEFT, 500);
    report(RIGHT, 80);
    clock.advance(INTERVAL);
    report(MIDDLE, 50);
    report(region(12, "b", "", 7, 1, 2, 3), 0);
    assertThat(operator(11).state()).isEqualTo(OperatorStatus.State.SUCCESS);
    assertThat(operator(12).state()).isEqualTo(OperatorStatus.State.SUCCESS);
    assertThat(driver.region(11)).isNull();
  }

  @Test
  void aRegionOfUnknownSizeOrTooLargeIsNotMerged() {
    report(LEFT, 500);
    report(RIGHT, 300);
    clock.advance(INTERVAL);
    assertThat(report(MIDDLE, 0)).isNull();
    assertThat(report(MIDDLE, 101)).isNull();
    assertThat(report(MIDDLE, 50)).as("together they would be too large").isNull();
    report(RIGHT, 200);
    assertThat(command(report(MIDDLE, 50))).isEqualTo(new ScheduleCommand.Action.Merge(RIGHT));
  }

  private void label(String key, String value, KeyRange range) {
    var label = new LabelRule.Label(key, value, 0, Duration.ZERO);
    driver.withCoordinator(scheduling -> {
      scheduling
          .labels()
          .patch(List.of(), List.of(new LabelRule("test", 0, List.of(label), List.of(range))));
      return label;
    });
  }

  @Test
  void aLabelKeepsARegionFromBeingAMergeSourceOrTarget() {
    report(LEFT, 500);
    report(RIGHT, 100);
    clock.advance(INTERVAL);
    label("merge_option", "deny", KeyRange.ALL);
    assertThat(report(MIDDLE, 50)).isNull();
    label("any", "thing", MIDDLE.range());
    assertThat(report(MIDDLE, 50)).as("only this Region has the label").isNull();
    label("any", "thing", KeyRange.ALL);
    assertThat(command(report(MIDDLE, 50))).isEqualTo(new ScheduleCommand.Action.Merge(RIGHT));
  }

  @Test
  void aRecentlySplitRegionIsNotMerged() {
    report(region(10, "", "m", 3, 1, 2, 3), 500);
    report(RIGHT, 500);
    clock.advance(INTERVAL);
    driver.reportSplit(List.of(LEFT, MIDDLE));
    report(LEFT, 10);
    assertThat(report(MIDDLE, 10)).isNull();
    clock.advance(INTERVAL);
    assertThat(command(report(MIDDLE, 10))).isEqualTo(new ScheduleCommand.Action.Merge(LEFT));
  }

  @Test
  void theSourcesPeersMoveToTheTargetsStoresFirst() {
    report(LEFT, 500);
    var elsewhere = region(12, "m", "", 4, 1, 2, 4);
    report(elsewhere, 80);
    clock.advance(INTERVAL);
    assertThat(command(report(MIDDLE, 50)))
        .isInstanceOfSatisfying(
            ScheduleCommand.Action.AddLearner.class,
            add -> assertThat(add.peer().store()).isEqualTo(4));
  }

  @Test
  void aRolledBackMergeIsCancelled() {
    report(LEFT, 500);
    report(RIGHT, 80);
    clock.advance(INTERVAL);
    report(MIDDLE, 50);
    var prepared = new Region(11, MIDDLE.range(), new Epoch(6, 5), MIDDLE.peers());
    assertThat(command(report(prepared, 50))).isEqualTo(new ScheduleCommand.Action.Merge(RIGHT));
    report(RIGHT, 300);
    report(new Region(11, MIDDLE.range(), new Epoch(6, 6), MIDDLE.peers()), 50);
    assertThat(operator(11).state()).isEqualTo(OperatorStatus.State.CANCEL);
    assertThat(operator(12).reason()).isEqualTo("related merge region");
  }

  @Test
  void repairOfTheTargetCancelsTheMerge() {
    report(LEFT, 500);
    report(RIGHT, 80);
    clock.advance(INTERVAL);
    report(MIDDLE, 50);
    var lost = new Region(12, RIGHT.range(), new Epoch(6, 4), RIGHT.peers().subList(0, 2));
    assertThat(command(report(lost, 80))).isInstanceOf(ScheduleCommand.Action.AddLearner.class);
    assertThat(operator(11).state()).isEqualTo(OperatorStatus.State.CANCEL);
  }

  @Test
  void aRegionWithDecodableBoundsIsNotMergedIntoOneWithout() {
    var guard = Key.of(MemComparable.encode(Key.of("b").bytes()));
    var left = withRange(LEFT, Key.EMPTY, guard);
    var middle = withRange(MIDDLE, guard, Key.of("m"));
    report(middle, 50);
    report(RIGHT, 80);
    clock.advance(INTERVAL);
    assertThat(report(left, 1)).isNull();
    assertThat(command(report(middle, 50))).isEqualTo(new ScheduleCommand.Action.Merge(RIGHT));

    var merged = withRange(region(12, "", "", 7, 1, 2, 3), guard, Key.EMPTY);
    report(merged, 130);
    assertThat(command(report(left, 1))).isEqualTo(new ScheduleCommand.Action.Merge(merged));
  }

  private static Region withRange(Region region, Key start, Key end) {
    return new Region(region.id(), new KeyRange(start, end), region.epoch(), region.peers());
  }
}

package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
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
import dev.cairn.pd.schedule.checker.MergeLimits;
import dev.cairn.pd.schedule.operator.OperatorStatus;
import dev.cairn.pd.schedule.operator.ScheduleCommand;
import dev.cairn.pd.schedule.operator.SplitPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Split and scatter jobs against a single store that executes its commands.
final class RegionJobTest {
  private static final long STORE = 1;

  private final ManualClock clock = new ManualClock();
  private final MapMetaStore meta = new MapMetaStore();
  private final IdAllocator ids = new IdAllocator(meta);
  private final PlacementDriver driver =
      new PlacementDriver(
          meta,
          clock,
          ids,
          MergeLimits.NEVER.toScheduleConfig(Duration.ofMinutes(30)),
          ReplicationConfig.DEFAULT.withMaxReplicas(1));

  @BeforeEach
  void bootstrap() {
    ids.reserve(9);
    var store = ScriptedCluster.store(STORE, "h1:20160");
    var peer = new Peer(3, STORE, Peer.Role.VOTER);
    var first = new Region(2, KeyRange.ALL, new Epoch(1, 1), List.of(peer));
    driver.bootstrap(store, first, StoreSettings.UNKNOWN);
    driver.storeHeartbeat(STORE, StoreStats.NONE, null);
    report(first);
  }

  private void report(Region region) {
    driver.regionHeartbeat(
        new RegionInfo(
            region, region.peers().getFirst(), 6, List.of(), List.of(), RegionInfo.Traffic.NONE));
  }

  /// Executes a split command. The last part keeps the parent's id.
  private void execute(ScheduleCommand command) {
    var split = (ScheduleCommand.Action.Split) command.action();
    assertThat(split.policy()).isEqualTo(SplitPolicy.USE_KEYS);
    var old = Objects.requireNonNull(driver.region(command.regionId())).region();
    assertThat(command.epoch()).isEqualTo(old.epoch());
    var keys = split.keys();
    var given = (AskSplitResult.Allocated) driver.askSplit(old, keys.size());
    var epoch = new Epoch(1, old.epoch().version() + keys.size());
    var parts = new ArrayList<Region>();
    var from = old.range().start();
    for (int i = 0; i < keys.size(); i++) {
      var peer = new Peer(given.regions().get(i).peers().getFirst(), STORE, Peer.Role.VOTER);
      var range = new KeyRange(from, keys.get(i));
      parts.add(new Region(given.regions().get(i).id(), range, epoch, List.of(peer)));
      from = keys.get(i);
    }
    parts.add(new Region(old.id(), new KeyRange(from, old.range().end()), epoch, old.peers()));
    assertThat(driver.reportSplit(parts)).isNull();
    parts.forEach(this::report);
  }

  private static List<Key> keys(String... keys) {
    return Arrays.stream(keys).map(Key::of).toList();
  }

  @Test
  void everyRegionIsSplitAtAllItsKeysAtOnce() {
    var first = new SplitJob(driver, keys("m"));
    first.advance().forEach(this::execute);
    var request = new SplitJob(driver, keys("x", "c", "m", "d", "c", "p"));
    assertThat(request.isDone()).isFalse();
    var orders = request.advance();
    assertThat(orders)
        .extracting(command -> ((ScheduleCommand.Action.Split) command.action()).keys())
        .containsExactly(keys("c", "d"), keys("p", "x"));
    assertThat(request.finishedPercentage()).isEqualTo(20);
    assertThat(request.isRoundInProgress()).isTrue();
    assertThat(request.advance()).isEmpty();
    execute(orders.getFirst());
    assertThat(request.advance()).isEmpty();
    assertThat(request.finishedPercentage()).isEqualTo(60);
    execute(orders.getLast());
    assertThat(request.advance()).isEmpty();
    assertThat(request.isDone()).isTrue();
    assertThat(request.finishedPercentage()).isEqualTo(100);
    assertThat(request.regions())
        .containsExactlyElementsOf(
            keys("c", "d", "m", "p", "x").stream()
                .map(key -> Objects.requireNonNull(driver.regionOf(key)).id())
                .toList());
    assertThat(driver.regionCount()).isEqualTo(6);
  }

  @Test
  void aCommandIsResentAndTheRoundEndsWhenItsOperatorEnds() {
    var request = new SplitJob(driver, keys("m"));
    assertThat(request.advance()).hasSize(1);
    clock.advance(Duration.ofSeconds(2));
    assertThat(driver.tick()).singleElement().extracting(ScheduleCommand::regionId).isEqualTo(2L);
    clock.advance(Duration.ofMinutes(1));
    driver.tick();
    assertThat(request.advance()).isEmpty();
    assertThat(request.isRoundInProgress()).isFalse();
    assertThat(request.finishedPercentage()).isZero();
    assertThat(operator(2).state()).isEqualTo(OperatorStatus.State.TIMEOUT);
    request.newRound();
    request.advance().forEach(this::execute);
    request.advance();
    assertThat(request.isDone()).isTrue();
    assertThat(operator(2).state()).isEqualTo(OperatorStatus.State.SUCCESS);
    assertThat(operator(2).operator().description()).isEqualTo("region-splitter");
  }

  private OperatorStatus operator(long region) {
    return Objects.requireNonNull(driver.operator(region));
  }

  @Test
  void tooManyKeysForOneSplitTakeSeveralSplits() {
    var many = new ArrayList<Key>();
    for (int i = 0; i < 2500; i++) {
      many.add(Key.of("k%04d".formatted(i)));
    }
    var request = new SplitJob(driver, many);
    for (int i = 0; i < 3; i++) {
      request.advance().forEach(this::execute);
    }
    request.advance();
    assertThat(request.isDone()).isTrue();
    assertThat(request.regions()).hasSize(2500).doesNotHaveDuplicates();
  }

  @Test
  void keysOutsideAndUnknownRegionsAreRefused() {
    new SplitJob(driver, keys("m")).advance().forEach(this::execute);
    assertThat(driver.split(2, SplitPolicy.USE_KEYS, keys("m")))
        .isInstanceOf(OperatorRequestResult.Refused.class);
    assertThat(driver.split(2, SplitPolicy.USE_KEYS, keys("a")))
        .isInstanceOf(OperatorRequestResult.Refused.class);
    assertThat(driver.split(2, SplitPolicy.USE_KEYS, List.of()))
        .isInstanceOf(OperatorRequestResult.Refused.class);
    assertThat(driver.split(99, SplitPolicy.APPROXIMATE, List.of()))
        .isEqualTo(new OperatorRequestResult.UnknownRegion(99));
    assertThat(driver.split(2, SplitPolicy.APPROXIMATE, List.of()))
        .isInstanceOfSatisfying(
            OperatorRequestResult.Accepted.class,
            taken ->
                assertThat(Objects.requireNonNull(taken.command()).action())
                    .isEqualTo(
                        new ScheduleCommand.Action.Split(SplitPolicy.APPROXIMATE, List.of())));
    assertThat(driver.split(2, SplitPolicy.APPROXIMATE, List.of()))
        .isInstanceOf(OperatorRequestResult.Refused.class);
  }

  @Test
  void aScatterRetriesFailedRegionsInTheNextRound() {
    var request = new ScatterJob(driver, List.of(2L, 77L, 2L), "g");
    assertThat(request.advance()).isEmpty();
    assertThat(request.failed()).containsExactly(77L);
    assertThat(request.finishedPercentage()).isEqualTo(50);
    assertThat(request.isDone()).isFalse();
    assertThat(request.isRoundInProgress()).isFalse();
  }
}

package dev.cairn.pd.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.pd.checker.MergeLimits;
import dev.cairn.pd.cluster.RegionInfo;
import dev.cairn.pd.cluster.StoreStats;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.meta.MapMetaStore;
import dev.cairn.pd.meta.TestClock;
import dev.cairn.pd.operator.OperatorStatus;
import dev.cairn.pd.operator.Order;
import dev.cairn.pd.operator.SplitPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Split and scatter jobs against a single store that executes its commands.
final class WishTest {
  private static final long STORE = 1;

  private final TestClock clock = new TestClock();
  private final MapMetaStore meta = new MapMetaStore();
  private final IdAllocator ids = new IdAllocator(meta);
  private final Driver driver =
      new Driver(
          meta,
          clock,
          ids,
          MergeLimits.NEVER.config(Duration.ofMinutes(30)),
          ReplicationConfig.DEFAULT.withMaxReplicas(1));

  @BeforeEach
  void begin() {
    ids.reserve(9);
    var store = ScriptedCluster.store(STORE, "h1:20160");
    var peer = new Peer(3, STORE, Peer.Role.VOTER);
    var first = new Region(2, KeyRange.ALL, new Epoch(1, 1), List.of(peer));
    driver.bootstrap(store, first);
    driver.storeHeartbeat(STORE, StoreStats.NONE);
    report(first);
  }

  private void report(Region region) {
    driver.regionHeartbeat(
        new RegionInfo(
            region, region.peers().getFirst(), 6, List.of(), List.of(), RegionInfo.Traffic.NONE));
  }

  /// Executes a split command. The last part keeps the parent's id.
  private void obey(Order order) {
    var split = (Order.Command.Split) order.command();
    assertThat(split.policy()).isEqualTo(SplitPolicy.USE_KEYS);
    var old = Objects.requireNonNull(driver.region(order.regionId())).region();
    assertThat(order.epoch()).isEqualTo(old.epoch());
    var keys = split.keys();
    var given = (SplitIds.Given) driver.askSplit(old, keys.size());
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
  void everyRegionIsDividedAtAllItsKeysAtOnce() {
    var first = new SplitWish(driver, keys("m"));
    first.pursue().forEach(this::obey);
    var wish = new SplitWish(driver, keys("x", "c", "m", "d", "c", "p"));
    assertThat(wish.isDone()).isFalse();
    var orders = wish.pursue();
    assertThat(orders)
        .extracting(order -> ((Order.Command.Split) order.command()).keys())
        .containsExactly(keys("c", "d"), keys("p", "x"));
    assertThat(wish.percentage()).isEqualTo(20);
    assertThat(wish.isUnderWay()).isTrue();
    assertThat(wish.pursue()).isEmpty();
    obey(orders.getFirst());
    assertThat(wish.pursue()).isEmpty();
    assertThat(wish.percentage()).isEqualTo(60);
    obey(orders.getLast());
    assertThat(wish.pursue()).isEmpty();
    assertThat(wish.isDone()).isTrue();
    assertThat(wish.percentage()).isEqualTo(100);
    assertThat(wish.regions())
        .containsExactlyElementsOf(
            keys("c", "d", "m", "p", "x").stream()
                .map(key -> Objects.requireNonNull(driver.regionOf(key)).id())
                .toList());
    assertThat(driver.regionCount()).isEqualTo(6);
  }

  @Test
  void anOrderIsRepeatedAndARoundEndsWhenItIsGivenUp() {
    var wish = new SplitWish(driver, keys("m"));
    assertThat(wish.pursue()).hasSize(1);
    clock.pass(Duration.ofSeconds(2));
    assertThat(driver.tick()).singleElement().extracting(Order::regionId).isEqualTo(2L);
    clock.pass(Duration.ofMinutes(1));
    driver.tick();
    assertThat(wish.pursue()).isEmpty();
    assertThat(wish.isUnderWay()).isFalse();
    assertThat(wish.percentage()).isZero();
    assertThat(operator(2).state()).isEqualTo(OperatorStatus.State.TIMEOUT);
    wish.newRound();
    wish.pursue().forEach(this::obey);
    wish.pursue();
    assertThat(wish.isDone()).isTrue();
    assertThat(operator(2).state()).isEqualTo(OperatorStatus.State.SUCCESS);
    assertThat(operator(2).operator().description()).isEqualTo("region-splitter");
  }

  private OperatorStatus operator(long region) {
    return Objects.requireNonNull(driver.operator(region));
  }

  @Test
  void moreKeysThanOneSplitTakesGoInSeveral() {
    var many = new ArrayList<Key>();
    for (int i = 0; i < 2500; i++) {
      many.add(Key.of("k%04d".formatted(i)));
    }
    var wish = new SplitWish(driver, many);
    for (int i = 0; i < 3; i++) {
      wish.pursue().forEach(this::obey);
    }
    wish.pursue();
    assertThat(wish.isDone()).isTrue();
    assertThat(wish.regions()).hasSize(2500).doesNotHaveDuplicates();
  }

  @Test
  void keysOutsideAndUnknownRegionsAreRefused() {
    new SplitWish(driver, keys("m")).pursue().forEach(this::obey);
    assertThat(driver.split(2, SplitPolicy.USE_KEYS, keys("m")))
        .isInstanceOf(WishOutcome.Refused.class);
    assertThat(driver.split(2, SplitPolicy.USE_KEYS, keys("a")))
        .isInstanceOf(WishOutcome.Refused.class);
    assertThat(driver.split(2, SplitPolicy.USE_KEYS, List.of()))
        .isInstanceOf(WishOutcome.Refused.class);
    assertThat(driver.split(99, SplitPolicy.APPROXIMATE, List.of()))
        .isEqualTo(new WishOutcome.UnknownRegion(99));
    assertThat(driver.split(2, SplitPolicy.APPROXIMATE, List.of()))
        .isInstanceOfSatisfying(
            WishOutcome.Taken.class,
            taken ->
                assertThat(Objects.requireNonNull(taken.order()).command())
                    .isEqualTo(new Order.Command.Split(SplitPolicy.APPROXIMATE, List.of())));
    assertThat(driver.split(2, SplitPolicy.APPROXIMATE, List.of()))
        .isInstanceOf(WishOutcome.Refused.class);
  }

  @Test
  void aScatteringKeepsWhatFailedForAnotherRound() {
    var wish = new ScatterWish(driver, List.of(2L, 77L, 2L), "g");
    assertThat(wish.pursue()).isEmpty();
    assertThat(wish.failed()).containsExactly(77L);
    assertThat(wish.percentage()).isEqualTo(50);
    assertThat(wish.isDone()).isFalse();
    assertThat(wish.isUnderWay()).isFalse();
  }
}

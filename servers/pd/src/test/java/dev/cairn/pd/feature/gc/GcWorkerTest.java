package dev.cairn.pd.feature.gc;

import static dev.cairn.pd.service.locks.FakeLockResolverClient.lock;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.locks.FakeLockResolverClient;
import dev.cairn.pd.service.locks.InlineLoops;
import dev.cairn.pd.service.safepoint.GcOwner;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.safepoint.MapGcEtcd;
import dev.cairn.pd.service.safepoint.SafePoints;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GcWorkerTest {
  private static final Duration LIFE = Duration.ofMinutes(10);

  private final ManualClock clock = new ManualClock();
  private final MapMetaStore meta = new MapMetaStore();
  private final MapGcEtcd etcd = new MapGcEtcd();
  private final KeyspaceManager keyspaces = new KeyspaceManager(meta, clock);
  private final GcStateManager states =
      new GcStateManager(meta, clock, keyspaces, () -> FormatLevel.SUPPORTED, etcd);
  private final FakeLockResolverClient cluster = new FakeLockResolverClient("m");
  private Duration lifeTime = LIFE;
  private GcWorker keeper = startTerm();

  private GcWorker startTerm() {
    var worker =
        new GcWorker(
            new GcWorker.Dependencies(
                clock,
                new InlineLoops(),
                states,
                cluster,
                () -> lifeTime,
                this::now,
                thrown -> {
                  throw new AssertionError(thrown);
                }),
            meta);
    worker.tick();
    return worker;
  }

  private GcScope createKeyspace() {
    var config = Map.of("gc_management_type", "keyspace_level");
    return states.ownScopeOf(keyspaces.create("shop", config).getId());
  }

  private long now() {
    return clock.wallMillis() << 18;
  }

  private long ago(Duration time) {
    return (clock.wallMillis() - time.toMillis()) << 18;
  }

  private void advanceTime(Duration time) {
    clock.advance(time);
    keeper.tick();
  }

  @Test
  void dataStaysReadableForTheLifeTimeAndIsCollectedARoundLater() {
    advanceTime(Duration.ofMinutes(5));
    long first = ago(LIFE);
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(first);
    assertThat(etcd.published(GcScope.CLUSTER)).isEqualTo(first);
    assertThat(states.state(GcScope.CLUSTER).gcSafePoint()).isZero();
    advanceTime(Duration.ofMinutes(4));
    assertThat(states.state(GcScope.CLUSTER).gcSafePoint()).isZero();
    advanceTime(Duration.ofMinutes(1));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(ago(LIFE));
    assertThat(states.state(GcScope.CLUSTER).gcSafePoint()).isEqualTo(first);
    assertThat(etcd.published(GcScope.CLUSTER)).isEqualTo(ago(LIFE));
  }

  @Test
  void aServiceSafePointBlocksGc() {
    long held = ago(Duration.ofMinutes(7));
    states.updateServiceSafePoint(GcScope.CLUSTER.keyspace(), "backup", held, 3_600);
    for (int i = 0; i < 4; i++) {
      advanceTime(Duration.ofMinutes(5));
    }
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(held);
    assertThat(states.state(GcScope.CLUSTER).gcSafePoint()).isEqualTo(held);
    advanceTime(Duration.ofHours(1));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(ago(LIFE));
  }

  @Test
  void safePointsWaitUntilAllRegionsHaveResolvedLocks() {
    cluster.makeUnresponsive("z");
    advanceTime(Duration.ofMinutes(5));
    long until = ago(LIFE);
    advanceTime(Duration.ofSeconds(1));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isZero();
    cluster.makeUnresponsive("");
    advanceTime(Duration.ofSeconds(1));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(until);
  }

  @Test
  void aLiveTransactionCanStillReadAtItsStartTs() {
    long start = ago(Duration.ofMinutes(8));
    cluster.put("a", lock("a", start, Duration.ofHours(1).toMillis()));
    advanceTime(Duration.ofMinutes(5));
    advanceTime(Duration.ofMinutes(5));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(start - 1);
  }

  @Test
  void pdStopsGcOnceAClientOwnsTheSafePoints() {
    states.updateServiceSafePoint(
        GcScope.CLUSTER.keyspace(), SafePoints.GC_WORKER, 7, Long.MAX_VALUE);
    advanceTime(Duration.ofHours(1));
    advanceTime(Duration.ofHours(1));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(7);
    assertThat(cluster.scans()).isZero();
  }

  @Test
  void theClusterRoundLeavesAKeyspaceWithItsOwnGcAlone() {
    var shop = createKeyspace();
    cluster.put("x\0\0\1alive", lock("x\0\0\1alive", ago(LIFE), Duration.ofHours(1).toMillis()));
    cluster.put("x\0\0\1dead", lock("x\0\0\1dead", ago(LIFE) + 1, 1));
    cluster.put("x\0\0\2dead", lock("x\0\0\2dead", ago(LIFE) + 2, 1));
    advanceTime(LIFE);
    assertThat(cluster.locked()).containsExactly("x\0\0\1alive", "x\0\0\1dead");
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(ago(LIFE));
    assertThat(states.state(shop).txnSafePoint()).isZero();
  }

  @Test
  void aKeyspaceHandedToPdAdvancesWhileTheClusterIsStalled() {
    var shop = createKeyspace();
    states.update(shop, points -> points.setOwner(GcOwner.PD));
    cluster.put("x\0\0\1dead", lock("x\0\0\1dead", ago(LIFE), 1));
    cluster.makeUnresponsive("a");
    advanceTime(LIFE);
    assertThat(cluster.locked()).isEmpty();
    assertThat(states.state(shop).txnSafePoint()).isEqualTo(ago(LIFE));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isZero();
  }

  @Test
  void locksThatAClientLeftBehindItsTxnSafePointAreResolvedAfterAHandBack() {
    cluster.put("a", lock("a", ago(LIFE), 1));
    states.update(GcScope.CLUSTER, points -> points.advanceTxnSafePoint(now()));
    states.update(GcScope.CLUSTER, points -> points.setOwner(GcOwner.PD));
    advanceTime(Duration.ofMinutes(5));
    assertThat(cluster.locked()).isEmpty();
    assertThat(states.state(GcScope.CLUSTER).gcSafePoint()).isEqualTo(ago(LIFE));
  }

  @Test
  void aZeroLifeTimeDisablesGc() {
    lifeTime = Duration.ZERO;
    advanceTime(Duration.ofHours(1));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isZero();
    lifeTime = LIFE;
    advanceTime(Duration.ofSeconds(1));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(ago(LIFE));
  }

  @Test
  void historyStaysReadableForTheLifeTimeUnderSuccessiveLeadersWhoseTimestampsAreAhead() {
    advanceTime(LIFE);
    long beforeFailover = now();
    clock.shiftWallClock(Duration.ofDays(1));
    for (int term = 0; term < 2; term++) {
      keeper = startTerm();
      advanceTime(LIFE.dividedBy(2));
    }
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(beforeFailover);
    advanceTime(LIFE.dividedBy(2));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(ago(LIFE));
  }

  @Test
  void aClockJumpJustBeforeAHandBackCollectsNothingEarly() {
    states.update(GcScope.CLUSTER, points -> points.setOwner(GcOwner.CLIENT));
    advanceTime(LIFE);
    long due = ago(LIFE);
    clock.shiftWallClock(Duration.ofDays(1));
    states.update(GcScope.CLUSTER, points -> points.setOwner(GcOwner.PD));
    keeper.tick();
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(due);
  }

  @Test
  void historyStaysReadableForTheLifeTimeAfterTheClockJumpsForward() {
    advanceTime(LIFE);
    long beforeJump = now();
    clock.shiftWallClock(Duration.ofDays(1));
    advanceTime(LIFE.dividedBy(2));
    advanceTime(LIFE.dividedBy(2));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(beforeJump);
    advanceTime(LIFE.dividedBy(2));
    assertThat(states.state(GcScope.CLUSTER).txnSafePoint()).isEqualTo(ago(LIFE));
  }
}

package dev.cairn.pd.feature.gc;

import static dev.cairn.pd.service.locks.FakeLockResolverClient.lock;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.service.keyspace.KeyspaceManager;
import dev.cairn.pd.service.locks.FakeLockResolverClient;
import dev.cairn.pd.service.locks.InlineLoops;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.pd.service.safepoint.MapGcEtcd;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ClientGcWorkerTest {
  private final ManualClock clock = new ManualClock();
  private final MapMetaStore meta = new MapMetaStore();
  private final GcStateManager states =
      new GcStateManager(
          meta,
          clock,
          new KeyspaceManager(meta, clock),
          () -> FormatLevel.SUPPORTED,
          new MapGcEtcd());
  private final FakeLockResolverClient cluster = new FakeLockResolverClient("m");
  private final ClientGcWorker worker =
      new ClientGcWorker(
          new GcWorker.Dependencies(
              clock,
              new InlineLoops(),
              states,
              cluster,
              () -> Duration.ZERO,
              () -> secondsAgo(0),
              thrown -> {
                throw new AssertionError(thrown);
              }));

  private long secondsAgo(long seconds) {
    return Timestamps.ofMillis(clock.wallMillis() - seconds * 1_000);
  }

  private CompletableFuture<Long> request(long target) {
    return worker.advance(
        GcScope.CLUSTER,
        states.update(GcScope.CLUSTER, points -> points.requestGcSafePoint(target)));
  }

  private long gcSafePoint() {
    return states.state(GcScope.CLUSTER).gcSafePoint();
  }

  @Test
  void theSafePointWaitsUntilEveryRegionHasResolvedItsLocks() {
    cluster.put("x\0\0\2b", lock("x\0\0\2a", secondsAgo(60), 1));
    cluster.decide(secondsAgo(60), secondsAgo(59));
    cluster.makeUnresponsive("x");
    var first = request(secondsAgo(20));
    var second = request(secondsAgo(10));
    worker.tick();
    assertThat(first).isNotDone();
    assertThat(gcSafePoint()).isZero();

    cluster.makeUnresponsive("");
    worker.tick();
    assertThat(cluster.resolved()).containsExactly("x\0\0\2b@" + secondsAgo(59));
    assertThat(first).isCompletedWithValue(secondsAgo(20));
    assertThat(second).isCompletedWithValue(secondsAgo(10));
    assertThat(gcSafePoint()).isEqualTo(secondsAgo(10));
  }

  @Test
  void aLiveTransactionHoldsTheSafePointUntilItEnds() {
    long start = secondsAgo(60);
    long target = secondsAgo(10);
    cluster.put("a", lock("a", start, 70_000));
    assertThat(request(target)).isCompletedWithValue(start);
    assertThat(cluster.locked()).containsExactly("a");

    clock.advance(Duration.ofMinutes(1));
    worker.tick();
    assertThat(cluster.locked()).isEmpty();
    assertThat(gcSafePoint()).isEqualTo(target);

    int scans = cluster.scans();
    clock.advance(Duration.ofMinutes(1));
    worker.tick();
    assertThat(cluster.scans()).isEqualTo(scans);
  }

  @Test
  void aLiveTransactionThatStartedAtTheTargetDoesNotLowerIt() {
    cluster.put("a", lock("a", secondsAgo(10), 70_000));
    assertThat(request(secondsAgo(10))).isCompletedWithValue(secondsAgo(10));
  }

  @Test
  void aTargetInTheFutureIsCappedAtThePresent() {
    assertThat(request(secondsAgo(-3_600))).isCompletedWithValue(secondsAgo(0));
  }

  @Test
  void theEndOfTheTermFailsTheWaitingRequests() {
    cluster.makeUnresponsive("a");
    var scanning = request(secondsAgo(20));
    var queued = request(secondsAgo(10));
    worker.close();
    assertThat(scanning).isCompletedExceptionally();
    assertThat(queued).isCompletedExceptionally();
  }
}

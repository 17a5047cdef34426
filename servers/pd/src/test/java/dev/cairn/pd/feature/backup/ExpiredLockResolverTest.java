package dev.cairn.pd.feature.backup;

import static dev.cairn.pd.service.locks.FakeLockResolverClient.lock;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.service.locks.FakeLockResolverClient;
import dev.cairn.pd.service.locks.InlineLoops;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import kvproto.cairnpb.LogTaskInfo;
import org.junit.jupiter.api.Test;

final class ExpiredLockResolverTest {
  private final ManualClock clock = new ManualClock();
  private final FakeLockResolverClient cluster = new FakeLockResolverClient("m");
  private final LogTaskInfo.Builder task =
      LogTaskInfo.newBuilder().setCheckpoint(now()).setFlushIntervalMs(30_000);
  private final AtomicBoolean hasHeldFlush = new AtomicBoolean();
  private final ExpiredLockResolver resolver =
      new ExpiredLockResolver(
          new InlineLoops(),
          cluster,
          () -> Optional.of(task.build()),
          () -> hasHeldFlush.getAndSet(false),
          this::now,
          thrown -> {
            throw new AssertionError(thrown);
          });

  private long now() {
    return clock.wallMillis() << 18;
  }

  private void advanceSeconds(int seconds) {
    clock.advance(Duration.ofSeconds(seconds));
    resolver.tick();
  }

  @Test
  void aLaggingCheckpointResolvesTheLocksOfDeadClientsOnly() {
    cluster.put("a", lock("a", now() + 1, 3_000));
    cluster.put("x", lock("a", now() + 1, 3_000));
    // Only the primary lock of a live transaction gets a longer TTL.
    cluster.put("b", lock("y", now() + 2, 3_000));
    cluster.put("y", lock("y", now() + 2, 600_000));
    advanceSeconds(60);
    assertThat(cluster.scans()).isZero();
    advanceSeconds(1);
    assertThat(cluster.locked()).containsExactly("b", "y");
  }

  @Test
  void aFlushWithoutProgressStartsOneScanAtOnce() {
    cluster.put("x", lock("a", now() + 1, 3_000));
    advanceSeconds(5);
    hasHeldFlush.set(true);
    advanceSeconds(1);
    assertThat(cluster.locked()).isEmpty();
    advanceSeconds(40);
    assertThat(cluster.scans()).isEqualTo(2);
  }

  @Test
  void damagedTransactionsAreReportedAndTheOthersAreResolved() {
    long startTs = now();
    cluster.put("a", lock("bad-primary", startTs + 1, 3_000));
    cluster.put("bad-secondary", lock("c", startTs + 2, 3_000));
    cluster.put("d", lock("e", startTs + 3, 3_000));
    cluster.put("x", lock("x", startTs + 4, 3_000));
    cluster.damage("bad-primary");
    cluster.damage("bad-secondary");

    advanceSeconds(61);

    assertThat(cluster.locked()).containsExactly("a", "bad-secondary");
    assertThat(resolver.damagedTxns()).containsExactlyInAnyOrder(startTs + 1, startTs + 2);

    cluster.repair();
    task.setCheckpoint(now());
    advanceSeconds(30);

    assertThat(cluster.locked()).isEmpty();
    assertThat(resolver.damagedTxns()).isEmpty();
  }

  @Test
  void scansAreSpacedAndStopWhileTheTaskIsPaused() {
    advanceSeconds(61);
    advanceSeconds(29);
    assertThat(cluster.scans()).isEqualTo(2);
    advanceSeconds(1);
    assertThat(cluster.scans()).isEqualTo(4);
    task.setPaused(true);
    advanceSeconds(60);
    assertThat(cluster.scans()).isEqualTo(4);
  }

  @Test
  void anUnresponsiveRegionIsRetried() {
    cluster.put("x", lock("x", now() + 1, 3_000));
    cluster.makeUnresponsive("x");
    advanceSeconds(61);
    assertThat(cluster.locked()).containsExactly("x");
    cluster.makeUnresponsive("");
    advanceSeconds(1);
    assertThat(cluster.locked()).isEmpty();
  }
}

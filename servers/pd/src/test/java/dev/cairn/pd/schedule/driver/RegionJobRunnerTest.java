package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.metadata.kv.IdAllocator;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RegionJobRunnerTest {
  private final ManualLoop loop = new ManualLoop();
  private boolean ended;

  /// Scatters an unknown Region.
  private void scatterUnknownRegion(long retries) {
    var meta = new MapMetaStore();
    var driver =
        new PlacementDriver(
            meta,
            loop.clock(),
            new IdAllocator(meta),
            ScheduleConfig.DEFAULT,
            ReplicationConfig.DEFAULT);
    RegionJobRunner.start(
        loop,
        _ -> {},
        new ScatterJob(driver, List.of(99L), "group"),
        retries,
        new RegionJobRunner.Callback() {
          @Override
          public boolean isCancelled() {
            return false;
          }

          @Override
          public void onFinished() {
            ended = true;
          }

          @Override
          public void onFailed(CairnException cause) {
            throw new AssertionError(cause);
          }
        });
    loop.runReady();
  }

  @Test
  void withoutRetriesTheJobEndsImmediately() {
    scatterUnknownRegion(0);
    assertThat(ended).isTrue();
  }

  @Test
  void theJobRetriesEverySecondUntilTheExponentialBackoffTimeout() {
    scatterUnknownRegion(6);
    // 100 ms, 200, 400, 800, 1600, 3200: 6.3 s.
    for (int millis : List.of(100, 200, 400, 800, 1_000, 1_000, 1_000, 1_000, 1_000)) {
      assertThat(ended).isFalse();
      assertThat(loop.runTimer()).hasMillis(millis);
    }
    assertThat(ended).isTrue();
  }
}

package dev.cairn.pd.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.error.CairnException;
import dev.cairn.pd.config.ReplicationConfig;
import dev.cairn.pd.config.ScheduleConfig;
import dev.cairn.pd.meta.IdAllocator;
import dev.cairn.pd.meta.MapMetaStore;
import dev.cairn.pd.revisions.HandLoop;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PursuitTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final HandLoop loop = new HandLoop();
  private boolean ended;

  /// Scatters an unknown Region.
  private void scatterInVain(long retries) {
    var meta = new MapMetaStore();
    var driver =
        new Driver(
            meta,
            loop.clock(),
            new IdAllocator(meta),
            ScheduleConfig.DEFAULT,
            ReplicationConfig.DEFAULT);
    Pursuit.begin(
        loop,
        _ -> {},
        new ScatterWish(driver, List.of(99L), "group"),
        retries,
        new Pursuit.Client() {
          @Override
          public boolean isGone() {
            return false;
          }

          @Override
          public void ended() {
            ended = true;
          }

          @Override
          public void failed(CairnException cause) {
            throw new AssertionError(cause);
          }
        });
    loop.run();
  }

  @Test
  void withoutRetriesItEndsAtOnce() {
    scatterInVain(0);
    assertThat(ended).isTrue();
  }

  @Test
  void itLooksAgainEverySecondForAsLongAsDoublingPausesWouldTake() {
    scatterInVain(6);
    // 100 ms, 200, 400, 800, 1600, 3200: 6.3 s.
    for (int looks = 0; looks < 8; looks++) {
      assertThat(ended).as("after %d looks", looks).isFalse();
      loop.pass(SECOND);
    }
    loop.pass(SECOND);
    assertThat(ended).isTrue();
  }
}

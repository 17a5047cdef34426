package dev.cairn.server.ready;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.store.pd.StoreReadinessState;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class PeerCatchUpCheckTest {
  private final ManualClock clock = new ManualClock();
  private final PeerCatchUpCheck catchingUp = new PeerCatchUpCheck(clock);

  private boolean isReady(int regions, int leaderless, int behind) {
    var store = new StoreReadinessState(regions, ids(leaderless), ids(behind));
    return catchingUp.check(store).isReady();
  }

  private static List<Long> ids(int count) {
    return LongStream.range(0, count).boxed().toList();
  }

  @Test
  void aStoreWithoutRegionsIsCaughtUp() {
    assertThat(isReady(0, 0, 0)).isTrue();
  }

  @Test
  void allButAFewRegionsHaveToCatchUp() {
    assertThat(isReady(100, 0, 2)).isFalse();
    assertThat(isReady(100, 0, 1)).isFalse();
    assertThat(isReady(100, 0, 0)).isTrue();
    assertThat(isReady(10_000, 5, 5)).isFalse();
    assertThat(isReady(10_000, 5, 4)).isTrue();
    assertThat(isReady(1, 1, 0)).isFalse();
  }

  @Test
  void theCheckPassesOnceAfterItsTimeout() {
    clock.advance(Duration.ofMinutes(5));
    assertThat(isReady(4, 0, 4)).isFalse();
    clock.advance(Duration.ofMillis(1));
    assertThat(isReady(4, 0, 4)).isTrue();
    assertThat(isReady(4, 0, 4)).as("the real state after the one pass").isFalse();
  }
}

package dev.cairn.pd.schedule.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.testing.ManualClock;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SchedulerControllerTest {
  private static final String BALANCE_LEADER = SchedulerType.BALANCE_LEADER.text();
  private static final String EVICT_LEADER = SchedulerType.EVICT_LEADER.text();
  private static final Duration PAUSE = Duration.ofHours(1);

  private final SchedulerController schedulers =
      new SchedulerController(new MapMetaStore(), new ManualClock());

  @Test
  void removingASchedulerEndsItsPause() {
    schedulers.pause(BALANCE_LEADER, PAUSE);
    schedulers.remove(BALANCE_LEADER);
    schedulers.add(BALANCE_LEADER, Map.of());
    assertThat(schedulers.isPaused(BALANCE_LEADER)).isFalse();
  }

  @Test
  void removingTheLastStoreEndsOnlyThatSchedulersPause() {
    schedulers.addStore(EVICT_LEADER, 1);
    schedulers.pause("all", PAUSE);
    schedulers.removeStore(EVICT_LEADER, 1);
    schedulers.addStore(EVICT_LEADER, 2);
    assertThat(schedulers.isPaused(EVICT_LEADER)).isFalse();
    assertThat(schedulers.isPaused(BALANCE_LEADER)).isTrue();
  }

  @Test
  void addingAnEnabledSchedulerKeepsItsPause() {
    schedulers.pause(BALANCE_LEADER, PAUSE);
    schedulers.add(BALANCE_LEADER, Map.of("batch", "8"));
    assertThat(schedulers.isPaused(BALANCE_LEADER)).isTrue();
  }
}

package dev.cairn.pd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.metadata.kv.MapMetaStore;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class OnlineConfigTest {
  private final MapMetaStore meta = new MapMetaStore();

  private static ScheduleConfig start(int merges) {
    return ConfigRecords.copy(ScheduleConfig.DEFAULT, Map.of("mergeScheduleLimit", merges));
  }

  private OnlineConfig<ScheduleConfig> settings(int merges) {
    return new OnlineConfig<>(meta, "schedule", start(merges));
  }

  @Test
  void onlyChangedValuesArePersisted() {
    settings(8).update(Map.of("leader-schedule-limit", "7", "max-store-down-time", "45m"));
    var later = settings(5).get();
    assertThat(later.leaderScheduleLimit()).isEqualTo(7);
    assertThat(later.maxStoreDownTime()).isEqualTo(Duration.ofMinutes(45));
    assertThat(later.mergeScheduleLimit()).as("as PD is started now").isEqualTo(5);
  }

  @Test
  void anInvalidValueIsRejectedWithAReasonAndChangesNothing() {
    var settings = settings(8);
    assertRejected(settings, Map.of("leader-schedule-limit", "many"), "expects a whole number");
    assertRejected(settings, Map.of("leader-schedule-limit", "-1"), "must not be negative");
    assertRejected(
        settings, Map.of("leader-shedule-limit", "1"), "did you mean 'leader-schedule-limit'?");
    assertRejected(
        settings,
        Map.of("region-schedule-limit", "1", "low-space-ratio", "2"),
        "low-space-ratio must be greater than 0 and at most 1");
    assertThat(settings.get()).isEqualTo(start(8));
    assertThat(settings(8).get()).isEqualTo(start(8));
  }

  private static void assertRejected(
      OnlineConfig<ScheduleConfig> settings, Map<String, String> changes, String reason) {
    assertThatThrownBy(() -> settings.update(changes))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void valuesFromAnotherVersionDoNotPreventStartup() {
    meta.apply(new MetaBatch().put(MetaKeys.setting("schedule", "no-such-thing"), new byte[] {49}));
    assertThat(settings(8).get()).isEqualTo(start(8));
  }

  @Test
  void resetRestoresTheStartupConfig() {
    var settings = settings(8);
    settings.update(Map.of("leader-schedule-policy", "size"));
    assertThat(settings(8).get().leaderSchedulePolicy())
        .isEqualTo(ScheduleConfig.LeaderPolicy.SIZE);
    settings.reset();
    assertThat(settings.get()).isEqualTo(start(8));
    assertThat(settings(8).get()).isEqualTo(start(8));
  }
}

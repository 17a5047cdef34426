package dev.cairn.pd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.error.CairnException;
import dev.cairn.pd.meta.MapMetaStore;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LiveSettingsTest {
  private final MapMetaStore meta = new MapMetaStore();

  private static ScheduleConfig start(int merges) {
    return ScheduleConfig.of(
        Duration.ofMinutes(30), ByteSize.ofMib(54), 0, Duration.ofHours(1), merges);
  }

  private LiveSettings<ScheduleConfig> settings(int merges) {
    return new LiveSettings<>(meta, "schedule", start(merges));
  }

  @Test
  void whatWasChangedIsKeptAndOnlyThat() {
    settings(8).change(Map.of("leader-schedule-limit", "7", "max-store-down-time", "45m"));
    var later = settings(5).get();
    assertThat(later.leaderScheduleLimit()).isEqualTo(7);
    assertThat(later.maxStoreDownTime()).isEqualTo(Duration.ofMinutes(45));
    assertThat(later.mergeScheduleLimit()).as("as PD is started now").isEqualTo(5);
  }

  @Test
  void whatIsWrongIsRefusedWithTheReasonAndNothingChanges() {
    var settings = settings(8);
    refuses(settings, Map.of("leader-schedule-limit", "many"), "expects a whole number");
    refuses(settings, Map.of("leader-schedule-limit", "-1"), "must not be negative");
    refuses(settings, Map.of("leader-shedule-limit", "1"), "did you mean 'leader-schedule-limit'?");
    refuses(
        settings,
        Map.of("region-schedule-limit", "1", "low-space-ratio", "2"),
        "low-space-ratio must be greater than 0 and at most 1");
    assertThat(settings.get()).isEqualTo(start(8));
    assertThat(settings(8).get()).isEqualTo(start(8));
  }

  private static void refuses(
      LiveSettings<ScheduleConfig> settings, Map<String, String> changes, String reason) {
    assertThatThrownBy(() -> settings.change(changes))
        .isInstanceOf(CairnException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void whatAnotherVersionHasWrittenDoesNotKeepPdFromStarting() {
    meta.apply(new MetaBatch().put(MetaKeys.setting("schedule", "no-such-thing"), new byte[] {49}));
    assertThat(settings(8).get()).isEqualTo(start(8));
  }

  @Test
  void aResetGoesBackToTheStart() {
    var settings = settings(8);
    settings.change(Map.of("leader-schedule-policy", "size"));
    assertThat(settings(8).get().leaderSchedulePolicy())
        .isEqualTo(ScheduleConfig.LeaderPolicy.SIZE);
    settings.reset();
    assertThat(settings.get()).isEqualTo(start(8));
    assertThat(settings(8).get()).isEqualTo(start(8));
  }
}

package dev.cairn.pd.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.meta.MapMetaStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MemberSettingsTest {
  private final MapMetaStore meta = new MapMetaStore();
  private List<Long> members = List.of(1L, 2L, 3L);

  private MemberSettings lead(long member, String gcLifeTime) {
    var file =
        new OnlineConfig<>(new MapMetaStore(), "schedule", ScheduleConfig.DEFAULT)
            .with(Map.of("gc-life-time", gcLifeTime));
    return MemberSettings.reconcile(meta, member, members, file, ReplicationConfig.DEFAULT);
  }

  @Test
  void aChangeOfLeaderDoesNotShortenTheGcLifeTime() {
    assertThat(lead(1, "5h").differences()).isEmpty();
    var second = lead(2, "10m");
    assertThat(second.schedule().gcLifeTime()).isEqualTo(Duration.ofHours(5));
    assertThat(second.differences())
        .containsExactly("schedule.gc-life-time is '10m' here and was '5h' on member 1");
    assertThat(lead(3, "0s").schedule().gcLifeTime()).isZero();
    assertThat(lead(1, "5h").schedule().gcLifeTime()).isZero();
  }

  @Test
  void aMembersOwnEarlierValuesAndThoseOfRemovedMembersDoNotCount() {
    var _ = lead(1, "5h");
    assertThat(lead(1, "1h").schedule().gcLifeTime()).isEqualTo(Duration.ofHours(1));
    members = List.of(2L, 3L);
    assertThat(lead(2, "10m").schedule().gcLifeTime()).isEqualTo(Duration.ofMinutes(10));
  }

  @Test
  void aValueSetOnlineEndsTheDifference() {
    var first = lead(1, "5h");
    new OnlineConfig<>(meta, "schedule", first.schedule()).update(Map.of("gc-life-time", "1m"));
    var second = lead(2, "10m");
    assertThat(second.differences()).isEmpty();
    assertThat(new OnlineConfig<>(meta, "schedule", second.schedule()).get().gcLifeTime())
        .isEqualTo(Duration.ofMinutes(1));
  }
}

package dev.cairn.pd.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.metadata.kv.MapMetaStore;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MemberSettingsTest {
  private final MapMetaStore meta = new MapMetaStore();
  private List<Long> members = List.of(1L, 2L, 3L);

  private List<String> lead(long member, String gcLifeTime) {
    var file =
        new OnlineConfig<>(new MapMetaStore(), "schedule", ScheduleConfig.DEFAULT)
            .with(Map.of("gc-life-time", gcLifeTime));
    return MemberSettings.recordAndCompare(meta, member, members, file, ReplicationConfig.DEFAULT);
  }

  @Test
  void aNewLeaderNamesTheSettingsInWhichItDiffers() {
    assertThat(lead(1, "5h")).isEmpty();
    assertThat(lead(2, "10m"))
        .containsExactly("schedule.gc-life-time is '10m' here and was '5h' on member 1");
  }

  @Test
  void aMembersOwnEarlierValuesAndThoseOfRemovedMembersDoNotCount() {
    var _ = lead(1, "5h");
    assertThat(lead(1, "1h")).isEmpty();
    members = List.of(2L, 3L);
    assertThat(lead(2, "10m")).isEmpty();
  }

  @Test
  void aValueSetOnlineEndsTheDifference() {
    var _ = lead(1, "5h");
    new OnlineConfig<>(meta, "schedule", ScheduleConfig.DEFAULT)
        .update(Map.of("gc-life-time", "1m"));
    assertThat(lead(2, "10m")).isEmpty();
  }
}

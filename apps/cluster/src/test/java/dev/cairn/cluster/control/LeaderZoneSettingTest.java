package dev.cairn.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LeaderZoneSettingTest {
  @AutoClose private final FakePd pd;

  LeaderZoneSettingTest() throws IOException {
    pd = new FakePd();
    pd.responses.put(
        "/stores", "{'stores': [{'store': {'labels': [{'key': 'zone', 'value': 'a'}]}}]}");
  }

  private Optional<Setting> difference(String replication, String zone) {
    pd.responses.put("/config/replicate", replication);
    return new LeaderZoneSetting(zone, pd.client).difference();
  }

  @Test
  void aFailedZoneCanBeReplacedOrRemoved() {
    for (var zone : List.of("a", "")) {
      var setting = difference("{'leader-zone': 'b'}", zone).orElseThrow();
      assertThat(setting.step().needsAllServers()).isFalse();
      setting.change().run();
    }
    assertThat(pd.changes)
        .containsExactly(
            "/config/replicate {'leader-zone':'a'}", "/config/replicate {'leader-zone':''}");
  }

  @Test
  void anUnknownZoneOrAnOlderPdIsAnError() {
    assertThat(difference("{}", "")).isEmpty();
    assertThatThrownBy(difference("{}", "a").orElseThrow().change()::run)
        .hasMessageContaining("release 0.5");
    assertThatThrownBy(difference("{'leader-zone': ''}", "x").orElseThrow().change()::run)
        .hasMessageContaining("no store is in");
  }
}

package dev.cairn.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.net.pdapi.StoreResponse.Label;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LeaderZoneSettingTest {
  @AutoClose private final FakePd pd;

  LeaderZoneSettingTest() throws IOException {
    pd = new FakePd();
    pd.setStore("Up", "", new Label("zone", "a"));
  }

  private Optional<Setting> difference(@Nullable String current, String zone) {
    pd.setReplication("", false, current);
    return new LeaderZoneSetting(zone, pd.client).difference();
  }

  @Test
  void aFailedZoneCanBeReplacedOrRemoved() {
    for (var zone : List.of("a", "")) {
      var setting = difference("b", zone).orElseThrow();
      assertThat(setting.step().needsAllServers()).isFalse();
      setting.change().run();
    }
    assertThat(pd.changes)
        .containsExactly(
            "/config/replicate {'leader-zone':'a'}", "/config/replicate {'leader-zone':''}");
  }

  @Test
  void anUnknownZoneIsAnError() {

    assertThatThrownBy(difference("", "x").orElseThrow().change()::run)
        .hasMessageContaining("no store is in");
  }
}

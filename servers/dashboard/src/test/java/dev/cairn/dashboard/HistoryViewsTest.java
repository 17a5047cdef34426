package dev.cairn.dashboard;

import static dev.cairn.dashboard.history.RecordedCluster.range;
import static dev.cairn.dashboard.history.RecordedCluster.region;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.linecorp.armeria.common.QueryParams;
import dev.cairn.dashboard.history.RecordedCluster;
import dev.cairn.engine.replicated.Region;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HistoryViewsTest {
  private final RecordedCluster cluster = new RecordedCluster();
  private final Region region = region(10, range("secret", ""), 2);

  private JsonNode answer(String name, String query, boolean redacted) {
    var view =
        Objects.requireNonNull(
            HistoryViews.of(cluster.history, cluster.driver, cluster.clock).get(name));
    var request = new ViewRequest(QueryParams.fromQueryString(query), redacted);
    return new ObjectMapper().valueToTree(view.answer(request));
  }

  @Test
  void theHeatMapHasNullForGapsAndHidesKeysWhenRedacted() {
    cluster.write(region, 0);
    cluster.run(60);
    cluster.write(region, 90);
    cluster.run(4);
    var map = answer("heatmap", "minutes=5", false);
    assertThat(map.findValuesAsText("text")).containsExactly("", "secret", "");
    assertThat(map.get("writeBytes").toString()).startsWith("[null,").contains("[0,1.5]");
    var redacted = answer("heatmap", "minutes=5", true);
    assertThat(redacted.toString()).doesNotContain("secret", "736563");
    assertThat(redacted.get("writeBytes")).isEqualTo(map.get("writeBytes"));
  }

  @Test
  void storesThatReportNoRequestsGiveNullRatherThanZero() {
    cluster.run(60);
    assertThat(answer("series", "minutes=5", false).get("readOps"))
        .hasSize(60)
        .allMatch(JsonNode::isNull);
  }

  @Test
  void aRecoveryWithoutAQuorumHasNoTarget() {
    cluster.lead(region, 1, 6);
    cluster.run(1);
    cluster.alive.clear();
    cluster.run(25);
    assertThat(answer("events", "", false).get("recoveries").toString())
        .contains(
            "\"region\":\"10\",\"from\":\"1\",\"to\":null",
            "\"cause\":\"store failure\",\"state\":\"no quorum\",\"seconds\":25.0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"series", "heatmap", "events"})
  void aWindowBeyondADayIsRefused(String view) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> answer(view, "minutes=1441", false))
        .withMessageContaining("minutes must be a number from 5 to 1440");
  }
}

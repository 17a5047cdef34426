package dev.cairn.pd.schedule.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.pd.schedule.checker.CheckerType;
import dev.cairn.pd.schedule.label.LabelRule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A paused checker starts no operator until its pause ends.
final class CheckerPauseTest {
  private static final Duration PAUSE = Duration.ofMinutes(2);

  private final MultiRegionCluster cluster = new MultiRegionCluster(3, 1, 100);

  private void pause(CheckerType type) {
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.pauses().pause(type, PAUSE);
          return type;
        });
  }

  @ParameterizedTest
  @CsvSource({"RULE, true", "REPLICA, false"})
  void repairWaits(CheckerType type, String rulesEnabled) {
    pause(type);
    cluster.configure(Map.of("enable-placement-rules", rulesEnabled, "max-replicas", "1"));
    assertThat(cluster.run(PAUSE.dividedBy(2)).regions().getFirst().voters()).hasSize(3);
    assertThat(cluster.run(PAUSE.multipliedBy(2)).regions().getFirst().voters()).hasSize(1);
  }

  @Test
  void aSplitAtALabelWaits() {
    pause(CheckerType.SPLIT);
    var label = new LabelRule.Label("table", "t", 0, Duration.ZERO);
    var rule =
        new LabelRule("t", 0, List.of(label), List.of(new KeyRange(Key.of("a"), Key.of("b"))));
    cluster
        .driver()
        .withCoordinator(scheduling -> {
          scheduling.labels().patch(List.of(), List.of(rule));
          return rule;
        });
    assertThat(cluster.run(PAUSE.dividedBy(2)).splits).isEmpty();
    assertThat(cluster.run(PAUSE.multipliedBy(2)).splits).isNotEmpty();
  }
}

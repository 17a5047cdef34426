package dev.cairn.tools.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.tools.bench.DashboardReport.PageTimes;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class DashboardReportTest {
  @Test
  void itReportsTheFirstMedianAndLongestLoad() {
    var keys = new PageTimes("keys", List.of(30.0, 10.0, 90.0, 20.0), 1);
    var report = new DashboardReport(List.of(keys), OptionalLong.of(3 << 19));

    assertThat(report.table().get(1)).isEqualToNormalizingWhitespace("keys 4 30.0 25.0 90.0 1");
    assertThat(report.table().getLast()).isEqualTo("history: 1.5 MiB");
    assertThat(report.json().at("/pages/keys/median_ms").asDouble()).isEqualTo(25.0);
  }

  @Test
  void unknownFiguresAreNotReportedAsZero() {
    var keys = new PageTimes("keys", List.of(), 2);
    var report = new DashboardReport(List.of(keys), OptionalLong.empty());

    assertThat(report.table().get(1)).isEqualToNormalizingWhitespace("keys 0 - - - 2");
    assertThat(report.json()).hasToString("{\"pages\":{\"keys\":{\"loads\":0,\"errors\":2}}}");
  }
}

package dev.cairn.tools.drill;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.util.Arrays;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

final class DiskDrillResultTest {
  private static Throughput during(long... rates) {
    return new Throughput(
        List.of(100L, 900L, 90L), Arrays.stream(rates).boxed().toList(), List.of(100L));
  }

  private static boolean passes(Throughput throughput, int within, String... problems) {
    return new DiskDrillResult(
            DrillKind.IO_HANG, "requests", throughput, within, 0, List.of(problems))
        .passed();
  }

  @Test
  void recoveryMustLast() {
    assertThat(during(0, 40, 80, 90, 85).recoverySeconds()).hasValue(3);
    assertThat(during(95, 0, 0, 90, 85).recoverySeconds()).hasValue(4);
    assertThat(during(0, 90, 10, 10, 90).recoverySeconds()).isEmpty();
  }

  @Test
  void theVerdictNeedsATimelyRecoveryAndNoProblem() {
    var throughput = during(0, 40, 80, 90, 85);
    assertThat(passes(throughput, 3)).isTrue();
    assertThat(passes(throughput, 2)).isFalse();
    assertThat(passes(throughput, 3, "a write was lost")).isFalse();
    assertThat(passes(new Throughput(List.of(0L), List.of(0L, 0L), List.of()), 9)).isFalse();
  }

  @Test
  void theChartIsWellFormed() throws Exception {
    byte[] svg = ThroughputChart.svg("a < b & c", during(0, 90)).getBytes(UTF_8);
    var document =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(svg));
    assertThat(document.getElementsByTagName("title").item(0).getTextContent())
        .isEqualTo("a < b & c");
  }
}

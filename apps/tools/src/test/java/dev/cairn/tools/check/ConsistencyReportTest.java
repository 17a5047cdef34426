package dev.cairn.tools.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.tools.check.Problem.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ConsistencyReportTest {
  private static final Problem DIFFERS =
      new Problem(Kind.DATA_DIFFERS, 4, 3, "Region 4 differs", List.of("one", "other"));
  private static final Problem GAP = new Problem(Kind.PD_GAP, 0, 0, "a gap");

  @Test
  void aCleanResultIsOneLine() {
    var verdict =
        new ConsistencyReport(
            new ConsistencyReport.Coverage(2, 3, 2, 6, 1_234), List.of(), List.of());
    assertThat(verdict.isConsistent()).isTrue();
    assertThat(verdict.lines())
        .containsExactly(
            "No problems: PD and the stores agree on 2 Regions on 3 stores."
                + " Compared the data of 2 Regions (6 replicas, 1,234 pairs).");
    assertThat(verdict.json().path("ok").asBoolean()).isTrue();
  }

  @Test
  void problemsComeWithAdvice() {
    var verdict =
        new ConsistencyReport(
            new ConsistencyReport.Coverage(1, 3, 0, 0, 0), List.of(DIFFERS), List.of(GAP));
    assertThat(verdict.isConsistent()).isFalse();
    assertThat(verdict.lines())
        .startsWith("Region 4 differs", "    one", "    other")
        .contains("    What to do: " + Kind.DATA_DIFFERS.advice(), "Unconfirmed: a gap")
        .endsWith("", "2 problems in 1 Region on 3 stores. No data was compared.");
    var problems = verdict.json().path("problems");
    assertThat(problems.get(0).path("kind").asText()).isEqualTo("data-differs");
    assertThat(problems.get(0).path("region").asLong()).isEqualTo(4);
    assertThat(problems.get(0).path("store").asLong()).isEqualTo(3);
    assertThat(problems.get(1).path("certain").asBoolean()).isFalse();
    assertThat(problems.get(1).has("region")).isFalse();
  }
}

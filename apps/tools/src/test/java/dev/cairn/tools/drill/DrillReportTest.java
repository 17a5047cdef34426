package dev.cairn.tools.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DrillReportTest {
  private static RoundResult round(int writesMillis, long errors, String... problems) {
    return new RoundResult(
        "store-1 is killed",
        Duration.ofMillis(writesMillis / 2),
        Duration.ofMillis(writesMillis),
        Duration.ofMillis(20),
        500,
        errors,
        List.of(problems));
  }

  private static DrillReport verdict(RoundResult... rounds) {
    return new DrillReport(DrillKind.STORE_DOWN, Duration.ofSeconds(5), List.of(rounds));
  }

  @Test
  void shortOutagesPass() {
    var verdict = verdict(round(2000, 0), round(4000, 0));
    assertThat(verdict.passed()).isTrue();
    assertThat(verdict.lines())
        .contains("1       1.00 s   2.00 s  0.02 s      0       500      store-1 is killed")
        .contains("median  1.50 s   3.00 s  0.02 s")
        .last()
        .isEqualTo("Passed: all 1,000 acknowledged writes survived, and no client saw an error.");
  }

  @Test
  void oneSlowRoundFails() {
    var verdict = verdict(round(2000, 0), round(5010, 0), round(2000, 0));
    assertThat(verdict.passed()).isFalse();
    assertThat(verdict.lines())
        .contains("Round 2: recovery took 5.01 s; the limit is 5.00 s (--within)")
        .last()
        .isEqualTo("FAILED.");
  }

  @Test
  void errorsAndViolationsFail() {
    assertThat(verdict(round(20, 1)).passed()).isFalse();
    var verdict = verdict(round(20, 0, "a holds nothing, but 4 was acknowledged or read before"));
    assertThat(verdict.passed()).isFalse();
    assertThat(verdict.lines())
        .contains("Round 1: a holds nothing, but 4 was acknowledged or read before");
  }

  @Test
  void theJsonHasEachRoundAndTheMedian() {
    var json = verdict(round(2000, 0), round(4000, 0), round(2500, 0)).json();
    assertThat(json.path("drill").asText()).isEqualTo("store-down");
    assertThat(json.path("good").asBoolean()).isTrue();
    assertThat(json.path("rounds")).hasSize(3);
    assertThat(json.path("rounds").path(1).path("writes_s").asDouble()).isEqualTo(4.0);
    assertThat(json.path("median").path("writes_s").asDouble()).isEqualTo(2.5);
  }
}

package dev.cairn.tools.drill;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.tools.drill.SiteWrite.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SiteLossTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final List<SiteWrite> WRITES =
      List.of(
          new SiteWrite(Kind.TXN, 1, 1, List.of("a1", "b1"), true, 10),
          new SiteWrite(Kind.TXN, 1, 2, List.of("a2", "b2"), true, 20),
          new SiteWrite(Kind.TXN, 1, 3, List.of("a3", "b3"), true, 30),
          new SiteWrite(Kind.TXN, 1, 4, List.of("a4", "b4"), false, SiteWrite.NO_TIMESTAMP),
          new SiteWrite(Kind.RAW, 1, 1, List.of("r1"), true, 10),
          new SiteWrite(Kind.RAW, 1, 2, List.of("r2"), true, 20),
          new SiteWrite(Kind.RAW, 1, 3, List.of("r3"), true, 30),
          new SiteWrite(Kind.RAW, 1, 4, List.of("r4"), true, SiteWrite.NO_TIMESTAMP));

  private static SiteLoss standbyWith(String keys) {
    Map<String, String> found = Stream.of(keys.split(" ")).collect(toMap(key -> key, key -> key));
    return new SiteLoss(WRITES, found, new SiteLoss.Claim(10, 10));
  }

  @Test
  void writesAfterTheClaimMayBeMissingAndAreListed() {
    var result = new SiteDrillResult(standbyWith("a1 b1 r1 r3"), Duration.ofSeconds(2), LIMIT);

    assertThat(result.passed()).isTrue();
    assertThat(String.join("\n", result.lines()))
        .containsPattern("raw-1 +4 +2 +2, 4")
        .containsPattern("txn-1 +3 +2 +2-3")
        .contains("4 of 7");
    assertThat(result.json().findValues("keys"))
        .hasToString("[[\"r2\"], [\"r4\"], [\"a2\",\"b2\"], [\"a3\",\"b3\"]]");
  }

  @Test
  void aClaimedWriteMustNotBeMissing() {
    assertThat(standbyWith("a1 b1").problems())
        .singleElement()
        .asString()
        .contains("claimed", "r1");
    assertThat(standbyWith("r1").problems()).singleElement().asString().contains("claimed", "a1");
  }

  @Test
  void theTransactionsMustBeAPastState() {
    assertThat(standbyWith("r1 a1 b1 a3 b3").problems())
        .containsExactly(
            "writes that are present although the commit at 20 is missing: 1, such as a3");
    assertThat(standbyWith("r1 a1 b1 b4").problems())
        .containsExactly("writes that are present only in part: 1, such as a4");
    assertThat(standbyWith("r1 a1 b1 other").problems())
        .containsExactly("pairs that no client wrote: 1, such as other");
  }

  @Test
  void anOutageBeyondTheLimitFails() {
    var result = new SiteDrillResult(standbyWith("a1 b1 r1"), LIMIT.plusSeconds(1), LIMIT);

    assertThat(result.passed()).isFalse();
    assertThat(result.lines()).anyMatch(line -> line.contains("--within"));
  }
}

package dev.cairn.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BenchRawCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int bench(String flags) {
    var console = new Console(new PrintWriter(out, true), new PrintWriter(err, true));
    return Main.run(console, ("bench raw " + flags).split(" ", -1));
  }

  @Test
  @Tag("full")
  void anOpenLoopReportsTheOfferedRateAndEachSecond() throws IOException {
    try (var cluster = EmbeddedCluster.builder().stores(1).start()) {
      var flags = "--rate 200 --timeout 60 --batch --gets 50 --keys 10 --warm-up 1s --duration 2s";
      assertThat(bench(flags + " --json --pd " + cluster.pdAddresses())).isEqualTo(Exit.OK);
    }
    var report = new ObjectMapper().readTree(out.toString());
    assertThat(report.path("rate").asInt()).isEqualTo(200);
    assertThat(report.path("offered_per_second").asDouble()).isPositive();
    assertThat(report.path("each_second").size()).isBetween(1, 2);
    assertThat(report.has("callers")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--rate 0", "--rate 10 --fill 10"})
  void anUnusableRateIsRefused(String flags) {
    assertThat(bench(flags)).isNotEqualTo(Exit.OK);
    assertThat(err.toString()).contains("--rate").hasLineCount(1);
  }
}

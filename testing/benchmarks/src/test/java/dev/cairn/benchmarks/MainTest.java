package dev.cairn.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class MainTest {
  private static final Pattern DOCUMENTED =
      Pattern.compile("`(?:testing/benchmarks/)?run ([a-z][^`]*)`");

  private static List<String> commandsIn(String page) throws IOException {
    return DOCUMENTED
        .matcher(Files.readString(Path.of(page)))
        .results()
        .map(match -> match.group(1).replace("PATH", "/bin/sh"))
        .toList();
  }

  private static String parse(String line) {
    return Main.commandLine().parseArgs(line.split(" ")).subcommand().commandSpec().name();
  }

  @Test
  void theReadmeHasAValidCommandForEveryBenchmark() throws IOException {
    assertThat(commandsIn("README.md").stream().map(MainTest::parse))
        .containsAll(Main.commandLine().getSubcommands().keySet());
  }

  @Test
  void theCommandsBesideThePublishedFiguresParse() throws IOException {
    assertThat(commandsIn("../../docs/reference/performance.md").stream().map(MainTest::parse))
        .contains("ycsb", "bulk");
  }

  @ParameterizedTest
  @CsvSource({
    "raw, --etcd",
    "raw --etcd pom.xml, pom.xml is not an executable file",
    "log-backup --seconds 0, 0 is not a number from 1",
    "large --keys 999, must be at least 1000"
  })
  void aBadOptionIsRejectedWithItsCause(String line, String cause) {
    assertThatThrownBy(() -> parse(line)).hasMessageContaining(cause);
  }
}

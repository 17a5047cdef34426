package dev.cairn.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.net.port.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class StatusCommandsTest {
  @TempDir Path home;

  @Test
  void commandsFindTheSavedClusterUnlessAnotherIsNamed() throws IOException {
    assumeTrue(System.getenv("CAIRN_CONTEXT") == null);
    var realHome = System.setProperty("user.home", home.toString());
    try (var cluster = EmbeddedCluster.builder().stores(1).start()) {
      assertThat(run("context --pd " + cluster.pdAddresses())).startsWith("0 ");
      assertThat(run("status"))
          .containsPattern("stores +[01] of 1 healthy")
          .contains("last backup  none scheduled")
          .containsPattern("one PD member +no +Losing PD member .* only 1 voting member");
      assertThat(run("ctl --pd 127.0.0.1:" + FreePorts.next() + " store")).contains("unreachable");
      var bundle = home.resolve("bundle.zip");
      assertThat(run("diagnostics " + bundle)).isEqualTo("0 wrote " + bundle + "\n");
      assertThat(run("diagnostics " + bundle)).startsWith("1 ");
      try (var zip = new ZipFile(bundle.toFile())) {
        assertThat(zip.stream().filter(entry -> entry.getName().endsWith("/metrics.txt")))
            .hasSize(2)
            .allMatch(entry -> entry.getSize() > 1_000);
      }
      assertRawCommandsWork();
      assertThat(run("context --clear")).contains("no context");
    } finally {
      System.setProperty("user.home", realHome);
    }
  }

  @ParameterizedTest
  @CsvSource({"raw gte a, get", "rwa get, raw", "version, --version"})
  void aMistypedCommandGetsTheNearestSuggestion(String line, String meant) {
    assertThat(run(line)).contains("did you mean " + meant + "?");
  }

  private static void assertRawCommandsWork() {
    assertThat(run("raw cas a 1") + run("raw cas b 1")).isEqualTo("0 0 ");
    assertThat(run("raw cas b 2 --expect 0")).startsWith("1 1\n");
    assertThat(run("raw cas b 3 --expect 1")).isEqualTo("0 ");
    assertThat(run("raw delete-range --prefix=")).contains("no empty key");
    assertThat(run("raw delete-range --from a")).contains("both --from and --to");
    assertThat(run("raw delete-range --from a --to b")).isEqualTo("0 ");
    assertThat(run("raw scan --json")).isEqualTo("0 {\"key\":\"b\",\"value\":\"3\"}\n");
  }

  private static String run(String line) {
    var text = new StringWriter();
    var out = new PrintWriter(text, true);
    return Main.run(new Console(out, out), line.split(" ", -1)) + " " + text;
  }
}

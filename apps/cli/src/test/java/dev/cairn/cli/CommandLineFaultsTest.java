package dev.cairn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Ordinary input is never misread, and incomplete output is never reported as success.
@Tag("full")
final class CommandLineFaultsTest {
  private static EmbeddedCluster cluster;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().stores(1).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private int cairn(String line) {
    return cairn(out, line);
  }

  private int cairn(Writer results, String line) {
    out.getBuffer().setLength(0);
    err.getBuffer().setLength(0);
    var console = new Console(new PrintWriter(results, true), new PrintWriter(err, true));
    return Main.run(console, line.replace("$PD", cluster.pdAddresses()).split(" ", -1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raw get k",
        "txn get k",
        "ctl store",
        "ctl tso",
        "log status",
        "export --raw",
        "bench raw --duration 1ms --warm-up 1ms",
        "bench raw --fill 1 --keys 1",
        "bench tso --duration 1ms --warm-up 1ms",
        "bench pd --duration 1ms --regions 1 --stores 3"
      })
  void anHttpsAddressWithoutACaIsRefused(String command) {
    assertThat(cairn(command + " --pd https://$PD")).isEqualTo(Exit.FAILED);
    assertThat(err.toString()).contains("https://", "--ca-path").hasLineCount(1);
  }

  @Test
  void aDrillRefusesAnHttpsAddress() {
    assertThat(cairn("drill region-down --pd https://$PD")).isEqualTo(Exit.FAILED);
    assertThat(err.toString()).contains("needs TLS");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raw --duration 1ms --warm-up 1ms",
        "raw --duration 1ms --warm-up 1ms --target etcd --endpoints $PD",
        "raw --fill 1 --keys 1",
        "tso --duration 1ms --warm-up 1ms",
        "pd --duration 1ms --regions 1 --stores 3"
      })
  void benchmarksUseTheTlsFlags(String command) {
    assertThat(cairn("bench --ca-path no-such-ca.pem " + command + " --pd $PD"))
        .isEqualTo(Exit.FAILED);
    assertThat(err.toString()).contains("no-such-ca.pem");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "txn"})
  void anAtSignDoesNotNameAFile(String mode, @TempDir Path dir) throws IOException {
    var value = "@" + Files.writeString(dir.resolve("file"), "content");
    assertThat(cairn(mode + " put at " + value + " --pd $PD")).isZero();
    assertThat(cairn(mode + " get at --pd $PD")).isZero();
    assertThat(out.toString()).isEqualTo(value + "\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "txn"})
  void aScanSaysWhenTheDefaultLimitEndedIt(String mode) {
    var pairs = new HashMap<String, String>();
    for (int i = 0; i <= 100; i++) {
      pairs.put("%s/%03d".formatted(mode, i), "v");
    }
    if (mode.equals("raw")) {
      cluster.client().raw().batchPut(pairs);
    } else {
      cluster.client().txn().execute(txn -> pairs.forEach(txn::put));
    }
    var scan = mode + " scan --pd $PD --prefix " + mode;
    assertThat(cairn(scan + "/")).isZero();
    assertThat(out.toString()).hasLineCount(100).startsWith(mode + "/000\tv\n");
    assertThat(err.toString()).contains("100 keys", "--all", mode + "/100");
    assertThat(cairn(scan + "/0")).isZero();
    assertThat(err.toString()).as("exactly 100 keys").isEmpty();
    assertThat(cairn(scan + "/ --all --keys-only")).isZero();
    assertThat(out.toString()).hasLineCount(101).endsWith(mode + "/100\n");
    assertThat(cairn(scan + "/ --limit 2")).isZero();
    assertThat(out.toString()).hasLineCount(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw get full --pd $PD", "ctl store --pd $PD", "--help"})
  void aFailedWriteToStandardOutputFailsTheCommand(String command) throws IOException {
    cluster.client().raw().put("full", "v");
    var closed = Writer.nullWriter();
    closed.close();
    assertThat(cairn(closed, command)).isEqualTo(Exit.FAILED);
    assertThat(err.toString()).contains("standard output").hasLineCount(1);
  }

  @Test
  void textIsPrintedReadablyAndControlCharactersAreEscaped() {
    cluster.client().raw().put("text", "é日本😀\t\u202e");
    assertThat(cairn("raw get text --pd $PD")).isZero();
    assertThat(out.toString()).isEqualTo("é日本😀\\x09\\xE2\\x80\\xAE\n");
  }

  @Test
  void aStoreMayBeNamedByAnotherNameOfItsHost() {
    cairn("ctl store --json --pd $PD");
    var address = PdHttpClient.parse(out.toString()).findPath("address").asText();
    cairn("ctl region --json --pd $PD");
    var region = PdHttpClient.parse(out.toString()).path("regions").path(0).path("id").asText();
    var transfer = " transfer-region-leader " + region + " 999 --pd $PD";
    cairn("ctl --host " + address.replace("127.0.0.1", "localhost") + transfer);
    assertThat(err.toString()).as("the request reached PD").contains("PD rejected", "999");
    cairn("ctl --host localhost:1" + transfer);
    assertThat(err.toString()).contains("not the store at localhost:1");
  }

  @Test
  void theHelpSaysThatApiV1HasOneKeySpace() {
    for (var mode : new String[] {"raw", "txn"}) {
      assertThat(cairn(mode + " --help")).isZero();
      assertThat(out.toString()).contains("On API V1").doesNotContain("separate from raw");
    }
  }

  @Test
  void helpAndCompletionCoverSubcommands() {
    assertThat(cairn("help")).isZero();
    assertThat(out.toString()).contains("playground", "export", "completion");
    assertThat(cairn("help raw put")).isZero();
    assertThat(out.toString()).startsWith("Usage: cairn raw put");
    assertThat(cairn("help raw putt")).isEqualTo(Exit.USAGE);
    assertThat(cairn("completion bash")).isZero();
    assertThat(out.toString()).contains("_picocli_cairn_raw_put", "--keyspace");
    assertThat(cairn("store --version")).isZero();
    assertThat(out.toString()).contains("cairn");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void anArgumentKeepsItsBytesOrIsRefused() throws IOException, InterruptedException {
    assertThat(put("C.UTF-8", "\\303\\251")).isEqualTo("0 ");
    assertThat(cluster.client().raw().get("é")).contains("v");
    assertThat(put("C.UTF-8", "\\351"))
        .startsWith("2 cairn: argument 3")
        .contains("UTF-8", "\\xHH");
    assertThat(put("C", "\\303\\251")).startsWith("2 cairn: argument 3").contains("locale");
  }

  /// The exit code and the output.
  private static String put(String locale, String octalKey)
      throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder(
            "sh",
            "-c",
            "exec \"$0\" -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED"
                + " --sun-misc-unsafe-memory-access=allow -cp \"$1\" dev.cairn.cli.Main"
                + " raw put \"$(printf \"$2\")\" v --pd \"$3\" --timeout 60",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            System.getProperty("java.class.path"),
            octalKey,
            cluster.pdAddresses());
    builder.environment().put("LC_ALL", locale);
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    var process = builder.redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return process.waitFor() + " " + output;
  }
}

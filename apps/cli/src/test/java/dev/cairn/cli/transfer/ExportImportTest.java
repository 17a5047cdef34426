package dev.cairn.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.KeyValue;
import dev.cairn.client.Range;
import dev.cairn.client.policy.CircuitBreakerPolicy;
import dev.cairn.embedded.EmbeddedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Data moves between a cluster of API V1 and a keyspace of another cluster.
@Tag("full")
final class ExportImportTest {
  private static final String HEADER =
      "{\"format\":\"cairn-export\",\"version\":1,\"mode\":\"raw\"}\n";

  private static CommandRunner v1;
  private static CommandRunner v2;
  private static CairnClient shop;

  @BeforeAll
  static void start() {
    v1 = new CommandRunner(EmbeddedCluster.builder().stores(1).start());
    v2 = new CommandRunner(EmbeddedCluster.builder().stores(1).apiVersion(ApiVersion.V2).start());
    v2.cluster().createKeyspace("shop");
    shop =
        CairnClient.builder(v2.cluster().pdAddresses())
            .keyspace("shop")
            .timeout(Duration.ofMinutes(1))
            .requestTimeout(Duration.ofMinutes(1))
            .circuitBreaker(CircuitBreakerPolicy.DISABLED)
            .connect();
  }

  @AfterAll
  static void stop() {
    shop.close();
    v1.cluster().close();
    v2.cluster().close();
  }

  private static String pair(String key, String value) {
    return "{\"key\":\"%s\",\"value\":\"%s\"}\n".formatted(key, value);
  }

  /// More than two batches, in key order, with binary, textual and empty values.
  private static List<KeyValue> pairs(String prefix) {
    var random = new Random(1);
    var pairs = new ArrayList<KeyValue>();
    for (int i = 0; i < 2500; i++) {
      var key = "%s%04d?".formatted(prefix, i).getBytes(UTF_8);
      key[key.length - 1] = (byte) i;
      var value = new byte[i % 100];
      random.nextBytes(value);
      pairs.add(KeyValue.of(key, i % 7 == 1 ? "é\"\\\r\n😀".getBytes(UTF_8) : value));
    }
    return pairs;
  }

  @Test
  void rawKeysMoveThroughAPipe() {
    var pairs = pairs("pipe/");
    v1.cluster().client().raw().batchPut(pairs);
    v1.cluster().client().raw().put("pipe0", "outside the range");
    var export = v1.text("export --raw --prefix pipe/");
    assertThat(export).startsWith(HEADER).endsWith("{\"end\":true,\"count\":2500}\n");
    assertThat(v2.run(0, "import --keyspace shop", export)).contains("imported 2500 pairs");
    assertThat(shop.raw().scan(Range.prefix("pipe")).toList()).isEqualTo(pairs);
    assertThat(v2.text("export --raw --keyspace shop --prefix pipe/")).isEqualTo(export);
    assertThat(v2.text("raw scan --keyspace DEFAULT --prefix pipe/")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "txn"})
  void commandsThatNameNoKeyspaceUseTheDefaultOneOfApiV2(String mode) {
    v2.run(0, mode + " put unnamed/1 a", "");
    v2.run(0, "import --" + mode, pair("unnamed/2", "b"));

    assertThat(v2.text(mode + " get --plain --keyspace DEFAULT unnamed/1")).startsWith("a");
    assertThat(v2.text("export --prefix unnamed/ --" + mode))
        .contains(pair("unnamed/1", "a") + pair("unnamed/2", "b"));
    assertThat(v2.run(1, mode + " get --api-v1 unnamed/1", "")).contains("name a keyspace");
  }

  @Test
  void theDemoAndTheBenchmarksDataUseTheDefaultKeyspaceOfApiV2() {
    assertThat(v2.text("txn demo")).contains("the primary key is demo/", "Alice 90, Bob 110");
    v2.run(0, "bench raw --fill 10 --keys 10", "");

    var client = v2.cluster().client();
    assertThat(client.txn().snapshot().get("demo/bob")).contains("110");
    assertThat(client.raw().scan(Range.prefix("bench-k/")).toList()).hasSize(10);
  }

  @Test
  void thePdBenchmarkRefusesARealCluster() {
    assertThat(v1.run(1, "bench pd --regions 10 --stores 3 --duration 1s", ""))
        .contains("already has a cluster");
  }

  @ParameterizedTest
  @ValueSource(strings = {"export --raw", "raw scan --json"})
  void aCopyHasAllKeysWithTheirExactExpiry(String command) {
    var lines =
        IntStream.range(100, 250)
            .mapToObj(i -> pair("copy/" + i, "v").replace("}", ",\"expires_at\":4000000" + i + "}"))
            .collect(Collectors.joining());
    v2.run(0, "import --raw --keyspace shop", lines);
    assertThat(v2.text(command + " --keyspace shop --prefix copy/")).contains(lines);
  }

  @Test
  void aPrefixDoesNotOverrideTheBounds() {
    v1.cluster().client().raw().batchPut(Map.of("in/1", "v", "in/2", "v", "in0", "v"));
    assertThat(v1.text("raw scan --json --prefix in/ --from in/2")).isEqualTo(pair("in/2", "v"));
    assertThat(v1.text("raw scan --prefix in/ --from j")).isEmpty();
  }

  @Test
  void theHeadersOfJoinedCsvFilesAreNotData() {
    var file = "\ufeffsep=;\r\nkey;value\r\njoined/%d;v\r\n";
    assertThat(v1.run(0, "import --raw", file.formatted(1) + file.formatted(2)))
        .contains("warning: line 5 repeats the header", "2 pairs");
    assertThat(v1.cluster().client().raw().batchGet("key", "sep=")).isEmpty();
  }

  @Test
  void aLargeInputArrivesWholeInAnyOrder() {
    var lines =
        IntStream.range(10_000, 17_000)
            .mapToObj(i -> pair("large/" + i, "v".repeat(1 + i % 300)))
            .toList();
    var sorted = String.join("", lines);
    var expiring = "{\"key\":\"large/ttl\",\"value\":\"v\",\"expires_at\":4000000000}\n";

    assertThat(v2.run(0, "import --txn --ingest --keyspace shop", sorted))
        .doesNotContain("warning");
    assertThat(v2.text("export --txn --keyspace shop --prefix large/")).contains(sorted);
    v2.run(0, "import --raw --keyspace shop", sorted + expiring);
    assertThat(v2.text("export --raw --keyspace shop --prefix large/"))
        .contains(sorted, "expires_at");
    v1.run(0, "import --raw", String.join("", lines.reversed()));
    assertThat(v1.text("export --raw --prefix large/")).contains(sorted);
    assertThat(v1.run(1, "import --raw", sorted + expiring)).containsIgnoringCase("ttl");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "txn"})
  void theLastValueOfAKeyWinsInALargeUnsortedInput(String mode) {
    var input = new StringBuilder();
    var expected = new TreeMap<String, String>();
    for (int i = 0; i < 9_000; i++) {
      var key = "twice/" + mode + "/" + (10_000 + i * 7_919 % 3_000);
      input.append(pair(key, "v" + i));
      expected.put(key, pair(key, "v" + i));
    }
    v1.run(0, "import --" + mode, input.toString());
    assertThat(v1.text("export --%s --prefix twice/%s/".formatted(mode, mode)))
        .contains(String.join("", expected.values()));
  }

  @Test
  void aTransactionalExportIsOneSnapshotAndHoldsBackGc() {
    var pairs = pairs("snapshot/");
    shop.txn().execute(txn -> pairs.forEach(pair -> txn.put(pair.key(), pair.value())));
    var gcStates = new ArrayList<String>();
    var out =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            if (size() == 0) {
              shop.txn().execute(txn -> txn.delete(pairs.getLast().key()));
              gcStates.add(v2.text("ctl gc --json"));
            }
            super.write(bytes, offset, length);
          }
        };
    v2.run(0, "export --txn --keyspace shop --from snapshot/ --to snapshot0", new byte[0], out);
    assertThat(gcStates).singleElement().asString().contains("cairn-export-");
    assertThat(v2.text("ctl gc --json")).doesNotContain("cairn-export-");
    v1.run(0, "import", out.toString(UTF_8));
    assertThat(v1.cluster().client().txn().snapshot().scan(Range.prefix("snapshot/")).toList())
        .isEqualTo(pairs);
  }

  @Test
  void ttlsSurviveBetweenApiVersionsAndExpiredKeysAreSkipped() {
    v2.text("raw put --keyspace shop --ttl 2h ttl/long v");
    v2.text("raw put --keyspace shop --ttl 3600 ttl/short v");
    v2.text("raw put --keyspace shop ttl/none v");
    var export = v2.text("export --raw --keyspace shop --prefix ttl/");
    try (var cluster = EmbeddedCluster.builder().stores(1).ttl(true).start()) {
      var withTtl = new CommandRunner(cluster);
      var expired = "{\"key\":\"ttl/old\",\"value\":\"v\",\"expires_at\":1000000000}";
      assertThat(withTtl.run(0, "import", export + expired)).contains("3 pairs", "skipped 1");
      assertThat(export).contains(withTtl.text("raw scan --json --prefix ttl/"));
      v2.run(0, "import --keyspace DEFAULT", withTtl.text("export --raw"));
    }
    var raw = v2.cluster().client().raw();
    assertThat(raw.ttl("ttl/long").orElseThrow().toMinutes()).isBetween(90L, 120L);
    assertThat(raw.ttl("ttl/short").orElseThrow().toMinutes()).isBetween(30L, 60L);
    assertThat(raw.ttl("ttl/none")).contains(Duration.ZERO);
    assertThat(raw.get("ttl/old")).isEmpty();
    assertThat(v1.run(1, "import", export)).contains("lines 1 to 5", "ttl is not enabled");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"key":"k","val                                | truncated JSON
          {"key":"k"}                                    | "value" or "value_base64"
          {"key":"k","value":1}                          | must be a string
          {"key":"k","value":"v","ttl":1}                | unknown field "ttl"
          {"key":"k","key":"l","value":"v"}              | Duplicate field
          {"key":"k","key_base64":"aw==","value":"v"}    | "key" or "key_base64"
          {"key":"k","value_base64":"!"}                 | not Base64
          {"key":"\\ud800","value":"v"}                  | unpaired surrogate
          {"key":"k","value":"v"}{"key":"l","value":"v"} | exactly one JSON object
          {"key":"k","value":"v","expires_at":60}        | seconds since 1970
          {"end":true,"count":2}                         | counts 2 pairs
          {"format":"cairn-export","version":2}          | version 2
          """)
  void aBadLineIsNamedAndEverythingBeforeItIsImported(String line, String reason) {
    var raw = v1.cluster().client().raw();
    raw.delete("before");
    assertThat(
            v1.run(
                1,
                "import --quiet",
                HEADER + pair("before", "v") + line + "\n" + pair("after", "v")))
        .contains("line 3: ", reason)
        .endsWith("lines 1 to 2 were imported (1 pairs)\n")
        .hasLineCount(1);
    assertThat(raw.batchGet("before", "after")).containsOnlyKeys("before");
  }

  @Test
  void incompleteOrMismatchedInputFails() {
    assertThat(v1.run(1, "import", HEADER + pair("cut", "v")))
        .contains("truncated", "after line 2", "1 pairs");
    assertThat(v1.run(1, "import --raw", "")).contains("empty");
    assertThat(v1.run(1, "import --txn", HEADER)).contains("line 1", "has raw keys");
    assertThat(v1.run(1, "import", pair("k", "v"))).contains("--raw or --txn");
    assertThat(v1.run(1, "import", HEADER.getBytes(UTF_16), OutputStream.nullOutputStream()))
        .contains("line 1: not UTF-8");
  }

  @Test
  void handWrittenInputMayHaveABomCrLfBlankLinesAndRepeatedKeys() {
    var input = "\ufeff" + pair("twice", "1") + "\n" + pair("twice", "2").strip();
    v1.run(0, "import --raw", input.replace("\n", "\r\n"));
    assertThat(v1.cluster().client().raw().get("twice")).contains("2");
  }

  @Test
  void aFileAppearsOnlyWhenTheExportIsComplete(@TempDir Path dir) throws IOException {
    v1.cluster().client().raw().put("file/k", "v");
    var file = dir.resolve("data.jsonl");
    var export = "export --raw --prefix file/ " + file;
    var failing = export + " --with-ttl true";
    assertThat(v1.run(1, failing, "")).contains("non-ttl store");
    assertThat(dir).isEmptyDirectory();
    v1.run(0, export, "");
    assertThat(v1.run(1, export, "")).contains("--overwrite");
    v1.run(1, failing + " --overwrite", "");
    assertThat(Files.readString(file)).contains(pair("file/k", "v"));
    v2.run(0, "import --keyspace shop " + file, "");
    assertThat(shop.raw().get("file/k")).contains("v");
  }

  @ParameterizedTest
  @ValueSource(strings = {"export --raw --prefix full", "raw get full --plain"})
  void aFailedWriteOfBytesFailsTheCommand(String command) throws IOException {
    v1.cluster().client().raw().put("full", "v");
    var closed = OutputStream.nullOutputStream();
    closed.close();
    assertThat(v1.run(1, command, new byte[0], closed)).contains("cannot write to standard output");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raw", "txn"})
  void aValuePassesThroughTheStandardStreamsUnchanged(String mode) {
    byte[] value = {0, (byte) 0xff, '\\', 'x', '\r', '\n'};
    v2.bytes(mode + " put --keyspace shop bytes --stdin", value);
    assertThat(v2.bytes(mode + " get --keyspace shop bytes --plain", new byte[0])).isEqualTo(value);
    assertThat(v2.run(1, mode + " get --keyspace DEFAULT bytes", "")).contains("not found");
    v2.run(2, mode + " put --keyspace shop bytes v --stdin", "");
    v2.text(mode + " delete --keyspace shop bytes");
    v2.run(1, mode + " get --keyspace shop bytes", "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key, value\nform, \"é,\n\"\"b\"\"\"",
        "\ufeffsep=;\r\nValue;Key;\r\n\"é,\n\"\"b\"\"\";form;\r\n;;\r\n",
        "\nUsers, March\r\n;\r\n\r\nkey;value\r\nform;\"é,\n\"\"b\"\"\"\r\n",
        ",\n\"Keys; values, all\",\nExported today,\n,\n\"key\",\"value\"\nform,\"é,\n\"\"b\"\"\"",
        "key\tvalue\texpires_at\rform\t\"é,\n\"\"b\"\"\"\t\r",
        "\n[\n{\"key\": \"form\",\n\"value\": \"é,\\n\\\"b\\\"\"}\n]"
      })
  void csvAndJsonArraysAreRead(String input) {
    v1.cluster().client().raw().delete("form");
    assertThat(v1.run(0, "import --raw", input)).contains("1 pairs");
    assertThat(v1.cluster().client().raw().get("form")).contains("é,\n\"b\"");
  }

  @Test
  void aTitleIsSkippedWithAWarningButDataAboveTheHeaderIsRefused() {
    assertThat(v1.run(0, "import --raw", "Users\n\nkey\tvalue\ntitled\t1\n"))
        .contains("warning: line 1 is skipped as a title", "1 pairs");
    assertThat(v1.run(1, "import --raw", "Users\n\nkey,value\na,1,2\n"))
        .contains("line 4: column 3");
    assertThat(v1.run(1, "import --raw", "Users\na,1\nkey,value\nb,2\n"))
        .contains("line 2: expected CSV with the header");
    assertThat(v1.run(1, "import --raw", "a\nb\n"))
        .contains("line 1: expected CSV with the header");
  }

  @Test
  void aBadRecordIsNamedInEveryFormat() {
    Map.of(
            "name,city\n",
            "line 1: expected CSV with the header",
            "key,value\na,\"1\n2\"\nb,1,2\n",
            "line 4: column 3",
            "key,value\na,1\n,total\n",
            "line 3: the key is empty",
            "key,value\na,1\nvalue,key\n2,b\n",
            "line 3: this header differs",
            "key,value\n\na,\"1\nb,2\n",
            "line 3: invalid CSV",
            "[\n" + pair("a", "1") + ",{\"key\":\"b\",\n\"value\":{}}]",
            "line 3: \"value\" must be a string",
            "[" + pair("a", "1"),
            "truncated JSON",
            pair("a", "1").repeat(500) + pair("k".repeat(9_000), "v") + pair("b", "1"),
            "line 501 is rejected")
        .forEach((input, error) -> assertThat(v1.run(1, "import --raw", input)).contains(error));
  }
}

package dev.cairn.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigDialect;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.pd.config.PdDialect;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Gives `cairn store` and `cairn pd` the files and flags of TiKV and PD. No server starts.
final class UpstreamConfigTest {
  private static final Path CASES = Path.of("src/test/resources/config-cases");
  private static final String FILES_PROPERTY = "cairn.upstreamConfigs";

  private record Result(int code, String out, String err) {}

  private static Result cairn(String line, String... more) {
    var args = new ArrayList<>(List.of(line.split(" ", -1)));
    args.addAll(List.of(more));
    var out = new StringWriter();
    var err = new StringWriter();
    int code =
        Main.run(
            new Console(new PrintWriter(out, true), new PrintWriter(err, true)),
            args.toArray(String[]::new));
    return new Result(code, out.toString(), err.toString());
  }

  private static Result print(String role, Path file) {
    return cairn(role + " --print-config --config", file.toString());
  }

  private static Path caseFile(String name) {
    return CASES.resolve(name + ".toml");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pd    | merge-size-number   | --set schedule.max-merge-region-size=32MiB | max-merge-region-size = "32MiB"
          pd    | empty-name-and-dir  | --name pd --data-dir pd                    | data-dir = "pd"
          store | empty-tables-store  | -L info                                    | level = "info"
          pd    | empty-tables-pd     | -L info                                    | level = "info"
          store | encryption-off      | -L info                                    | level = "info"
          store | capacity            | --capacity 70GB                            | capacity = "70GiB"
          store | readpool-unified    | --set readpool.max-thread-count=6          | max-thread-count = 6
          store | log-file-store      | --log-file s.log                           | filename = "s.log"
          pd    | log-file-pd         | --log-file p.log                           | filename = "p.log"
          store | old-log-level       | -L error                                   | level = "error"
          store | level-warning       | -L warn                                    | level = "warn"
          store | level-upper         | -L warn                                    | level = "warn"
          store | redact-marker       | --set security.redact-info-log=true        | redact-info-log = true
          store | bom                 | --set storage.enable-ttl=true              | enable-ttl = true
          store | utf16               | --set storage.enable-ttl=true              | enable-ttl = true
          """)
  void aCaseLoadsWithoutAWarningAndEqualsItsFlags(
      String role, String name, String flags, String line) {
    var result = print(role, caseFile(name));
    assertThat(result.err()).isEmpty();
    assertThat(result.out()).contains(line);
    assertThat(result).isEqualTo(cairn(role + " --print-config " + flags));
  }

  @Test
  void unitsAreThoseOfTikv() {
    assertThat(print("store", caseFile("units")).out())
        .contains(
            "slow-log-threshold = \"1m30s\"",
            "reserve-space = \"1536MiB\"",
            "ttl-check-poll-interval = \"1d\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          store | raftdb               | raftdb.max-open-files
          store | column-family-tuning | rocksdb.writecf.block-size
          store | tuning-keys-store    | storage.reserve-raft-space
          pd    | tuning-keys-pd       | lease, schedule.max-pending-peer-count, schedule.patrol-region-interval
          """)
  void oneWarningNamesTheKeysWithoutEffect(String role, String name, String keys) {
    var result = print(role, caseFile(name));
    assertThat(result.code()).isEqualTo(Exit.OK);
    assertThat(result.err().lines())
        .containsExactly("warning: these settings have no effect in Cairn: " + keys);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          pd    | level-wrong-pd    | log.level must be
          store | address-wrong     | server.addr
          pd    | keyspace-prealloc | cairn ctl keyspace create
          store | encryption-on     | master-key.type must be file or kms
          pd    | encryption-on     | master-key.type must be file or kms
          store | typo              | did you mean 'storage.enable-ttl'?
          store | latin1-comment    | latin1-comment.toml:1: the file is not UTF-8
          """)
  void aCaseIsRefusedByPrintAndCheckAlike(String role, String name, String message) {
    var result = print(role, caseFile(name));
    assertThat(result.code()).isEqualTo(Exit.FAILED);
    assertThat(result.err()).contains(message).hasLineCount(1);
    assertThat(cairn(role + " --config-check --config", caseFile(name).toString()))
        .isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          store --set rocksdb.wal-dir=wal                             | raft-engine.dir
          store --set raftstore.raftdb-path=raft                      | raft-engine.dir
          store --set rocksdb.create-if-missing=false                 | is not supported
          store --set raft-engine.recovery-mode=absolute-consistency  | is not supported
          store --set raftstore.consistency-check-interval=10m        | is not supported
          store --set raftdb.max-open-file=1                          | did you mean 'raftdb.max-open-files'?
          store --set security.encryption.data-encryption-metod=sm4   | unknown key
          store --set rocksdb.max-open-files=3                        | open files
          store --set rocksdb.lockcf.compression-per-level=no,rar     | "rar" is not one of
          store --set rocksdb.writecf.level0-file-num-compaction-trigger=21 | l0-files-threshold
          store --set security.cert-path=cert.pem                     | key-path
          store --addr 0.0.0.0:20160                                  | --advertise-addr
          store --pd nowhere                                          | pd.endpoints
          store --set security.roles-path=roles.toml                  | requires mutual TLS
          pd --set security.roles-path=roles.toml                     | requires mutual TLS
          pd --force-new-cluster --data-dir no-such-directory         | surviving member
          pd --set initial-cluster-state=existing                     | --join
          pd --set schedule.max-merge-region-size=54B                 | at least 1KiB
          pd --client-urls http://0.0.0.0:2379                        | --advertise-client-urls
          pd --name a --initial-cluster b=http://127.0.0.1:2380       | does not include
          pd --cacert no-ca.pem --cert no-cert.pem --key no-key.pem   | .pem
          """)
  void theCheckRefuses(String line, String message) {
    var result = cairn(line + " --config-check");
    assertThat(result.code()).isEqualTo(Exit.FAILED);
    assertThat(result.err()).contains(message);
  }

  @Test
  void aWildcardStatusAddressNeedsNoAdvertisedOne() {
    var result =
        cairn(
            "store --addr 0.0.0.0:20160 --advertise-addr kv-0:20160 --status-addr 0.0.0.0:20180 --set security.allow-plaintext=true --config-check");
    assertThat(result.code()).isEqualTo(Exit.OK);
  }

  /// A single store with such a name serves clients that are not written in Java.
  @Test
  void anAdvertisedHostWithAnUnderscoreIsAccepted() {
    var result = cairn("store --advertise-addr tikv_1:20160 --config-check");
    assertThat(result.code()).isEqualTo(Exit.OK);
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "pd"})
  void theCheckCreatesNothing(String role, @TempDir Path dir) {
    var result =
        cairn(
            role + " --config-check --data-dir",
            dir.resolve("data").toString(),
            "--log-file",
            dir.resolve("log").toString());
    assertThat(result.code()).isEqualTo(Exit.OK);
    assertThat(result.out()).contains("config check successful");
    assertThat(dir).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          store --pd a:1 --pd b:1                               | endpoints = ["a:1", "b:1"]
          store --label a=b                                     | "a" = "b"
          store --store there                                   | data-dir = "there"
          store --set log-rotation-size=1GB                     | max-size = 1024
          store --set rocksdb.write-buffer-limit=0B             | write-buffer-limit = "64MiB"
          store --set raftstore.sync-log=false                  | [raftstore]
          pd --set schedule.max-merge-region-size=2048          | max-merge-region-size = "2GiB"
          pd --set schedule.max-merge-region-size=20971520      | max-merge-region-size = "20MiB"
          """)
  void aFlagIsApplied(String line, String printed) {
    assertThat(cairn(line + " --print-config").out()).contains(printed);
  }

  @Test
  void pdTakesItsCertificatesAsFlags() {
    assertThat(cairn("pd --cacert a --cert b --key c --print-config").out())
        .contains(
            "cacert-path = \"a\"",
            "cert-path = \"b\"",
            "key-path = \"c\"",
            "client-urls = \"https://127.0.0.1:2379\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "pd"})
  void aServerPrintsTheVersion(String role) {
    assertThat(cairn(role + " -V").out()).contains("compatible with TiKV");
  }

  @Test
  void aKeyOverridesItsOldNameAndAFlagOverridesBoth(@TempDir Path dir) throws IOException {
    var file =
        Files.writeString(dir.resolve("f.toml"), "log-level = 'error'\n[log]\nlevel = 'debug'");
    assertThat(print("store", file).out()).contains("level = \"debug\"");
    assertThat(cairn("store --print-config --set log-level=warn -C", file.toString()).out())
        .contains("level = \"warn\"");
  }

  @Test
  void allProblemsOfAFileAreReportedWithTheirLines(@TempDir Path dir) throws IOException {
    var file =
        Files.writeString(
            dir.resolve("f.toml"),
            "raftdb = 1\n[rocksdb]\nwal-dir = 'w'\nmax-open-files = 'x'\n[raftdbb]\n");
    assertThat(print("store", file).err())
        .contains(
            ":1: 'raftdb' expects a table",
            ":3: 'rocksdb.wal-dir' is not supported",
            ":4: 'rocksdb.max-open-files' expects a whole number",
            ":5: unknown key 'raftdbb'; did you mean 'raftdb'?");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void thePrintedFileLoadsAsWindowsSavesIt(String charset, @TempDir Path dir) throws IOException {
    for (var role : List.of("store", "pd")) {
      var printed = cairn(role + " --print-config -L debug");
      var text = Character.toString(0xFEFF) + printed.out().replace("\n", "\r\n");
      var file = Files.writeString(dir.resolve("f.toml"), text, Charset.forName(charset));
      assertThat(printed.code()).isEqualTo(Exit.OK);
      assertThat(print(role, file)).isEqualTo(printed);
    }
  }

  @Test
  void everyKeyOfTheTemplatesIsKnown() throws IOException {
    var rows = Files.readAllLines(CASES.resolve("template-keys.tsv"));
    assertThat(rows)
        .hasSizeGreaterThan(300)
        .allSatisfy(row -> {
          var key = row.substring(row.indexOf('\t') + 1);
          var problem =
              row.startsWith("pd")
                  ? problem(PdDialect.INSTANCE, PdConfig.defaults(), key)
                  : problem(TikvDialect.INSTANCE, StoreServerConfig.DEFAULT, key);
          assertThat(problem).doesNotContain("unknown key");
        });
  }

  private static <T extends Record> String problem(
      ConfigDialect<T> dialect, T defaults, String key) {
    try {
      var _ =
          dialect.bind(
              defaults,
              new TreeSet<>(),
              ConfigSource.flags(List.of(new ConfigSource.Flag(key, key, "1"))));
      return "";
    } catch (CairnException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Other projects' files are not in this repository. The property names a directory of them, in
  /// which the names of PD's files contain `pd`.
  @Test
  @Tag("soak")
  @EnabledIfSystemProperty(named = FILES_PROPERTY, matches = ".+")
  void realFilesLoad() throws IOException {
    try (Stream<Path> files = Files.list(Path.of(System.getProperty(FILES_PROPERTY)))) {
      assertThat(files.filter(file -> file.toString().endsWith(".toml")).toList())
          .isNotEmpty()
          .allSatisfy(file -> {
            var result =
                print(String.valueOf(file.getFileName()).contains("pd") ? "pd" : "store", file);
            assertThat(result.code()).as(result.err()).isEqualTo(Exit.OK);
          });
    }
  }

  @Test
  @Tag("full")
  @EnabledOnOs(OS.LINUX)
  void aPathThatTheLocaleCannotEncodeIsExplained() throws IOException, InterruptedException {
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            "store",
            "--print-config",
            "--config",
            caseFile("accent-path").toString());
    builder.environment().put("LC_ALL", "C");
    var process = builder.redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isEqualTo(Exit.FAILED);
    assertThat(output).contains("storage.data-dir", "locale");
  }
}

package dev.cairn.it.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.tikv.shade.com.google.protobuf.ByteString.copyFromUtf8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import dev.cairn.base.encryption.MasterKeyFile;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.it.cluster.ClusterExtension;
import dev.cairn.it.cluster.ClusterOptions;
import dev.cairn.it.cluster.Command;
import dev.cairn.it.cluster.Ctl;
import dev.cairn.it.cluster.Member;
import dev.cairn.it.cluster.RealCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Searches the data directories for a marker that is in all keys and values, after the same load
/// without and with encryption.
@EnabledIf("dev.cairn.engine.rocks.RocksEncryption#isSupported")
@Tag("soak")
final class EncryptionIT {
  /// Encoded keys keep only eight bytes together.
  private static final String MARKER = "Zq7xW9Kv";

  private static final String KEY = "0f1e2d3c4b5a6978".repeat(4);
  private static final String NEXT_KEY = "a1b2c3d4e5f60718".repeat(4);

  @TempDir private static Path home;

  @RegisterExtension
  static final ClusterExtension CLUSTER = new ClusterExtension(EncryptionIT::options);

  private final RealCluster cluster = CLUSTER.cluster();
  private final Member victim = cluster.stores().getFirst();
  private final Map<String, String> raw = new TreeMap<>();
  private final Map<String, String> transactional = new TreeMap<>();
  private final Random random = new Random(1);

  private static ClusterOptions options() {
    var config = "--config=" + write("config.toml", "");
    return RealCluster.withStores(3)
        .pdFlags(config)
        .storeFlags(config)
        .storeSettings("rocksdb.min-blob-size=4KiB")
        .inProcess(all -> all.stores().subList(1, 3));
  }

  @Test
  void onlyEncryptionKeepsUserDataOutOfEveryFile() throws IOException {
    RealCluster.awaiting("the format level of ingests and blob files")
        .until(() ->
            cluster.stores().stream()
                .allMatch(store ->
                    store
                        .process()
                        .output()
                        .contains("store activated the cluster's format level")));
    load("1");
    killAll();
    var found = filesWith(MARKER);
    for (var kind :
        List.of(
            "store.*\\.sst",
            "store.*\\.blob",
            "store.*\\.keys",
            "store.*MANIFEST.*",
            "store.*\\.raftlog",
            "pd.*\\.raftlog")) {
      assertThat(found).as(kind).anyMatch(file -> file.matches(kind));
    }

    configure("aes256-ctr", KEY, KEY);
    cluster.start();
    assertThat(searchDuring(() -> load("2"))).isEmpty();
    checkReports();
    killAll();
    assertThat(filesWith(MARKER)).isEmpty();
    checkAStoppedStoreIsSurveyedWithItsKey();
    checkAWrongKeyChangesNothing();

    configure("aes128-ctr", NEXT_KEY, KEY);
    cluster.start();
    try (var client = cluster.cairnClient().connect()) {
      assertThat(client.raw().batchGet(raw.keySet().toArray(String[]::new)).equals(raw))
          .as("all raw pairs are there")
          .isTrue();
      transactional.forEach((key, value) ->
          assertThat(client.<Optional<String>>transact(txn -> txn.get(key))).contains(value));
    }
    Ctl.checkRegionsWithoutMerges(cluster).assertSuccess();
    assertThat(victim.process().stop(RealCluster.DEADLINE))
        .as("the exit code of SIGTERM")
        .isEqualTo(143);
    var partial = Ctl.run(cluster, "encryption");
    assertThat(partial.code()).isOne();
    assertThat(partial.output()).contains("unknown", "aes128-ctr");
    for (var member : cluster.members()) {
      var output = member.process().output();
      assertHasNoKey(output);
      assertThat(output.lines().filter(line -> line.contains("key stream twice"))).isEmpty();
    }
  }

  /// Splits, transactions, functions, blob files, an ingest, a kill and a snapshot.
  private void load(String round) {
    var prefix = MARKER + round;
    cluster.splitAndScatter(List.of(prefix + "a", prefix + "s"));
    try (var client = cluster.cairnClient().connect();
        var official = cluster.client()) {
      transactional.put(prefix + "txn", value(100));
      client.transact(txn -> {
        transactional.forEach(txn::put);
        return null;
      });
      raw.put(prefix + "java", MARKER);
      official.raw().put(copyFromUtf8(prefix + "java"), copyFromUtf8(MARKER));
      raw.put(prefix + "function", MARKER);
      client.functions().withRequestId(prefix).append(prefix + "function", MARKER);
      ingest(prefix);

      var survivor = cluster.stores().getLast();
      victim.process().kill();
      cluster.awaitLeader(ByteString.copyFromUtf8(prefix + "blob"));
      for (int i = 0; i < 40; i++) {
        var key = prefix + "blob" + i;
        raw.put(key, value(64 << 10));
        client.raw().put(key, raw.get(key));
      }
      Ctl.run(cluster, "--host", survivor.address(), "compact").assertSuccess();
      victim.wipe();
      cluster.start();
      Ctl.checkRegionsWithoutMerges(cluster).assertSuccess();
      assertThat(victim.process().output()).contains("snapshot applied");
      assertThat(survivor.dataDir().resolve("db")).isDirectoryContaining("glob:**.blob");
    }
  }

  private void ingest(String prefix) {
    var lines = new StringBuilder("key,value\n");
    // An import begins with 4,096 ordinary writes.
    for (int i = 1000; i < 6000; i++) {
      var key = prefix + "imported" + i;
      raw.put(key, value(100));
      lines.append(key).append(',').append(raw.get(key)).append('\n');
    }
    cairn("import", "--raw", write("import.csv", lines.toString()).toString());
    RealCluster.awaiting("the ingest").until(() -> victim.metric("cairn_ingested_bytes_total") > 0);
  }

  private String value(int length) {
    var bytes = new byte[length * 3 / 4];
    random.nextBytes(bytes);
    return MARKER + Base64.getEncoder().encodeToString(bytes);
  }

  private void checkReports() throws IOException {
    var reports = new ObjectMapper().readTree(cairn("ctl", "encryption", "--json"));
    var masterKey = "file:" + MasterKeyFile.fingerprint(HexFormat.of().parseHex(KEY));
    assertThat(reports)
        .hasSize(4)
        .allSatisfy(report -> {
          assertThat(report.path("master_key").asText()).isEqualTo(masterKey);
          assertThat(report.path("keys"))
              .filteredOn(key -> key.path("bytes").asLong() > 0)
              .hasSizeGreaterThan(1);
        });
    assertHasNoKey(reports + victim.get("/config").body());
    assertThat(
            victim
                .post("/config", "{\"security.encryption.data-encryption-method\":\"plaintext\"}")
                .body())
        .contains("cannot be changed online");

    var archive = home.resolve("diagnostics.zip");
    cairn("diagnostics", archive.toString());
    var content = new StringBuilder();
    try (var entries = new ZipInputStream(Files.newInputStream(archive))) {
      while (entries.getNextEntry() != null) {
        content.append(new String(entries.readAllBytes(), ISO_8859_1));
      }
    }
    assertThat(content.indexOf("aes256-ctr")).isPositive();
    assertHasNoKey(content.toString());
  }

  private static void assertHasNoKey(String text) {
    var bytes = HexFormat.of().parseHex(KEY);
    assertThat(
            List.of(
                KEY,
                NEXT_KEY,
                Base64.getEncoder().encodeToString(bytes),
                new String(bytes, ISO_8859_1)))
        .noneMatch(text::contains);
  }

  private void checkAStoppedStoreIsSurveyedWithItsKey() {
    try (var fresh = RealCluster.withStores(0).inProcess().start()) {
      RealCluster.awaiting("the new PD").until(() -> fresh.pd().status("/pd/api/v1/leader") == 200);
      var directories =
          cluster.stores().stream()
              .map(store -> store.dataDir().toString())
              .collect(Collectors.joining(","));
      var line = fresh.caller().line("pd-recover", "--store-dirs", directories);
      assertThat(Command.cairn(line).output()).contains("is encrypted with the master key");
      line.add("--store-config=" + home.resolve("config.toml"));
      Command.cairn(line).assertSuccess();
    }
  }

  private void checkAWrongKeyChangesNothing() throws IOException {
    configure("aes256-ctr", NEXT_KEY, NEXT_KEY);
    var before = contents();
    for (var member : List.of(cluster.pd(), victim)) {
      member.process().start();
      assertThat(member.process().awaitExit(RealCluster.DEADLINE)).isNotZero();
      assertThat(member.process().logTail(1))
          .contains("is the wrong key")
          .doesNotContain("corrupt");
    }
    assertThat(contents().equals(before)).as("no file has changed").isTrue();
  }

  /// Also sees files that exist only for a moment, such as those of snapshots.
  private Set<String> searchDuring(Runnable action) {
    var found = new TreeSet<String>();
    var running = CompletableFuture.runAsync(action, Thread::startVirtualThread);
    RealCluster.awaiting("the load")
        .atMost(RealCluster.DEADLINE.multipliedBy(5))
        .pollInterval(Duration.ofMillis(250))
        .until(() -> {
          found.addAll(filesWith(MARKER));
          return running.isDone();
        });
    running.join();
    return found;
  }

  private List<String> filesWith(String text) throws IOException {
    return contents().entrySet().stream()
        .filter(file -> file.getValue().contains(text))
        .map(Map.Entry::getKey)
        .toList();
  }

  private Map<String, String> contents() throws IOException {
    var contents = new TreeMap<String, String>();
    var pending = new ArrayDeque<>(cluster.members().stream().map(Member::dataDir).toList());
    var disk = SystemEnv.create().disk();
    for (var path = pending.poll(); path != null; path = pending.poll()) {
      try {
        if (Files.isDirectory(path)) {
          disk.list(path).stream().map(path::resolve).forEach(pending::add);
        } else {
          contents.put(
              cluster.home().relativize(path).toString(), Files.readString(path, ISO_8859_1));
        }
      } catch (NoSuchFileException _) {
        // The server has deleted it meanwhile.
      }
    }
    return contents;
  }

  private void killAll() {
    cluster.members().reversed().forEach(member -> member.process().kill());
  }

  private String cairn(String... arguments) {
    return cluster.cairn(arguments).checkedOutput();
  }

  private static void configure(String method, String key, String previous) {
    write(
        "config.toml",
        """
        [security.encryption]
        data-encryption-method = "%s"
        data-key-rotation-period = "2s"
        master-key = { type = "file", path = "%s" }
        previous-master-key = { type = "file", path = "%s" }
        """
            .formatted(
                method, write("master.key", key + "\n"), write("previous.key", previous + "\n")));
  }

  private static Path write(String name, String content) {
    try {
      return Files.writeString(home.resolve(name), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

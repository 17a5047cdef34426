package dev.cairn.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import dev.cairn.backup.cluster.ClusterLogFlush;
import dev.cairn.backup.cluster.LogTaskAdmin;
import dev.cairn.backup.cluster.LogTaskConfirmation;
import dev.cairn.backup.cluster.LogTaskStarter;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.restore.LogBackupIndex;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.cli.Main;
import dev.cairn.cli.terminal.Console;
import dev.cairn.cli.terminal.Exit;
import dev.cairn.client.internal.ClusterConnection;
import dev.cairn.net.http.JsonHttpClient;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.tools.io.PdHttpClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import kvproto.cairnpb.LogTaskHeartbeatRequest;
import kvproto.cairnpb.StartLogTaskRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.PrepareFlashbackToVersionRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.logbackuppb.GetLastFlushTSOfRegionRequest;
import kvproto.logbackuppb.LogBackupGrpc;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests `cairn log` on a PD and stores in this process.
@Tag("full")
@Timeout(180)
final class LogBackupCommandTest {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final Env env = SystemEnv.create();
  private final List<StoreServer> stores = new ArrayList<>();

  @TempDir private Path dir;
  private PdServer pd;

  @BeforeEach
  void start() {
    pd =
        PdServer.start(
            env,
            PdConfig.of(dir.resolve("pd"), "http://127.0.0.1:0")
                .with("replication.max-replicas", "1"));
    startStore();
  }

  private void startStore() {
    stores.add(
        StoreServer.start(
            env,
            StoreServerConfig.DEFAULT
                .withAddresses(ANY_PORT, ANY_PORT)
                .withPdEndpoints(List.of(pd.clientAddress()))
                .withDataDir(dir.resolve("store-" + stores.size()))));
  }

  @AfterEach
  void stop() {
    stores.forEach(StoreServer::close);
    pd.close();
  }

  private String location() {
    return dir.resolve("backup").toString();
  }

  /// Returns standard output on success or with `--json`, and otherwise both streams.
  private String cairn(int code, String group, String... arguments) {
    var line = new ArrayList<>(List.of(group, "--pd", pd.clientAddress()));
    line.addAll(List.of(arguments));
    var out = new StringWriter();
    var err = new StringWriter();
    var console = new Console(new PrintWriter(out, true), new PrintWriter(err, true));
    assertThat(Main.run(console, line.toArray(String[]::new))).as("%s%s", out, err).isEqualTo(code);
    return code == Exit.OK || line.contains("--json") ? out.toString() : out + err.toString();
  }

  private String log(int code, String... arguments) {
    return cairn(code, "log", arguments);
  }

  private JsonNode json(String... arguments) throws IOException {
    return json(Exit.OK, arguments);
  }

  private JsonNode json(int code, String... arguments) throws IOException {
    var line = new ArrayList<>(List.of(arguments));
    line.add("--json");
    return new ObjectMapper().readTree(log(code, line.toArray(String[]::new)));
  }

  /// Waits until `log status` prints `state`, whatever its exit code.
  private void awaitStatus(String state) throws InterruptedException {
    while (true) {
      var out = new StringWriter();
      var writer = new PrintWriter(out, true);
      Main.run(new Console(writer, writer), "log", "status", "--pd", pd.clientAddress());
      if (out.toString().matches("(?s).*state: +" + state + ".*")) {
        return;
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private ClusterConnection connect() {
    return ClusterConnection.connect(List.of(pd.clientAddress()), Duration.ofMinutes(1), 1);
  }

  private List<String> files() {
    try (var storage = Storages.open(new StorageConfig(location(), ""), env)) {
      return storage.list("");
    }
  }

  @Test
  void onlyAStoreGetsTheCredentialsOfATaskAndTheyCanBeReplaced()
      throws IOException, InterruptedException {
    var signatures = new LinkedBlockingQueue<String>();
    var s3 = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    s3.createContext(
        "/",
        exchange -> {
          signatures.add(exchange.getRequestHeaders().getFirst("Authorization"));
          exchange.sendResponseHeaders(403, -1);
          exchange.close();
        });
    s3.start();
    var url =
        "s3://backups/log?endpoint=http://127.0.0.1:%d&secret-access-key=hidden&access-key="
            .formatted(s3.getAddress().getPort());
    try (var connection =
        ClusterConnection.connect(List.of(pd.clientAddress()), Duration.ofMinutes(1), 1)) {
      var tasks = connection.pd().logTask();
      var start = StartLogTaskRequest.newBuilder().setName("log").setStorageUrl(url + "first");
      var _ = PdClient.await(tasks.start(start.build()));
      assertThat(signatures.take()).contains("=first/");

      long store = PdClient.await(connection.pd().stores(false)).getFirst().getId();
      for (long claimed : List.of(0L, store, store + 1000)) {
        var heartbeat = LogTaskHeartbeatRequest.newBuilder().setStoreId(claimed).build();
        assertThatThrownBy(() -> PdClient.await(tasks.heartbeat(heartbeat)))
            .hasMessageContaining("only stores get the credentials");
      }
      var saved = dir.resolve("pd.meta");
      cairn(Exit.OK, "ctl", "metadata", "save", saved.toString());
      assertThat(Files.readString(saved, StandardCharsets.ISO_8859_1))
          .contains("s3://backups/log")
          .doesNotContain("hidden", "=first");
      awaitStatus("failing");
      assertThat(json(Exit.FAILED, "status").toString()).doesNotContain("hidden", "first");

      assertThat(log(Exit.FAILED, "resume", "--storage", url + "second")).contains("pause it");
      log(Exit.OK, "pause");
      assertThat(log(Exit.FAILED, "resume", "--storage", url.replace("/log", "/other") + "second"))
          .contains("writes to s3://backups/log");
      assertThat(log(Exit.FAILED, "resume", "--storage", url + "second"))
          .contains("cannot flush")
          .doesNotContain("hidden");
      var signature = signatures.take();
      while (signature.contains("=first/")) {
        signature = signatures.take();
      }
      assertThat(signature).contains("=second/");
      log(Exit.OK, "stop", "--force");
    } finally {
      s3.stop(0);
    }
  }

  @Test
  void aTaskIsStartedFlushedPausedResumedStoppedAndTruncated() throws IOException {
    assertThat(log(Exit.OK, "status")).contains("no log backup task");
    assertThat(log(Exit.FAILED, "flush")).contains("cairn log start");
    log(Exit.OK, "start", "--storage", location(), "--name", "daily", "--flush-interval", "1h");
    assertThat(log(Exit.FAILED, "start", "--storage", location() + "2"))
        .contains("already has the log backup task 'daily'");
    cairn(Exit.OK, "raw", "put", "key", "value");
    long checkpoint = json("flush").path("checkpoint_ts").asLong();
    try (var storage = Storages.open(new StorageConfig(location(), ""), env)) {
      assertThat(LogBackupIndex.read(storage).flushes())
          .anyMatch(flush -> !flush.files().isEmpty())
          .filteredOn(flush -> !flush.files().isEmpty())
          .allMatch(flush -> flush.maxTs() <= checkpoint);
    }
    assertThat(log(Exit.OK, "status"))
        .containsPattern("state: +running")
        .containsPattern("127.0.0.1:\\d+ +ok");

    assertThat(json("pause").path("state").asText()).isEqualTo("paused");
    assertThat(json(Exit.FAILED, "status").path("state").asText()).isEqualTo("paused");
    assertThat(log(Exit.FAILED, "flush")).contains("paused").contains("cairn log resume");
    assertThat(json("resume").path("state").asText()).isEqualTo("running");
    assertThat(log(Exit.OK, "flush", "--timeout", "1m")).contains("the log is complete up to");
    assertThat(log(Exit.OK, "stop")).contains("is stopped");
    assertThat(json("status").path("state").asText()).isEqualTo("none");
    assertThat(log(Exit.FAILED, "start", "--storage", location()))
        .contains("already holds the log of another task");

    var before = files();
    var until = Long.toString(checkpoint);
    assertThat(log(Exit.OK, "truncate", "--storage", location(), "--until", until, "--dry-run"))
        .startsWith("would delete");
    assertThat(files()).containsAll(before);
    assertThat(json("truncate", "--storage", location(), "--until", until).path("files").asInt())
        .isPositive();
    assertThat(json("status", "--storage", location()).path("truncated_ts").asLong())
        .isEqualTo(checkpoint);
    assertThat(log(Exit.OK, "status", "--storage", location())).contains("daily");
  }

  @Test
  void aRunningTaskIsFlushedBeforeTheWholeClusterStops() {
    try (var connection = connect()) {
      assertThat(ClusterLogFlush.beforeShutdown(connection, env.clock())).isEmpty();
      log(Exit.OK, "start", "--storage", location(), "--flush-interval", "1h");
      long now = PdClient.await(connection.pd().timestamp());

      assertThat(ClusterLogFlush.beforeShutdown(connection, env.clock())).isEmpty();
      assertThat(new LogTaskAdmin(connection.pd()).task().getCheckpoint()).isGreaterThan(now);
    }
  }

  @Test
  void aRefusedStartLeavesTheLocationEmpty() {
    assertThat(log(Exit.FAILED, "start", "--storage", location(), "--flush-interval", "10ms"))
        .contains("between 1s and 1h");
    assertThat(log(Exit.USAGE, "start", "--storage", location(), "--flush-interval", "soon"))
        .contains("expected a duration");
    assertThat(files()).isEmpty();
    assertThat(log(Exit.OK, "status")).contains("no log backup task");
  }

  @Test
  void aStartIsUndoneIfTheStoresCannotSeeTheHeader() {
    var config = new StorageConfig(location(), "");
    try (var cluster =
            ClusterConnection.connect(List.of(pd.clientAddress()), Duration.ofSeconds(10), 1);
        var unshared = new MemoryStorage()) {
      var starter = new LogTaskStarter(cluster, env.clock(), config, unshared);
      assertThatThrownBy(() -> starter.start("log", Duration.ofSeconds(30)))
          .hasMessageContaining("was not started")
          .hasMessageContaining("all stores must share the storage");
      assertThat(unshared.list("")).isEmpty();
    }
    assertThat(log(Exit.OK, "status")).contains("no log backup task");
    log(Exit.OK, "start", "--storage", location());
  }

  @Test
  void aFailedTaskShowsItsErrorAndCanBeResumed() throws IOException {
    log(Exit.OK, "start", "--storage", location());
    var header = Path.of(location(), LogHeader.NAME);
    var moved = Files.move(header, dir.resolve("header"));
    assertThat(log(Exit.FAILED, "flush"))
        .contains("paused after an error")
        .contains(LogHeader.NAME);
    assertThat(log(Exit.FAILED, "status"))
        .containsPattern("state: +failed")
        .contains(LogHeader.NAME);
    assertThat(log(Exit.FAILED, "resume")).contains(LogHeader.NAME);
    Files.move(moved, header);
    log(Exit.OK, "resume");
    log(Exit.OK, "flush");
  }

  @Test
  void aStoreThatIsDownFailsAFlushOnlyIfItHoldsTheCheckpoint() throws IOException {
    startStore();
    stores.removeLast().close();
    assertThat(json("start", "--storage", location()).path("warnings").toString())
        .contains("is unavailable");
    log(Exit.OK, "flush");
    assertThat(log(Exit.OK, "status")).containsOnlyOnce("not reporting");
    stores.removeLast().close();
    assertThat(log(Exit.FAILED, "flush", "--timeout", "2s"))
        .contains("timed out after 2s")
        .contains("short of its target")
        .contains("is unavailable");
  }

  @Test
  void aStartIsUndoneIfAStoreCannotWrite() throws IOException {
    var obstacle =
        Files.createFile(Files.createDirectories(Path.of(location(), "log")).resolve("meta"));

    assertThat(log(Exit.FAILED, "start", "--storage", location()))
        .contains("was not started", "cannot write log/meta/");

    assertThat(log(Exit.OK, "status")).contains("no log backup task");
    assertThat(files()).containsExactly("log/meta");
    Files.delete(obstacle);
    log(Exit.OK, "start", "--storage", location());
  }

  @Test
  void theStatusFailsWhileAStoreCannotWrite() throws IOException, InterruptedException {
    log(Exit.OK, "start", "--storage", location(), "--flush-interval", "1h");
    var away = Files.move(Path.of(location()), dir.resolve("away"));
    var obstacle = Files.createFile(Path.of(location()));
    log(Exit.FAILED, "flush", "--timeout", "1s");
    awaitStatus("failing");

    assertThat(log(Exit.FAILED, "status")).contains("cairn: the log backup task is failing");
    assertThat(json(Exit.FAILED, "status").path("problems").toString()).contains(LogHeader.NAME);

    log(Exit.OK, "pause");
    Files.delete(obstacle);
    Files.move(away, obstacle);
    log(Exit.OK, "resume");
    log(Exit.OK, "status");
  }

  @Test
  void aFlushGetsPastTheLocksOfADeadClient() {
    log(Exit.OK, "start", "--storage", location(), "--flush-interval", "1h");
    try (var connection = connect()) {
      var route = PdClient.await(connection.regions().locate(ByteString.EMPTY));
      var store = TikvGrpc.newBlockingStub(connection.channels().channel(route.address()));
      var primary = ByteString.copyFromUtf8("primary");
      var prewrite =
          PrewriteRequest.newBuilder()
              .setContext(route.context())
              .setPrimaryLock(primary)
              .setStartVersion(PdClient.await(connection.pd().timestamp()))
              .setLockTtl(600_000);
      prewrite.addMutationsBuilder().setKey(primary).setValue(primary);
      prewrite.addMutationsBuilder().setKey(ByteString.copyFromUtf8("secondary")).setValue(primary);
      assertThat(store.kvPrewrite(prewrite.build()).getErrorsList()).isEmpty();
      var commit =
          CommitRequest.newBuilder()
              .setContext(route.context())
              .setStartVersion(prewrite.getStartVersion())
              .setCommitVersion(PdClient.await(connection.pd().timestamp()))
              .addKeys(primary);
      assertThat(store.kvCommit(commit.build()).getCommitVersion()).isPositive();

      log(Exit.OK, "flush");
    }
  }

  @Test
  void theStatusNamesAPreparedFlashback() throws InterruptedException {
    cairn(Exit.OK, "txn", "put", "k", "v");
    log(Exit.OK, "start", "--storage", location());
    try (var connection = connect()) {
      var route = PdClient.await(connection.regions().locate(ByteString.EMPTY));
      var request =
          PrepareFlashbackToVersionRequest.newBuilder()
              .setContext(route.context())
              .setStartKey(ByteString.copyFromUtf8("a"))
              .setEndKey(ByteString.copyFromUtf8("z"))
              .setVersion(PdClient.await(connection.pd().timestamp()))
              .setStartTs(PdClient.await(connection.pd().timestamp()))
              .build();
      var store = TikvGrpc.newBlockingStub(connection.channels().channel(route.address()));
      assertThat(store.kvPrepareFlashbackToVersion(request).toString()).isEmpty();

      awaitStatus("stalled");
      assertThat(log(Exit.FAILED, "status"))
          .contains("is in a flashback", "TSO " + request.getStartTs());
    }
  }

  @Test
  void theStatusFailsWhileTheCheckpointIsOverdue() {
    log(Exit.OK, "start", "--storage", location(), "--flush-interval", "1h");
    try (var connection = connect();
        var http = JsonHttpClient.local(Duration.ofMinutes(1))) {
      long later =
          PdClient.await(connection.pd().timestamp()) + (Duration.ofHours(2).toMillis() << 18);
      new HttpPdAdmin(new PdHttpClient(List.of(pd.clientAddress()), http))
          .resetTimestamp(later, false);
    }
    assertThat(log(Exit.FAILED, "status")).contains("stalled", "overdue");
    log(Exit.OK, "flush");
    log(Exit.OK, "status");
  }

  @Test
  void aStoreThatIsDownAndLeadsARegionIsNeitherConfirmedNorHealthy() throws InterruptedException {
    log(Exit.OK, "start", "--storage", location());
    stores.removeLast().close();
    awaitStatus("stalled");
    assertThat(log(Exit.FAILED, "status")).contains("does not report");
    try (var connection = connect()) {
      long startTs = new LogTaskAdmin(connection.pd()).task().getStartTs();
      var confirmation = new LogTaskConfirmation(connection, env.clock(), Duration.ofSeconds(1));
      assertThat(confirmation.awaitWriting(startTs).problem()).startsWith("after 1s, store ");
    }
  }

  @Test
  void aPauseReturnsOnlyOnceTheStoresHaveFollowedIt() {
    log(Exit.OK, "start", "--storage", location());
    log(Exit.OK, "pause");
    try (var connection = connect()) {
      var store =
          LogBackupGrpc.newBlockingStub(
              connection.channels().channel(stores.getFirst().address().toString()));
      // A store has checkpoints only while it runs the task.
      var region =
          PdClient.await(connection.pd().region(ByteString.EMPTY)).orElseThrow().getRegion();
      var request = GetLastFlushTSOfRegionRequest.newBuilder();
      request
          .addRegionsBuilder()
          .setId(region.getId())
          .setEpochVersion(region.getRegionEpoch().getVersion());
      assertThat(
              store
                  .getLastFlushTSOfRegion(request.build())
                  .getCheckpoints(0)
                  .getErr()
                  .hasNotLeader())
          .isTrue();
    }
  }
}

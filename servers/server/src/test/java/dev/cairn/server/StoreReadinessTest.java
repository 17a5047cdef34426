package dev.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.BlockableLoops;
import dev.cairn.base.testing.OffsetClock;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.testing.FakePd;
import dev.cairn.server.config.StoreServerConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.tikvpb.TikvGrpc;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Drives each readiness check to 503 with its real fault, and back. Checks that need several
/// processes are tested in `it`.
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
final class StoreReadinessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);

  private final Env real = SystemEnv.create();
  private final FaultyDisk disk = new FaultyDisk(real.disk());
  private final BlockableLoops loops = new BlockableLoops(real.loops());
  private final OffsetClock clock = new OffsetClock(real.clock());
  private final Env env = new Env(clock, real.random(), disk, loops);
  private final EventLoops eventLoops = EventLoops.open("test", 2);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, real.loops(), ChannelPool.Config.DEFAULT);
  private final HttpClient http = HttpClient.newHttpClient();
  private final FakePd pd = new FakePd();
  private final StoreServerConfig config;
  private StoreServer store;

  StoreReadinessTest(@TempDir Path root) throws IOException {
    config =
        StoreServerConfig.DEFAULT
            .withAddresses(ANY_PORT, ANY_PORT)
            .withPdEndpoints(List.of(pd.address()))
            .withDataDir(root.resolve("store"));
    store = start();
    awaitStatus("/ready?level=full", 200);
  }

  private StoreServer start() {
    return StoreServer.start(env, eventLoops, StoreServer.plan(config), config, null);
  }

  @AfterEach
  void close() {
    store.close();
    http.close();
    channels.close();
    pd.close();
    eventLoops.close();
  }

  private HttpResponse<String> httpGet(String path) {
    try {
      var uri = URI.create("http://" + store.statusAddress() + path);
      return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(failed);
    }
  }

  private void awaitStatus(String path, int status) {
    awaitResponse(path, status, "");
  }

  private void awaitResponse(String path, int status, String text) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          var response = httpGet(path);
          assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
          assertThat(response.body()).contains(text);
        });
  }

  /// A real fault.
  private interface Fault {
    /// Injects the fault and returns the action that ends it.
    Runnable begin();
  }

  /// Asserts that the check fails with `reason` during the fault and passes afterwards.
  private void assertFailsAndRecovers(String check, String reason, Fault fault) {
    awaitStatus("/ready/" + check, 200);
    var remedy = fault.begin();
    try {
      awaitResponse("/ready/" + check, 503, reason);
      assertThat(httpGet("/ready?level=full").statusCode()).isEqualTo(503);
      assertThat(httpGet("/livez").statusCode()).isEqualTo(200);
    } finally {
      remedy.run();
    }
    awaitStatus("/ready/" + check, 200);
  }

  private void change(String key, @Nullable String value) {
    Map<String, @Nullable String> changes = new HashMap<>();
    changes.put(key, value);
    store.settings().change(changes);
  }

  @Test
  void aHungDisk() {
    assertFailsAndRecovers(
        "disk-responsive",
        "disk is hung",
        () -> {
          disk.responds = new CompletableFuture<>();
          return () -> disk.responds.complete(true);
        });
  }

  @Test
  void aBlockedEventLoop() {
    assertFailsAndRecovers(
        "threads",
        "grpc-",
        () -> {
          var release = new CompletableFuture<Boolean>();
          eventLoops.group().next().execute(release::join);
          return () -> release.complete(true);
        });
  }

  @Test
  void aFullDisk() {
    assertFailsAndRecovers(
        "disk-space",
        "the disk is full",
        () -> {
          disk.isFull = true;
          return () -> disk.isFull = false;
        });
  }

  @Test
  void aPdThatRejectsHeartbeats() {
    assertFailsAndRecovers(
        "pd",
        "PD has accepted no heartbeat",
        () -> {
          pd.rejectsStoreHeartbeats = true;
          clock.advance(Duration.ofSeconds(40));
          // Startup checks stay passed, unless the request asks for the current state.
          awaitStatus("/ready?live", 503);
          assertThat(httpGet("/ready").statusCode()).isEqualTo(200);
          return () -> pd.rejectsStoreHeartbeats = false;
        });
  }

  @Test
  void aClockThatDiffersFromPdsIsReportedButKeepsTheStoreInService() {
    awaitStatus("/ready/clock", 200);
    var ahead = new OffsetClock(real.clock());
    ahead.shiftWallClock(Duration.ofMinutes(1));
    pd.clock = ahead;
    awaitStatus("/ready/clock", 503);
    awaitStatus("/ready?level=full", 200);
    assertThat(httpGet("/ready?level=full").body())
        .startsWith("ok\nwarning: clock: the clock differs from PD's by");
    assertThat(httpGet("/ready?level=advisory").statusCode()).isEqualTo(503);
    pd.clock = real.clock();
    awaitStatus("/ready?level=advisory", 200);
  }

  @Test
  void incompatibleVersionsInTheCluster() {
    assertFailsAndRecovers(
        "versions",
        "is 10.0.1",
        () -> {
          pd.version = "10.0.1";
          return () -> pd.version = "8.5.0";
        });
  }

  @Test
  void anUnresponsiveRaftLogDisk() {
    assertFailsAndRecovers("raft-log", "has not responded", () -> loops.block("-log")::countDown);
  }

  @Test
  void applyLag() {
    assertFailsAndRecovers(
        "raft-apply",
        "lag in applying",
        () -> {
          var held = loops.block("-apply-0");
          for (int i = 0; i < 200; i++) {
            writeEntry();
          }
          return held::countDown;
        });
  }

  @Test
  void aLongCompactionOrScrubIsNoStuckThread() {
    var held =
        Stream.of("slow-scan-compactor", "-scrub", "blob-files", "-expiry")
            .map(loops::block)
            .toList();
    try {
      // The watched thread shows that the others have been silent for long enough.
      awaitResponse("/ready/threads", 503, "-expiry for ");
      assertThat(httpGet("/ready/threads").body()).doesNotContain("compactor", "scrub", "blob");
    } finally {
      held.forEach(CountDownLatch::countDown);
    }
  }

  @Test
  void aStuckThread() {
    assertFailsAndRecovers(
        "threads",
        "-expiry for ",
        () -> {
          var held = loops.block("-expiry");
          // The watchdog must first send the thread a probe task.
          awaitStatus("/ready/threads", 200);
          clock.advance(Duration.ofSeconds(20));
          return held::countDown;
        });
  }

  @Test
  void aCompactionBacklog() {
    store.close();
    store = start();
    // The previous run left one file at that level.
    assertFailsAndRecovers(
        "compaction",
        "L0 files awaiting compaction",
        () -> {
          change("storage.flow-control.l0-files-threshold", "1");
          return () -> change("storage.flow-control.l0-files-threshold", null);
        });
  }

  @Test
  void aBrokenDiskStopsTheStore() {
    disk.isBroken = true;
    writeEntry();
    awaitStatus("/ready/storage-engine", 503);
    awaitStatus("/ready", 503);
    assertThat(httpGet("/livez").statusCode()).isEqualTo(503);
    assertThat(httpGet("/livez").body()).contains("Input/output error");
    store.close();
    disk.isBroken = false;
    store = start();
    awaitStatus("/ready", 200);
  }

  @Test
  void aPdThatHasNeverAcceptedAHeartbeat() {
    store.close();
    pd.rejectsStoreHeartbeats = true;
    store = start();
    awaitStatus("/ready/storage-engine", 200);
    assertThat(httpGet("/ready").statusCode()).isEqualTo(503);
    awaitResponse("/ready", 503, "connected-to-pd: PD has not accepted a heartbeat");
    pd.rejectsStoreHeartbeats = false;
    awaitStatus("/ready", 200);
  }

  /// Sends a write that gets a Raft entry of its own, without waiting for it.
  private void writeEntry() {
    var _ =
        TikvGrpc.newFutureStub(channels.channel(store.address().toString()))
            .rawCompareAndSwap(
                RawCASRequest.newBuilder()
                    .setContext(context())
                    .setKey(ByteString.copyFromUtf8("key"))
                    .setValue(ByteString.copyFromUtf8("value"))
                    .setPreviousNotExist(true)
                    .build());
  }

  private Context context() {
    var region = Objects.requireNonNull(pd.region);
    return Context.newBuilder()
        .setRegionId(region.getId())
        .setRegionEpoch(region.getRegionEpoch())
        .setPeer(region.getPeers(0))
        .setClusterId(pd.cluster)
        .build();
  }
}

package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.client.CairnClient;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdClientConfig;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.corruption.ReopenRequiredException;
import dev.cairn.store.region.DataKeys;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import kvproto.cairnpb.RestoreDescribeRequest;
import kvproto.cairnpb.RestoreGrpc;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.metapb.PeerRole;
import kvproto.tikvpb.TikvGrpc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Functions and other features of the higher format levels, while a store comes back.
@Tag("full")
final class StoreRestartTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int CALLS = 1_000;

  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test", 2);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT);
  private final Map<String, StoreServer> stores = new ConcurrentHashMap<>();
  private final Map<String, Integer> ports =
      Map.of("a", FreePorts.next(), "b", FreePorts.next(), "c", FreePorts.next());
  private final Path dir;
  private final PdServer pd;

  StoreRestartTest(@TempDir Path dir) {
    this.dir = dir;
    pd = PdServer.start(env, PdConfig.of(dir.resolve("pd"), FreePorts.nextUrl()));
  }

  @AfterEach
  void stop() {
    stores.values().forEach(StoreServer::abort);
    pd.close();
    channels.close();
    eventLoops.close();
  }

  private void start(String name, Env storeEnv) {
    var toml =
        """
        [server]
        addr = "127.0.0.1:%d"
        status-addr = "127.0.0.1:0"
        [pd]
        call-timeout = "2m"
        [raftstore]
        pd-store-heartbeat-tick-interval = "500ms"
        [raft-engine]
        target-file-size = "1MiB"
        """
            .formatted(ports.get(name));
    var config =
        ConfigBinder.bind(StoreServerConfig.DEFAULT, ConfigSource.toml("store.toml", toml))
            .withPdEndpoints(List.of(pd.clientAddress()))
            .withDataDir(dir.resolve(name));
    stores.put(
        name, StoreServer.start(storeEnv, eventLoops, StoreServer.plan(config), config, null));
  }

  private CairnClient connect(Duration timeout) {
    return CairnClient.builder(pd.clientAddress())
        .connectTimeout(TIMEOUT)
        .timeout(timeout)
        .connect();
  }

  @Test
  void aStoreThatDoesNotKnowTheFormatLevelYetLetsClientsRetry() {
    start("a", env);
    try (var client = connect(TIMEOUT);
        var impatient = connect(Duration.ofSeconds(1))) {
      assertThat(client.functions().add("count", 1)).isOne();
      stores.remove("a").abort();
      var clock = new PausingClock(env.clock(), ports.get("a"));
      var restart =
          CompletableFuture.runAsync(
              () -> start("a", new Env(clock, env.random(), env.disk(), env.loops())),
              task -> Thread.ofPlatform().name(PausingClock.THREAD).start(task));
      var restore = RestoreGrpc.newBlockingStub(channelTo("a")).withWaitForReady();
      var describe = RestoreDescribeRequest.getDefaultInstance();
      CompletableFuture<Long> sum;
      try {
        assertThat(clock.paused).succeedsWithin(TIMEOUT);
        sum = client.functions().addAsync("count", 1);
        await()
            .atMost(TIMEOUT)
            .failFast(sum::isDone)
            .untilAsserted(() ->
                assertThatThrownBy(() -> impatient.functions().add("other", 1))
                    .hasMessageContaining("not the leader"));
        var response = TikvGrpc.newBlockingStub(channelTo("a")).kvPessimisticLock(sharedLock());
        assertThat(response.getErrorsList()).isEmpty();
        assertThat(response.getRegionError().hasNotLeader()).isTrue();
        assertThatThrownBy(() -> restore.describe(describe))
            .isInstanceOfSatisfying(
                StatusRuntimeException.class,
                e -> assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
      } finally {
        clock.resumed.complete(null);
        restart.join();
      }
      assertThat(sum).succeedsWithin(TIMEOUT).isEqualTo(2L);
      assertThat(restore.describe(describe).getIngestBytes()).isPositive();
    }
  }

  private Channel channelTo(String name) {
    return channels.channel("127.0.0.1:" + ports.get(name));
  }

  private static PessimisticLockRequest sharedLock() {
    return PessimisticLockRequest.newBuilder()
        .setStartVersion(10)
        .setForUpdateTs(10)
        .setPrimaryLock(ByteString.copyFromUtf8("primary"))
        .addMutations(
            Mutation.newBuilder()
                .setOp(Op.SharedPessimisticLock)
                .setKey(ByteString.copyFromUtf8("key")))
        .build();
  }

  @Test
  void corruptReceiptsAreFetchedFromAReplicaAndNoCallRunsTwice() throws IOException {
    ports.keySet().forEach(name -> start(name, env));
    awaitThreeCurrentVoters();
    try (var client = connect(TIMEOUT)) {
      var sums = addWithFixedIds(client);
      awaitCountOn("c");
      assertThat(stopAndCountReceipts("c")).isEqualTo(CALLS);
      var file = corruptLargestFile("c");

      start("c", env);
      assertThat(addWithFixedIds(client)).isEqualTo(sums);
      // The file also has metadata, so it is removed while the engine is closed.
      assertThat(stores.get("c").fatal())
          .succeedsWithin(TIMEOUT)
          .isInstanceOf(ReopenRequiredException.class);
      stores.remove("c").close();
      start("c", env);
      assertThat(file).doesNotExist();
      awaitThreeCurrentVoters();

      assertThat(addWithFixedIds(client)).isEqualTo(sums);
      awaitCountOn("c");
      assertThat(stopAndCountReceipts("c")).isEqualTo(CALLS);
    }
  }

  private static List<Long> addWithFixedIds(CairnClient client) {
    var calls =
        IntStream.range(0, CALLS)
            .mapToObj(i -> client.functions().withRequestId("call-" + i).addAsync("count", 1))
            .toList();
    return calls.stream().map(CompletableFuture::join).toList();
  }

  private void awaitThreeCurrentVoters() {
    try (var client = pdClient()) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> {
            var region = PdClient.await(client.region(ByteString.EMPTY)).orElseThrow();
            assertThat(region.getRegion().getPeersList())
                .filteredOn(peer -> peer.getRole() == PeerRole.Voter)
                .hasSize(3);
            assertThat(region.getPendingPeersList()).isEmpty();
          });
    }
  }

  /// Reads the store's own replica, which has then applied all calls.
  private void awaitCountOn(String name) {
    var key = ByteString.copyFromUtf8("count");
    try (var client = pdClient()) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> {
            var region = PdClient.await(client.region(key)).orElseThrow().getRegion();
            var context =
                Context.newBuilder()
                    .setRegionId(region.getId())
                    .setRegionEpoch(region.getRegionEpoch())
                    .setReplicaRead(true);
            region.getPeersList().stream()
                .filter(peer -> peer.getStoreId() == stores.get(name).storeId())
                .forEach(context::setPeer);
            var request = RawGetRequest.newBuilder().setContext(context).setKey(key).build();
            assertThat(
                    TikvGrpc.newBlockingStub(channelTo(name))
                        .rawGet(request)
                        .getValue()
                        .toStringUtf8())
                .isEqualTo(Integer.toString(CALLS));
          });
    }
  }

  private PdClient pdClient() {
    return PdClient.open(env, channels, PdClientConfig.of(List.of(pd.clientAddress())));
  }

  private int stopAndCountReceipts(String name) {
    stores.remove(name).close();
    int count = 0;
    try (var engine = RocksEngine.open(dir.resolve(name).resolve("db"), RocksOptions.withoutWal());
        var cursor = engine.cursor(ColumnFamily.RAFT, DataKeys.encode(KeyRange.ALL))) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        count++;
      }
    }
    return count;
  }

  private Path corruptLargestFile(String name) throws IOException {
    try (var files = Files.list(dir.resolve(name).resolve("db"))) {
      var file =
          files
              .filter(path -> path.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(path -> path.toFile().length()))
              .orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      return Files.write(file, bytes);
    }
  }

  /// Holds up the thread that starts a store, as soon as the store's port is open.
  private static final class PausingClock implements Clock {
    static final String THREAD = "paused-start";

    final CompletableFuture<Void> paused = new CompletableFuture<>();
    final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final Clock clock;
    private final int port;

    PausingClock(Clock clock, int port) {
      this.clock = clock;
      this.port = port;
    }

    @Override
    public long monotonicNanos() {
      if (Thread.currentThread().getName().equals(THREAD) && !resumed.isDone() && isPortOpen()) {
        paused.complete(null);
        resumed.join();
      }
      return clock.monotonicNanos();
    }

    @Override
    public long wallMillis() {
      return clock.wallMillis();
    }

    private boolean isPortOpen() {
      try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
        return true;
      } catch (IOException _) {
        return false;
      }
    }
  }
}

package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.OffsetClock;
import dev.cairn.client.CairnClient;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.cluster.StoresInfo;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.ChannelPool;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.placement.PdClient;
import dev.cairn.rpc.placement.PdClientConfig;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kvproto.metapb.PeerRole;
import kvproto.metapb.Store;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stores that come back at other addresses, and copies of their data directories.
@Tag("full")
final class StoreAddressChangeTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test", 2);
  private final ChannelPool channels =
      new ChannelPool(eventLoops, env.loops(), ChannelPool.Config.DEFAULT);
  private final OffsetClock pdClock = new OffsetClock(env.clock());
  private final Map<String, StoreServer> stores = new TreeMap<>();
  private final Path dir;
  private PdServer pd;

  StoreAddressChangeTest(@TempDir Path dir) {
    this.dir = dir;
    pd = startPd();
  }

  @AfterEach
  void stop() {
    stores.values().forEach(StoreServer::abort);
    pd.close();
    channels.close();
    eventLoops.close();
  }

  private PdServer startPd() {
    return PdServer.start(
        new Env(pdClock, env.random(), env.disk(), env.loops()),
        PdConfig.of(dir.resolve("pd"), FreePorts.nextUrl()));
  }

  /// Saves the wait until PD takes the stopped stores for disconnected.
  private void skipSilence() {
    pdClock.advanceMonotonic(StoresInfo.DISCONNECTED_AFTER);
  }

  private void start(String name, int port) {
    var host = "127.0.0.1";
    var config =
        StoreServerConfig.DEFAULT
            .withAddresses(new HostPort(host, port), new HostPort(host, 0))
            .withPdEndpoints(List.of(pd.clientAddress()))
            .withDataDir(dir.resolve(name));
    stores.put(name, StoreServer.start(env, eventLoops, StoreServer.plan(config), config, null));
  }

  private void kill(String... names) {
    for (var name : names) {
      stores.remove(name).abort();
    }
  }

  private PdClient pdClient() {
    return PdClient.open(env, channels, PdClientConfig.of(List.of(pd.clientAddress())));
  }

  private void awaitThreeVoters() {
    try (var client = pdClient()) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() ->
              assertThat(
                      PdClient.await(client.region(ByteString.EMPTY))
                          .orElseThrow()
                          .getRegion()
                          .getPeersList())
                  .filteredOn(peer -> peer.getRole() == PeerRole.Voter)
                  .hasSize(3));
    }
  }

  private static void put(CairnClient client, String key) {
    await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> client.raw().put(key, "value"));
  }

  @Test
  void storesSwapAddressesAndThenMoveTogetherWithPd() {
    int[] ports = {FreePorts.next(), FreePorts.next(), FreePorts.next()};
    start("a", ports[0]);
    start("b", ports[1]);
    start("c", ports[2]);
    awaitThreeVoters();
    try (var client = CairnClient.connect(pd.clientAddress())) {
      put(client, "before");
      kill("a", "b");
      skipSilence();
      // Store a stays down at first, so b and c must reach each other for a quorum.
      start("b", ports[0]);
      put(client, "taken");
      start("a", ports[1]);
      kill("c");
      put(client, "swapped");
    }

    kill("a", "b");
    pd.close();
    pd = startPd();
    skipSilence();
    start("a", FreePorts.next());
    start("b", ports[2]);
    start("c", ports[1]);
    try (var client = CairnClient.connect(pd.clientAddress());
        var placement = pdClient()) {
      put(client, "moved");
      assertThat(client.raw().batchGet("before", "taken", "swapped", "moved")).hasSize(4);
      assertThat(PdClient.await(placement.stores(false)))
          .map(Store::getAddress)
          .containsExactlyInAnyOrderElementsOf(
              stores.values().stream().map(store -> store.address().toString()).toList());
    }
  }

  @Test
  void aCopyIsRefusedWhileTheOriginalRunsWithoutReachingPd() throws IOException {
    int port = FreePorts.next();
    start("a", port);
    kill("a");
    try (var files = Files.walk(dir.resolve("a"))) {
      for (var file : files.toList()) {
        Files.copy(file, dir.resolve("copy").resolve(dir.resolve("a").relativize(file)));
      }
    }
    start("a", port);
    pd.close();
    pd = startPd();
    assertThatThrownBy(() -> start("copy", FreePorts.next()))
        .hasMessageContainingAll("is already running at 127.0.0.1:" + port, "a copy");
  }
}

package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.client.CairnClient;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import dev.cairn.server.memory.MemoryPlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stores whose settings differ are refused, or work together.
@Tag("full")
final class MixedSettingsTest {
  private static final long MIB = 1 << 20;
  private static final MemoryPlan LARGE =
      new MemoryPlan(2048 * MIB, 768 * MIB, 256 * MIB, 128 * MIB);
  private static final MemoryPlan SMALL = new MemoryPlan(512 * MIB, 128 * MIB, 64 * MIB, 128 * MIB);

  private final Env env = SystemEnv.create();
  private final EventLoops eventLoops = EventLoops.open("test", 2);
  private final List<StoreServer> stores = new ArrayList<>();
  private final Path dir;
  private final PdServer pd;

  MixedSettingsTest(@TempDir Path dir) {
    this.dir = dir;
    pd =
        PdServer.start(
            env,
            PdConfig.of(dir.resolve("pd"), FreePorts.nextUrl())
                .with("replication.max-replicas", "1"));
  }

  @AfterEach
  void stop() {
    stores.forEach(StoreServer::abort);
    pd.close();
    eventLoops.close();
  }

  private StoreServer start(String name, MemoryPlan memory, Map<String, String> settings) {
    var all = new HashMap<>(settings);
    all.put("server.addr", "127.0.0.1:0");
    all.put("server.status-addr", "127.0.0.1:0");
    all.put("raftstore.pd-store-heartbeat-tick-interval", "200ms");
    var flags =
        all.entrySet().stream()
            .map(each -> new ConfigSource.Flag(each.getKey(), each.getKey(), each.getValue()))
            .toList();
    var config =
        TikvDialect.INSTANCE
            .bind(StoreServerConfig.DEFAULT, new TreeSet<>(), ConfigSource.flags(flags))
            .withPdEndpoints(List.of(pd.clientAddress()))
            .withDataDir(dir.resolve(name));
    var store = StoreServer.start(env, eventLoops, memory, config, null);
    stores.add(store);
    return store;
  }

  @Test
  void aStoreWithAnotherFormatIsRefusedAndStartsWithTheRightOne() {
    start("first", SMALL, Map.of());
    assertThatThrownBy(() -> start("second", SMALL, Map.of("storage.enable-ttl", "true")))
        .isInstanceOfSatisfying(
            CairnException.class,
            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.CONFIG_INVALID))
        .hasMessageContaining(
            "has storage.enable-ttl = true, but the cluster has storage.enable-ttl = false");
    assertThat(start("second", SMALL, Map.of()).fatal()).isNotDone();
  }

  @Test
  void aClusterWithoutDataCanChangeItsFormat() {
    var builder = EmbeddedCluster.builder().stores(2).directory(dir.resolve("kept"));
    builder.start().close();
    try (var cluster = builder.ttl(true).start()) {
      assertThat(cluster.storeIds()).hasSize(2);
    }
  }

  @Test
  void aStoreProposesNoEntryThatAnotherCouldNotReceive() {
    start("large", LARGE, Map.of("raftstore.raft-entry-max-size", "64MiB"));
    start("small", SMALL, Map.of());
    var key = new byte[] {1};
    var value = new byte[(int) (25 * MIB)];
    try (var client = CairnClient.connect(pd.clientAddress())) {
      await()
          .atMost(Duration.ofMinutes(1))
          .pollDelay(Duration.ofSeconds(1))
          .untilAsserted(() ->
              assertThatThrownBy(() -> client.raw().put(key, value))
                  .hasMessageContaining(Long.toString(22 * MIB)));
    }
  }
}

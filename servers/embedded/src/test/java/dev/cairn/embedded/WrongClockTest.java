package dev.cairn.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.Clock;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.OffsetClock;
import dev.cairn.client.CairnClient;
import dev.cairn.client.RawKv;
import dev.cairn.net.port.FreePorts;
import dev.cairn.pd.PdServer;
import dev.cairn.pd.config.PdConfig;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.server.StoreServer;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.config.TikvDialect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Raw TTLs while the wall clock of a store or of PD is wrong.
@Tag("full")
final class WrongClockTest {
  private static final Duration TTL = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Env system = SystemEnv.create();
  private final OffsetClock pdClock = new OffsetClock(system.clock());
  private final OffsetClock storeClock = new OffsetClock(system.clock());

  @TempDir private Path dir;

  private Env env(Clock clock) {
    return new Env(clock, system.random(), system.disk(), system.loops());
  }

  private StoreServer startStore(EventLoops eventLoops, PdServer pd) {
    var settings =
        Map.of(
            "server.addr", "127.0.0.1:0",
            "server.status-addr", "127.0.0.1:0",
            "storage.enable-ttl", "true");
    var flags =
        settings.entrySet().stream()
            .map(each -> new ConfigSource.Flag(each.getKey(), each.getKey(), each.getValue()))
            .toList();
    var config =
        TikvDialect.INSTANCE
            .bind(StoreServerConfig.DEFAULT, new TreeSet<>(), ConfigSource.flags(flags))
            .withPdEndpoints(List.of(pd.clientAddress()))
            .withDataDir(dir.resolve("store"));
    return StoreServer.start(env(storeClock), eventLoops, StoreServer.plan(config), config, null);
  }

  @Test
  void pairsExpireByTheClustersTime() {
    storeClock.shiftWallClock(DAY.negated());
    try (var eventLoops = EventLoops.open("test", 1);
        var pd =
            PdServer.start(env(pdClock), PdConfig.of(dir.resolve("pd"), FreePorts.nextUrl()))) {
      // Saves the store's wait for a time that is not provisional.
      pdClock.advanceMonotonic(Duration.ofSeconds(10));
      var store = startStore(eventLoops, pd);
      try (var client = CairnClient.connect(pd.clientAddress())) {
        var raw = client.raw();
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> raw.put("behind", "v", TTL));
        storeClock.shiftWallClock(DAY);
        assertFresh(raw, "behind");

        storeClock.shiftWallClock(DAY);
        raw.put("ahead", "v", TTL);
        assertFresh(raw, "behind");
        storeClock.shiftWallClock(DAY.negated());
        assertFresh(raw, "ahead");

        storeClock.shiftWallClock(DAY);
        pdClock.shiftWallClock(DAY);
        await("the time that both clocks agree on")
            .atMost(TIMEOUT)
            .until(() -> raw.get("ahead").isEmpty());
      } finally {
        store.abort();
      }
    }
  }

  private static void assertFresh(RawKv raw, String key) {
    assertThat(raw.get(key)).as(key).isPresent();
    assertThat(raw.ttl(key).orElseThrow())
        .as(key)
        .isBetween(TTL.minusMinutes(10), TTL.plusMinutes(1));
  }
}

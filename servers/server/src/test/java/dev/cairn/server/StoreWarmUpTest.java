package dev.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.net.ready.CheckResult;
import dev.cairn.net.warmup.WarmUp;
import dev.cairn.rpc.testing.FakePd;
import dev.cairn.server.config.StoreServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// `WarmUpIT` covers API V2, security and PD.
@Tag("full")
final class StoreWarmUpTest {
  @ParameterizedTest
  @EnumSource(names = {"V1", "V1TTL"})
  void everyRequestSucceedsAndNoThreadOrFileRemains(RawFormat format, @TempDir Path directory)
      throws IOException {
    var env = SystemEnv.create();
    var warmUp = new WarmUp(env, Duration.ofMillis(1));
    var config =
        StoreServerConfig.DEFAULT
            .withAddresses(WarmUp.LISTEN, WarmUp.LISTEN)
            .withStorage(StoreServerConfig.DEFAULT.storage().withRawFormat(format))
            .withDataDir(directory);
    try (var pd = new FakePd();
        var store = StoreServer.start(env, config.withPdEndpoints(List.of(pd.address())), warmUp)) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(Thread.getAllStackTraces().keySet())
                  .noneMatch(thread -> thread.getName().startsWith("warm-up")));

      assertThat(warmUp.check().look()).isEqualTo(CheckResult.unless("", Map.of("rounds", 1)));
      assertThat(store.fatal()).isNotDone();
      assertThat(env.disk().list(directory)).noneMatch(name -> name.contains("warm-up"));
    }
  }
}

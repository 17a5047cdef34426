package dev.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.server.StoreServer;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReplicationSettingsTest {
  @TempDir Path directory;

  private LiveSettings open() {
    var config = StoreServerConfig.DEFAULT.withDataDir(directory);
    return LiveSettings.open(SystemEnv.create().disk(), config, StoreServer.plan(config));
  }

  @Test
  void bandwidthLimitsChangeLiveAndPerStore() {
    var settings = open();
    LongUnaryOperator limit = store -> settings.get().replication().bandwidthTo(store);
    assertThat(limit.applyAsLong(4)).isZero();
    assertThat(
            settings.change(
                Map.of(
                    "replication.max-bandwidth",
                    "8MiB",
                    "replication.max-bandwidth-by-store",
                    "4=1MiB,5=0")))
        .isEmpty();
    assertThat(LongStream.of(3, 4, 5).map(limit)).containsExactly(8L << 20, 1L << 20, 0L);
  }

  @ParameterizedTest
  @CsvSource({
    "replication.mode, semi-sync, --labels zone=NAME",
    "replication.max-bandwidth, 100, at least 64KiB",
    "replication.max-bandwidth-by-store, east=1MiB, store ids",
    "replication.max-bandwidth-by-store, 4=fast, fast",
    "replication.retry-interval, 1m, max-retry-interval",
    "replication.semi-sync-timeout, 0s, semi-sync-timeout",
    "disk.slow-threshold, 2s, greater than slow-threshold",
    "disk.hang-threshold, 200ms, between 1s",
    "disk.read-threads, 0, read-threads"
  })
  void invalidValuesAreRefusedWithTheCause(String key, String value, String cause) {
    var settings = open();
    assertThatThrownBy(() -> settings.change(Map.of(key, value))).hasMessageContaining(cause);
    assertThat(settings.changed()).isEmpty();
  }
}

package dev.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.rpc.channel.EventLoops;
import dev.cairn.rpc.channel.HostPort;
import dev.cairn.rpc.testing.FakePd;
import dev.cairn.server.config.StoreServerConfig;
import dev.cairn.server.memory.MemoryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads RocksDB's stall triggers from the file in which it records the options in effect.
@Tag("full")
final class StallTriggersTest {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);
  private static final long GIBIBYTE = 1L << 30;

  private final EventLoops eventLoops = EventLoops.open("test", 1);
  private final FakePd pd = new FakePd();
  private final Path root;

  StallTriggersTest(@TempDir Path root) throws IOException {
    this.root = root;
  }

  @AfterEach
  void close() {
    pd.close();
    eventLoops.close();
  }

  @Test
  void theTriggersStayAboveTheFlowControlLimits() throws IOException {
    try (var store = start("")) {
      assertTriggers(24, 36, 1280 * GIBIBYTE, 2048 * GIBIBYTE);
      store
          .settings()
          .change(
              Map.of(
                  "storage.flow-control.l0-files-threshold", "60",
                  "storage.flow-control.hard-pending-compaction-bytes-limit", "400GiB"));
      assertTriggers(64, 76, 500 * GIBIBYTE, 800 * GIBIBYTE);
    }
    try (var _ = start("")) {
      assertTriggers(64, 76, 500 * GIBIBYTE, 800 * GIBIBYTE);
    }
  }

  @Test
  void withoutFlowControlRocksDbKeepsItsOwnTriggers() throws IOException {
    try (var _ = start("storage.flow-control.enable = false")) {
      assertTriggers(20, 36, 64 * GIBIBYTE, 256 * GIBIBYTE);
    }
  }

  @Test
  void theBaseLevelIsAsLargeAsLevelZero() throws IOException {
    try (var _ = start("rocksdb.writecf.level0-file-num-compaction-trigger = 16")) {
      assertThat(option("max_bytes_for_level_base"))
          .containsExactlyInAnyOrder(256L << 20, 256L << 20, 256L << 20, 16 * (32L << 20));
    }
  }

  private StoreServer start(String toml) {
    var config =
        ConfigBinder.bind(StoreServerConfig.DEFAULT, ConfigSource.toml("store.toml", toml))
            .withAddresses(ANY_PORT, ANY_PORT)
            .withPdEndpoints(List.of(pd.address()))
            .withDataDir(root);
    var memory = new MemoryPlan(2 * GIBIBYTE, GIBIBYTE / 4, GIBIBYTE / 4, GIBIBYTE);
    return StoreServer.start(SystemEnv.create(), eventLoops, memory, config, null);
  }

  private void assertTriggers(
      long slowdownFiles, long stopFiles, long slowdownBytes, long stopBytes) throws IOException {
    assertThat(option("level0_slowdown_writes_trigger"))
        .hasSize(ColumnFamily.values().length)
        .containsOnly(slowdownFiles);
    assertThat(option("level0_stop_writes_trigger")).containsOnly(stopFiles);
    assertThat(option("soft_pending_compaction_bytes_limit")).containsOnly(slowdownBytes);
    assertThat(option("hard_pending_compaction_bytes_limit")).containsOnly(stopBytes);
  }

  /// The option's value in each column family.
  private List<Long> option(String name) throws IOException {
    try (var files = Files.list(root.resolve("db"))) {
      var newest =
          files
              .filter(file -> file.toString().matches(".*OPTIONS-\\d+"))
              .max(Comparator.naturalOrder())
              .orElseThrow();
      return Files.readAllLines(newest).stream()
          .map(String::strip)
          .filter(line -> line.startsWith(name + "="))
          .map(line -> Long.valueOf(line.substring(name.length() + 1)))
          .toList();
    }
  }
}

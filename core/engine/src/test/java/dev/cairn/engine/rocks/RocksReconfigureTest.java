package dev.cairn.engine.rocks;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.config.ConfigRecords;
import dev.cairn.engine.ColumnFamily;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksReconfigureTest {
  private static final long MIB = 1 << 20;
  private static final int VALUE_BYTES = 4_000;

  @TempDir Path directory;

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static void write(RocksEngine engine, ColumnFamily family, int pairs) {
    for (int i = 0; i < pairs; i++) {
      try (var batch = engine.batch()) {
        batch.put(family, key(i), new byte[VALUE_BYTES]);
        engine.write(batch);
      }
    }
  }

  private static void read(RocksEngine engine, int pairs) {
    for (int i = 0; i < pairs; i++) {
      assertThat(engine.get(DEFAULT, key(i))).hasSize(VALUE_BYTES);
    }
  }

  private static long statistic(RocksEngine engine, String name) {
    return engine.statistics().getOrDefault(name, -1L);
  }

  @Test
  void theBlockCacheShrinksAndGrows() {
    var large = new RocksOptions(false, 64 * MIB, 2 * MIB, 512, 2);
    try (var engine = RocksEngine.open(directory, large)) {
      write(engine, DEFAULT, 4_000);
      engine.flush();
      engine.reclaim();
      read(engine, 4_000);
      assertThat(statistic(engine, "block_cache_bytes")).isGreaterThan(12 * MIB);

      engine.reconfigure(ConfigRecords.copy(large, Map.of("blockCacheBytes", 4 * MIB)));
      read(engine, 4_000);
      assertThat(statistic(engine, "block_cache_capacity_bytes")).isEqualTo(4 * MIB);
      assertThat(statistic(engine, "block_cache_bytes")).isLessThan(8 * MIB);

      engine.reconfigure(large);
      read(engine, 4_000);
      assertThat(statistic(engine, "block_cache_capacity_bytes")).isEqualTo(64 * MIB);
      assertThat(statistic(engine, "block_cache_bytes")).isGreaterThan(12 * MIB);
    }
  }

  /// No single memtable fills, so only the limit of all of them can start the flush.
  @Test
  void aLowerMemtableLimitCausesAFlush() {
    var options = RocksOptions.withoutWal();
    try (var engine = RocksEngine.open(directory, options)) {
      engine.reconfigure(ConfigRecords.copy(options, Map.of("memtableBytes", 8 * MIB)));
      for (var family : ColumnFamily.values()) {
        write(engine, family, 600);
      }
      await().atMost(Duration.ofMinutes(1)).until(() -> statistic(engine, "sst_bytes") > 0);
    }
  }

  @Test
  void compactionSettingsReachRocksDb() throws IOException {
    var settings = ConfigRecords.with(RocksdbSettings.DEFAULT, "max-background-jobs=5");
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      engine.reconfigure(
          new RocksOptions(false, 64 * MIB, 16 * MIB, settings, StallTriggers.above(50, 0)));
    }
    try (var files = Files.list(directory)) {
      var newest =
          files
              .filter(file -> file.getFileName().toString().startsWith("OPTIONS-"))
              .max(Comparator.naturalOrder())
              .orElseThrow();
      assertThat(Files.readAllLines(newest))
          .map(String::strip)
          .contains(
              "max_background_jobs=5",
              "write_buffer_size=" + 8 * MIB,
              "arena_block_size=" + MIB,
              "level0_slowdown_writes_trigger=54");
    }
  }
}

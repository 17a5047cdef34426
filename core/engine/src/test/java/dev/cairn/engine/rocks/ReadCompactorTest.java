package dev.cairn.engine.rocks;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.bytes.KeyRange;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReadCompactorTest {
  private static final int KEYS = 20_000;

  private RocksEngine engine;
  private ReadCompactor compactor;

  /// Leaves two versions of each key, in level 0 and in the memtable.
  @BeforeEach
  void open(@TempDir Path directory) {
    engine = RocksEngine.open(directory, RocksOptions.withoutWal());
    compactor = new ReadCompactor(engine, DEFAULT);
    put(KEYS, 300);
    engine.flush();
    put(KEYS, 301);
    compactor.check();
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void scansWithoutWritesMergeTheMemtableAndLevelZero() {
    for (int i = 0; i < ReadCompactor.QUIET_CHECKS_MIN; i++) {
      assertThat(statistic("memtable_entries.default")).isEqualTo(KEYS);
      scanAndCheck();
    }
    assertThat(statistic("memtable_entries.default")).isZero();
    await().atMost(Duration.ofMinutes(1)).until(() -> statistic("level0_files.default") == 0);
    assertThat(engine.get(DEFAULT, key(7))).hasSize(301);

    compactor.check();
    put(10, 1);
    engine.flush();
    assertThat(statistic("pending_compaction_bytes")).isZero();
    assertThat(statistic("level0_files.default")).isOne();
  }

  @Test
  void scansBesideWritesCauseNoFlush() {
    for (int i = 0; i <= ReadCompactor.QUIET_CHECKS_MIN; i++) {
      put(1_000, 1);
      scanAndCheck();
    }
    assertThat(statistic("memtable_entries.default")).isGreaterThan(KEYS);
  }

  @Test
  void anIdleEngineIsLeftAlone() {
    for (int i = 0; i < 10 * ReadCompactor.QUIET_CHECKS_MIN; i++) {
      compactor.check();
    }
    assertThat(statistic("memtable_entries.default")).isEqualTo(KEYS);
  }

  private void scanAndCheck() {
    long steps = 0;
    while (steps < ReadCompactor.STEPS_MIN / ReadCompactor.QUIET_CHECKS_MIN) {
      try (var cursor = engine.cursor(DEFAULT, KeyRange.ALL)) {
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          steps++;
        }
      }
    }
    compactor.check();
  }

  private void put(int keys, int valueBytes) {
    try (var batch = engine.batch()) {
      for (int i = 0; i < keys; i++) {
        batch.put(DEFAULT, key(i), new byte[valueBytes]);
      }
      engine.write(batch);
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private long statistic(String name) {
    return Objects.requireNonNull(engine.statistics().get(name));
  }
}

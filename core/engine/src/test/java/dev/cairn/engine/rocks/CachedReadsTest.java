package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.CacheMissException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cached read must return the correct value or miss. Older RocksDB releases returned an empty
/// value for some misses.
final class CachedReadsTest {
  private static final int KEYS = 8_000;
  private static final ColumnFamily FAMILY = ColumnFamily.DEFAULT;

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static void put(Engine engine, int from, int to, int step, int valueBytes) {
    try (var batch = engine.batch()) {
      for (int i = from; i < to; i += step) {
        batch.put(FAMILY, key(i), new byte[valueBytes]);
      }
      engine.write(batch);
    }
  }

  @Test
  void memtableAndBlockCacheHitAndAColdFileMisses(@TempDir Path directory) {
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      put(engine, 0, 1, 1, 3);
      assertThat(engine.cached().get(FAMILY, key(0))).hasSize(3);
      engine.flush();
      assertThatThrownBy(() -> engine.cached().get(FAMILY, key(0)))
          .isInstanceOf(CacheMissException.class);
      assertThat(engine.get(FAMILY, key(0))).hasSize(3);
      assertThat(engine.cached().get(FAMILY, key(0))).hasSize(3);
      assertThat(engine.cached().get(FAMILY, key(1))).isNull();
    }
  }

  @Test
  void aHitReturnsTheExactValueOfItsColumnFamily(@TempDir Path directory) {
    var random = new SplittableRandom(1);
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      for (int length : new int[] {0, 1, 300, 1 << 20}) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        byte[] key = Arrays.copyOf(key(length), 4 + length % 1_000);
        try (var batch = engine.batch()) {
          batch.put(ColumnFamily.WRITE, key, value);
          engine.write(batch);
        }
        assertThat(engine.cached().get(ColumnFamily.WRITE, key)).isEqualTo(value);
        assertThat(engine.cached().get(ColumnFamily.LOCK, key)).isNull();
      }
    }
  }

  /// Uses more files than may be open, with old and new versions of a key in different files.
  @Test
  void aPartlyCachedEngineNeverSkipsOrOutdatesAPair(@TempDir Path directory) {
    try (var engine =
        RocksEngine.open(directory, new RocksOptions(false, 4 << 20, 1 << 20, 32, 2))) {
      for (int first = 0; first < KEYS; first += 100) {
        put(engine, first, first + 100, 1, 1_000);
        engine.flush();
      }
      put(engine, 0, KEYS, 3, 100);
      engine.flush();
      var random = new SplittableRandom(1);
      int hits = 0;
      for (int i = 0; i < 4_000; i++) {
        int number = random.nextInt(KEYS - 20);
        assertThat(engine.get(FAMILY, key(number + random.nextInt(20)))).isNotNull();
        hits += readsFromCache(engine, number, i % 2 == 0) ? 1 : 0;
      }
      assertThat(hits).isBetween(100, 3_900);
    }
  }

  private static boolean readsFromCache(Engine engine, int first, boolean byCursor) {
    try (var cursor = engine.cached().cursor(FAMILY, KeyRange.ALL)) {
      for (int i = first; i < first + 4; i++) {
        if (byCursor) {
          assertThat(i == first ? cursor.seek(key(i)) : cursor.next()).isTrue();
          assertThat(cursor.key()).isEqualTo(key(i));
        }
        assertThat(byCursor ? cursor.value() : engine.cached().get(FAMILY, key(i)))
            .hasSize(i % 3 == 0 ? 100 : 1_000);
      }
      return true;
    } catch (CacheMissException _) {
      return false;
    }
  }
}

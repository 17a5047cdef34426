package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.PairBuffer;
import dev.cairn.engine.ColumnFamily;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Pins the layout of the C API's iterator, by comparing what it reads with what was written.
final class NativeIteratorTest {
  @Test
  void batchesHoldExactlyThePairsOfTheRange(@TempDir Path directory) {
    var random = new Random(1);
    var expected = new TreeMap<Key, Key>();
    try (var engine = RocksEngine.open(directory.resolve("db"), RocksOptions.withoutWal())) {
      assertThat(NativeApi.IS_AVAILABLE).isEqualTo(!OS.WINDOWS.isCurrentOs());
      for (int i = 0; i < 1000; i++) {
        var key = Key.of("k" + random.nextInt(900));
        byte[] value = new byte[i % 100 == 1 ? 50_000 : i % 40];
        random.nextBytes(value);
        expected.put(key, Key.of(value));
        try (var batch = engine.batch()) {
          batch.put(ColumnFamily.WRITE, key.bytes(), value);
          engine.write(batch);
        }
        if (i == 500) {
          engine.flush();
        }
      }
      var range = new KeyRange(Key.of("k2"), Key.of("k8"));
      var found = new ArrayList<Map.Entry<Key, Key>>();
      var pairs = new PairBuffer();
      try (var cursor = engine.cursor(ColumnFamily.WRITE, range)) {
        for (boolean more = cursor.seekToFirst(); more; pairs.clear()) {
          more = cursor.readInto(pairs, 7, 1000) && cursor.next();
          assertThat(pairs.size()).isBetween(1, 7);
          assertThat(pairs.keyStart(pairs.size() - 1)).isLessThan(1000);
          for (int i = 0; i < pairs.size(); i++) {
            found.add(Map.entry(Key.of(pairs.copyKey(i)), Key.of(pairs.copyValue(i))));
          }
        }
      }
      assertThat(found)
          .containsExactlyElementsOf(expected.subMap(range.start(), range.end()).entrySet());
    }
  }
}

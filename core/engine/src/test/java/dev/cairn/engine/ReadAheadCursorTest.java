package dev.cairn.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReadAheadCursorTest {
  private static final int KEYS = 300;

  private final Random random = new Random(1);
  private Engine engine;

  @BeforeEach
  void fill(@TempDir Path directory) {
    engine = RocksEngine.open(directory.resolve("db"), RocksOptions.withoutWal());
    try (var batch = engine.batch()) {
      for (int i = 0; i < KEYS; i++) {
        byte[] value = new byte[i == KEYS / 2 ? 50_000 : i % 40];
        random.nextBytes(value);
        batch.put(ColumnFamily.WRITE, key(i), value);
      }
      engine.write(batch);
    }
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private static byte[] key(int number) {
    return Key.of("k%03d".formatted(number)).bytes();
  }

  @Test
  void anySequenceOfMovesGivesThePairsOfAPlainCursor() {
    for (int round = 0; round < 300; round++) {
      int start = random.nextInt(KEYS);
      var range = new KeyRange(Key.of(key(start)), Key.of(key(start + 1 + random.nextInt(KEYS))));
      try (var plain = engine.cursor(ColumnFamily.WRITE, range);
          var ahead = new ReadAheadCursor(engine.cursor(ColumnFamily.WRITE, range))) {
        Predicate<Cursor> move = Cursor::seekToFirst;
        for (int step = 0; step < 200; step++) {
          ahead.expect(random.nextInt(100));
          assertThat(move.test(ahead)).isEqualTo(move.test(plain)).isEqualTo(ahead.valid());
          if (plain.valid()) {
            assertThat(ahead.key()).isEqualTo(plain.key());
            assertThat(ahead.value()).isEqualTo(plain.value()).hasSize(ahead.valueLength());
          }
          move = plain.valid() ? randomMove() : Cursor::seekToFirst;
        }
      }
    }
  }

  private Predicate<Cursor> randomMove() {
    byte[] target = key(random.nextInt(KEYS));
    return switch (random.nextInt(200)) {
      case 0 -> Cursor::previous;
      case 1 -> Cursor::seekToLast;
      case 2 -> cursor -> cursor.seek(target);
      case 3 -> cursor -> cursor.seekForPrevious(target);
      default -> Cursor::next;
    };
  }

  @Test
  void itReadsNoFurtherThanExpected() {
    var below = engine.cursor(ColumnFamily.WRITE, KeyRange.ALL);
    try (var ahead = new ReadAheadCursor(below)) {
      ahead.expect(10);
      assertThat(ahead.seekToFirst()).isTrue();
      assertThat(ahead.key()).isEqualTo(key(0));
      assertThat(below.key()).isEqualTo(key(9));
    }
  }
}

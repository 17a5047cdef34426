package dev.cairn.multiraft.apply;

import static dev.cairn.engine.ColumnFamily.LOCK;
import static dev.cairn.engine.ColumnFamily.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.WriteBatch;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LockMergingBatchTest {
  private static final int KEYS = 6;
  private static final byte[] KEY = {1};

  private RocksEngine engine;
  private LockMergingBatch batch;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine = RocksEngine.open(directory, RocksOptions.withoutWal());
    batch = new LockMergingBatch(engine);
  }

  @AfterEach
  void close() {
    batch.close();
    engine.close();
  }

  @Test
  void aLockAndItsDeletionDoNotReachTheEngine() {
    batch.put(LOCK, KEY, new byte[100]);
    assertThat(batch.count()).isOne();
    assertThat(batch.sizeBytes()).isGreaterThan(100);
    batch.put(WRITE, KEY, KEY);
    batch.delete(LOCK, KEY);
    batch.write();

    assertThat(engine.statistics())
        .containsEntry("memtable_entries.lock", 0L)
        .containsEntry("memtable_entries.write", 1L);
    assertThat(batch.count()).isZero();
  }

  @Test
  void theDeletionStaysForAnOlderLockThatIsOnlyOnTheDisk() {
    batch.put(LOCK, KEY, new byte[1]);
    batch.write();
    engine.flush();
    batch.put(LOCK, KEY, new byte[2]);
    batch.delete(LOCK, KEY);
    batch.write();

    assertThat(engine.get(LOCK, KEY)).isNull();
  }

  @Test
  void randomChangesHaveTheResultOfAPlainBatch() {
    var random = new Random(1);
    try (Engine model = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL)) {
      for (int round = 0; round < 2_000; round++) {
        try (var plain = model.batch()) {
          for (int i = random.nextInt(12); i > 0; i--) {
            List.of(batch, plain).forEach(randomChange(random));
          }
          model.write(plain);
        }
        batch.write();
        for (byte key = 0; key < KEYS; key++) {
          for (var family : List.of(LOCK, WRITE)) {
            assertThat(engine.get(family, new byte[] {key}))
                .isEqualTo(model.get(family, new byte[] {key}));
          }
        }
      }
    }
  }

  private static Consumer<WriteBatch> randomChange(Random random) {
    ColumnFamily family = random.nextInt(4) == 0 ? WRITE : LOCK;
    byte[] key = {(byte) random.nextInt(KEYS)};
    byte[] value = {(byte) random.nextInt()};
    var range = new KeyRange(Key.of(key), Key.of(new byte[] {(byte) (key[0] + 2)}));
    return switch (random.nextInt(10)) {
      case 0 -> target -> target.deleteRange(family, range);
      case 1, 2, 3, 4 -> target -> target.delete(family, key);
      default -> target -> target.put(family, key, value);
    };
  }
}

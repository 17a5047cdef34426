package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;

final class CompactionTriggersTest {
  private static final int KEYS = 100_000;

  @AutoClose private RocksEngine engine;

  @BeforeEach
  void writeOneFile(@TempDir Path directory) throws RocksDBException {
    engine = RocksEngine.open(directory, RocksOptions.withoutWal());
    engine
        .db()
        .setOptions(
            family(), MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build());
    try (var batch = engine.batch()) {
      IntStream.range(0, KEYS).forEach(i -> batch.put(ColumnFamily.WRITE, key(i), new byte[1]));
      batch.put(ColumnFamily.RAFT, key(0), new byte[1]);
      engine.write(batch);
    }
    engine.flush();
  }

  @Test
  void releasingASnapshotRewritesNoNewFile() throws RocksDBException {
    engine.snapshot().close();
    assertThat(isCompactionDue()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1000, false", "1, true"})
  void onlyManyDeletedWriteRecordsCauseACompaction(int step, boolean expected)
      throws RocksDBException {
    assertThat(
            engine.compaction(ColumnFamily.WRITE, KeyRange.ALL, Compaction.Options.DEFAULT).run())
        .isTrue();
    try (var batch = engine.batch()) {
      IntStream.range(0, KEYS / step).forEach(i -> batch.delete(ColumnFamily.WRITE, key(i * step)));
      engine.write(batch);
    }
    engine.flush();
    assertThat(isCompactionDue()).isEqualTo(expected);
  }

  private boolean isCompactionDue() throws RocksDBException {
    return engine.db().getLongProperty(family(), "rocksdb.compaction-pending") == 1;
  }

  private ColumnFamilyHandle family() {
    return engine.handle(ColumnFamily.WRITE);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(12)
        .putInt(number)
        .putLong(new SplittableRandom(number).nextLong())
        .array();
  }
}

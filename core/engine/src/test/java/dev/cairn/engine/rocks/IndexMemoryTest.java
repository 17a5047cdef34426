package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IndexMemoryTest {
  @Test
  void aReadLoadsOnlyASmallPartOfAFilesIndexAndFilter(@TempDir Path directory) {
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal());
        var batch = engine.batch()) {
      IntStream.range(0, 200_000).forEach(i -> batch.put(ColumnFamily.WRITE, key(i), new byte[1]));
      engine.write(batch);
      assertThat(
              engine.compaction(ColumnFamily.WRITE, KeyRange.ALL, Compaction.Options.DEFAULT).run())
          .isTrue();
    }
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      long before = engine.basicStatistics().get("block_cache_bytes");
      assertThat(engine.get(ColumnFamily.WRITE, key(77))).isNotNull();
      assertThat(engine.basicStatistics().get("block_cache_bytes") - before).isLessThan(32 << 10);
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}

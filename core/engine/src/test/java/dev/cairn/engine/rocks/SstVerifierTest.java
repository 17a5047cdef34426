package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.error.CorruptionException;
import dev.cairn.engine.ColumnFamily;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

final class SstVerifierTest {
  @Test
  void damageIsFoundInEveryPartitionOfTheFilter(@TempDir Path directory)
      throws IOException, RocksDBException {
    var file = directory.resolve("pairs.sst");
    try (var engine = RocksEngine.open(directory.resolve("db"), RocksOptions.withoutWal())) {
      try (var writer = engine.sstWriter(file)) {
        for (int i = 0; i < 10_000; i++) {
          writer.put(ByteBuffer.allocate(Integer.BYTES).putInt(i).array(), new byte[1]);
        }
        writer.finish();
      }
      assertThat(SstVerifier.findCorruption(RocksFiles.PLAINTEXT, file)).isNull();
      byte[] intact = Files.readAllBytes(file);

      for (int fromEnd = 100; fromEnd < 16_000; fromEnd += 500) {
        byte[] damaged = intact.clone();
        damaged[damaged.length - fromEnd] ^= 1;
        Files.write(file, damaged);

        assertThat(SstVerifier.findCorruption(RocksFiles.PLAINTEXT, file))
            .as("%d bytes from the end", fromEnd)
            .isNotNull();
        assertThatThrownBy(() -> engine.ingest(ColumnFamily.WRITE, List.of(file)))
            .isInstanceOf(CorruptionException.class);
      }
    }
  }
}

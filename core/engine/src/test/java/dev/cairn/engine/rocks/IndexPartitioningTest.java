package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IndexPartitioningTest {
  @Test
  void onlyAnEngineThatIsMuchLargerThanItsCacheNeedsPartitions(@TempDir Path directory)
      throws IOException {
    var disk = SystemEnv.create().disk();
    var options = RocksOptions.withoutWal();
    assertThat(IndexPartitioning.isNeeded(disk, directory.resolve("new"), options)).isFalse();

    long fileBytes = options.settings().defaultcf().targetFileSizeBase().bytes();
    for (long bytes = fileBytes; bytes <= 4 * options.blockCacheBytes(); bytes += fileBytes) {
      Files.createFile(directory.resolve(bytes + ".sst"));
    }
    Files.createFile(directory.resolve("1.blob"));
    assertThat(IndexPartitioning.isNeeded(disk, directory, options)).isFalse();

    Files.createFile(directory.resolve("2.sst"));
    assertThat(IndexPartitioning.isNeeded(disk, directory, options)).isTrue();
  }
}

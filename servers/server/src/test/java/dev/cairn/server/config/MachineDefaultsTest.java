package dev.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.rocks.Compression;
import dev.cairn.server.memory.MemoryPlan;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MachineDefaultsTest {
  private static final long MANY_DESCRIPTORS = 1 << 20;

  /// Divides the limit as the launcher does.
  private static MemoryPlan plan(long limitMib) {
    long heap = Math.min(limitMib * 3 / 8, 8192) << 20;
    long direct = Math.min(limitMib / 8, 2048) << 20;
    return MemoryPlan.of(ByteSize.ofMib(limitMib), new SystemMemory(1L << 40, heap, direct));
  }

  private static StoreServerConfig config(int cores, long limitMib, long descriptors) {
    return new MachineDefaults(cores, (limitMib << 20) * 4 / 3, plan(limitMib), descriptors)
        .applyTo(StoreServerConfig.DEFAULT);
  }

  @ParameterizedTest
  @CsvSource({"2, 600", "2, 1024"})
  void aSmallMachineKeepsTheSmallDefaults(int cores, long limitMib) {
    assertThat(config(cores, limitMib, 1024)).isEqualTo(StoreServerConfig.DEFAULT);
  }

  @ParameterizedTest
  @CsvSource({"1, 5, 1", "2, 5, 2", "2, 8, 1", "3, 24, 1", "4, 24, 2", "16, 64, 8"})
  void aStoreWithoutTwoCoresOfItsOwnHasOneEventLoop(int cores, long machineGib, int loops) {
    var defaults = new MachineDefaults(cores, machineGib << 30, plan(4096), MANY_DESCRIPTORS);
    assertThat(defaults.applyTo(StoreServerConfig.DEFAULT).server().grpcConcurrency())
        .isEqualTo(loops);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          8   | 16384  | [4, 2, 2, 4, 4, 2]     | 256
          32  | 65536  | [16, 4, 8, 16, 12, 4]  | 1024
          256 | 262144 | [16, 4, 8, 16, 12, 4]  | 1024
          4   | 16384  | [2, 1, 1, 2, 2, 1]     | 256
          2   | 262144 | [2, 1, 1, 2, 2, 1]     | 1024
          2   | 2048   | [2, 1, 1, 2, 2, 1]     | 160
          64  | 2048   | [4, 2, 2, 4, 4, 2]     | 160
          64  | 600    | [2, 1, 1, 2, 2, 1]     | 64
          """)
  void threadsGrowWithCoresAndMemtablesWithMemory(
      int cores, long limitMib, String threads, long memtableMib) {
    var config = config(cores, limitMib, MANY_DESCRIPTORS);
    assertThat(
            List.of(
                config.server().grpcConcurrency(),
                config.raftstore().storePoolSize(),
                config.raftstore().applyPoolSize(),
                config.readpool().maxThreadCount(),
                config.rocksdb().maxBackgroundJobs(),
                config.rocksdb().maxSubCompactions()))
        .hasToString(threads);
    assertThat(config.rocksdb().writeBufferLimit()).isEqualTo(ByteSize.ofMib(memtableMib));
  }

  @ParameterizedTest
  @CsvSource({
    "65536, 256, 128",
    "65536, 20000, 10000",
    "65536, 9223372036854775807, 40960",
    "2048, 1048576, 6400"
  })
  void openFilesFitTheDescriptorsAndTheMemory(long limitMib, long descriptors, int files) {
    assertThat(config(8, limitMib, descriptors).rocksdb().maxOpenFiles()).isEqualTo(files);
  }

  @Test
  void everyMachineGetsAValidConfigurationWhoseMemtablesFitTheCache() {
    for (int cores = 1; cores <= 256; cores *= 4) {
      for (long limitMib = 600; limitMib < 1 << 20; limitMib *= 2) {
        var config = config(cores, limitMib, MANY_DESCRIPTORS);
        CrossSectionChecks.check(config, plan(limitMib));
        var engine = EngineConfigs.engine(config, plan(limitMib));
        assertThat(2 * engine.memtableBytes()).isLessThanOrEqualTo(plan(limitMib).blockCache());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"32, 8192, 32,", "4, 65536, 64,", "32, 65536, 64, ZSTD"})
  void aLargeStoreGetsLargerFilesAndStrongerCompression(
      int cores, long limitMib, long fileMib, Compression bottommost) {
    var engine = EngineConfigs.engine(config(cores, limitMib, MANY_DESCRIPTORS), plan(limitMib));
    var write = engine.settings().of(ColumnFamily.WRITE);
    assertThat(write.targetFileSizeBase().bytes()).isEqualTo(fileMib << 20);
    assertThat(write.bottommost()).isEqualTo(bottommost);
  }
}

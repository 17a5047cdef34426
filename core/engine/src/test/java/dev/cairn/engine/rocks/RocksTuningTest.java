package dev.cairn.engine.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.config.ConfigRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RocksTuningTest {
  /// RocksDB writes the options in effect to a file in its directory.
  @Test
  void onlyTheTunedFamilyChanges(@TempDir Path directory) throws IOException {
    var family =
        new FamilySettings(
            List.of("snappy"),
            "zstd",
            14,
            ByteSize.ofMib(3),
            ByteSize.ofMib(5),
            ByteSize.ofMib(7),
            2);
    var settings =
        ConfigRecords.copy(
            RocksdbSettings.DEFAULT,
            Map.of(
                "maxSubCompactions",
                3,
                "rateBytesPerSec",
                ByteSize.ofMib(10),
                "maxOpenFiles",
                -1,
                "writecf",
                family));
    RocksEngine.open(
            directory, new RocksOptions(false, 16 << 20, 8 << 20, settings, StallTriggers.DEFAULT))
        .close();
    String options;
    try (var files = Files.list(directory)) {
      options =
          Files.readString(
              files
                  .filter(file -> file.toString().contains("OPTIONS-"))
                  .max(Comparator.naturalOrder())
                  .orElseThrow());
    }
    assertThat(options).contains("max_subcompactions=3", "max_open_files=-1");
    assertThat(section(options, "write"))
        .contains(
            "compression_per_level=kSnappyCompression",
            "bottommost_compression=kZSTD",
            "bloomfilter:14",
            "write_buffer_size=" + (3 << 20),
            "target_file_size_base=" + (5 << 20),
            "max_bytes_for_level_base=" + (7 << 20),
            "level0_file_num_compaction_trigger=2");
    assertThat(section(options, "lock"))
        .contains(
            "kNoCompression:kNoCompression:kLZ4Compression",
            "bloomfilter:10",
            "write_buffer_size=" + (4 << 20),
            "level0_file_num_compaction_trigger=4");
  }

  private static String section(String options, String family) {
    int start = options.indexOf("[CFOptions \"" + family);
    return options.substring(start, options.indexOf("[CFOptions", start + 1));
  }
}

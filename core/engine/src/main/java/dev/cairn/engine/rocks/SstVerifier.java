package dev.cairn.engine.rocks;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/// Checks all block checksums of an SST file.
final class SstVerifier {
  private SstVerifier() {}

  /// Options with which opening a file checks the partitions of its filter. RocksDB's verification
  /// skips them, but a reader that has a filter policy loads them. The caller closes the result.
  static Options newOptions(RocksFiles files) {
    try (var bloom = new BloomFilter(NativeOptions.BLOOM_BITS_PER_KEY, false)) {
      return files
          .newOptions()
          .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(bloom));
    }
  }

  /// Returns what is wrong with the file's content, or null if it is intact. Throws if the disk
  /// fails.
  static @Nullable String findCorruption(RocksFiles files, Path file) throws RocksDBException {
    try {
      // Bypasses the page cache, which could hide the damage and would lose useful pages.
      return findCorruption(files, file, true);
    } catch (RocksDBException _) {
      // Some file systems have no direct I/O.
      return findCorruption(files, file, false);
    }
  }

  private static @Nullable String findCorruption(RocksFiles files, Path file, boolean direct)
      throws RocksDBException {
    try (var options = newOptions(files).setUseDirectReads(direct);
        var reader = new SstFileReader(options)) {
      reader.open(file.toString());
      reader.verifyChecksum();
      return null;
    } catch (RocksDBException e) {
      if (RocksErrorMapper.isCorruptOrMissing(e)) {
        return String.valueOf(e.getMessage());
      }
      throw e;
    }
  }
}

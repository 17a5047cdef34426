package dev.cairn.engine.rocks;

import dev.cairn.base.env.Disk;
import java.io.IOException;
import java.nio.file.Path;

/// Decides whether a store's new files of `default` get a partitioned index and filter. Partitions
/// make a cached raw get slower, and help only if the indexes would take much of the cache.
///
/// RocksJava cannot change this option of an open database, so the size at its start decides.
final class IndexPartitioning {
  /// Indexes and filters take about 1% of the data, which at this size is 4% of the cache.
  private static final int CACHES_OF_DATA_MAX = 4;

  private IndexPartitioning() {}

  static boolean isNeeded(Disk disk, Path directory, RocksOptions options) {
    long fileBytes = options.settings().defaultcf().targetFileSizeBase().bytes();
    try {
      long files = disk.list(directory).stream().filter(name -> name.endsWith(".sst")).count();
      return files > CACHES_OF_DATA_MAX * options.blockCacheBytes() / fileBytes;
    } catch (IOException _) {
      // The engine is new, or opening it will report the cause.
      return false;
    }
  }
}

package dev.cairn.server.config;

import dev.cairn.base.config.ConfigBinder;
import dev.cairn.base.config.ConfigSource;
import dev.cairn.engine.rocks.RocksdbSettings;
import dev.cairn.server.memory.MemoryPlan;
import java.util.List;
import java.util.TreeMap;

/// The defaults that grow with the machine, for a store that has its process to itself.
///
/// They lie between [StoreServerConfig#DEFAULT] and the user's settings. Stores that share a
/// process do not use them, and so stay small on any machine.
///
/// @param cores the processors that the JVM may use
/// @param machineBytes the memory of the machine or container
/// @param descriptorsMax the process's limit on open files and sockets
public record MachineDefaults(
    int cores, long machineBytes, MemoryPlan memory, long descriptorsMax) {
  /// Every thread has a stack and buffers, so a core counts only with this much of the limit.
  private static final long BYTES_PER_CORE = 256L << 20;

  /// An open SST file takes a few KiB outside the block cache.
  private static final long DATA_BYTES_PER_FILE = 128L << 10;

  private static final int OPEN_FILES_MIN = 32;
  private static final int OPEN_FILES_MAX = 40_960;

  private static final long MEMTABLES_MIB_MIN = 64;
  private static final long MEMTABLES_MIB_MAX = 256;
  private static final int MEMTABLES_CACHE_DIVISOR = 4;
  private static final long LARGE_MEMTABLES_MIB_MAX = 1024;
  private static final int LARGE_MEMTABLES_CACHE_DIVISOR = 32;

  /// A store with this much memory is expected to hold terabytes.
  private static final long LARGE_STORE_BYTES = 16L << 30;

  /// With fewer, zstd's compactions would take the CPU from requests.
  private static final int ZSTD_CORES_MIN = 8;

  /// Returns `base` with these defaults.
  public StoreServerConfig applyTo(StoreServerConfig base) {
    var values = new TreeMap<String, String>();
    values.put("server.grpc-concurrency", threads(2, hasTwoOwnCores() ? 2 : 1, 16));
    values.put("raftstore.store-pool-size", threads(4, 1, 4));
    values.put("raftstore.apply-pool-size", threads(4, 1, 8));
    values.put("readpool.max-thread-count", threads(2, 2, 16));
    values.put("rocksdb.max-background-jobs", threads(2, 2, 12));
    values.put("rocksdb.max-sub-compactions", threads(4, 1, 4));
    values.put("rocksdb.max-open-files", Integer.toString(openFiles()));
    long memtables = memtableMib();
    values.put("rocksdb.write-buffer-limit", memtables + "MiB");
    if (memtables > MEMTABLES_MIB_MIN) {
      // Scans step over every deleted lock in this memtable, so it does not grow.
      values.put("rocksdb.lockcf.write-buffer-size", MEMTABLES_MIB_MIN / 2 + "MiB");
    }
    if (memory.limit() >= LARGE_STORE_BYTES) {
      for (var family : List.of("rocksdb.defaultcf.", "rocksdb.writecf.")) {
        values.put(family + "target-file-size-base", "64MiB");
        if (cores >= ZSTD_CORES_MIN) {
          values.put(family + "bottommost-level-compression", "zstd");
        }
      }
    }
    var flags =
        values.entrySet().stream()
            .map(each -> new ConfigSource.Flag("default", each.getKey(), each.getValue()))
            .toList();
    return ConfigBinder.bind(base, ConfigSource.flags(flags));
  }

  /// With fewer, a second event loop adds no capacity, and both get smaller batches. A store that
  /// leaves most of the memory to other programs is taken to share the cores with them too.
  private boolean hasTwoOwnCores() {
    return cores > 1 && memory.limit() > machineBytes / 2;
  }

  private String threads(int coresPerThread, int min, int max) {
    long usable = Math.min(cores, memory.limit() / BYTES_PER_CORE);
    return Integer.toString(Math.clamp(usable / coresPerThread, min, max));
  }

  /// Larger memtables reduce write amplification. But snapshots and some splits wait until they are
  /// flushed, which limits their size.
  private long memtableMib() {
    long cacheMib = memory.blockCache() >> 20;
    long limit =
        Math.clamp(
            cacheMib / LARGE_MEMTABLES_CACHE_DIVISOR, MEMTABLES_MIB_MAX, LARGE_MEMTABLES_MIB_MAX);
    return Math.clamp(cacheMib / MEMTABLES_CACHE_DIVISOR, MEMTABLES_MIB_MIN, limit);
  }

  /// Half of the descriptors remain for connections, the Raft log and snapshots.
  private int openFiles() {
    long affordable =
        Math.max(RocksdbSettings.DEFAULT.maxOpenFiles(), memory.data() / DATA_BYTES_PER_FILE);
    return Math.clamp(Math.min(descriptorsMax / 2, affordable), OPEN_FILES_MIN, OPEN_FILES_MAX);
  }
}

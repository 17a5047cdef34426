package dev.cairn.engine.rocks;

import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;

/// The block cache of one engine. Close it after the database. Thread-safe.
public final class BlockCache implements AutoCloseable {
  static {
    RocksDB.loadLibrary();
  }

  /// Each shard has its own lock, and must be large enough for many index and filter blocks.
  private static final long SHARD_BYTES_MIN = 64L << 20;

  private static final int SHARDS_MIN = 8;
  private static final int SHARDS_MAX = 64;

  /// The share for index and filter blocks and for blocks that were read again. Without it, reads
  /// of more data than fits evict the blocks that every read needs.
  private static final double HIGH_PRIORITY_RATIO = 0.5;

  private final LRUCache cache;

  /// Creates a cache with a capacity of `bytes`, not allocated in advance.
  public BlockCache(long bytes) {
    int shards = Integer.highestOneBit(Math.clamp(bytes / SHARD_BYTES_MIN, SHARDS_MIN, SHARDS_MAX));
    cache =
        new LRUCache(
            bytes,
            Integer.numberOfTrailingZeros(shards),
            /* strictCapacityLimit= */ false,
            HIGH_PRIORITY_RATIO);
  }

  LRUCache cache() {
    return cache;
  }

  /// Bytes in use now.
  public long usedBytes() {
    return cache.getUsage();
  }

  @Override
  public void close() {
    cache.close();
  }
}

package dev.cairn.engine.rocks;

import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;

/// A RocksDB block cache, which several engines may share. Close it after them. Thread-safe.
public final class BlockCache implements AutoCloseable {
  static {
    RocksDB.loadLibrary();
  }

  /// Each shard has its own lock. Two cores need few shards, and each must fit whole blocks.
  private static final int SHARD_BITS = 3;

  private final LRUCache cache;

  /// Creates a cache with a capacity of `bytes`, not allocated in advance.
  public BlockCache(long bytes) {
    cache = new LRUCache(bytes, SHARD_BITS);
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

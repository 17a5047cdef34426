package dev.cairn.server.config;

import dev.cairn.base.config.ByteSize;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.raftlog.segment.SegmentRaftLogConfig;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.engine.rocks.StallTriggers;
import dev.cairn.server.memory.MemoryPlan;
import dev.cairn.store.config.StorageSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Fits the settings of RocksDB and of the Raft log into a store's memory plan.
public final class EngineConfigs {
  /// Memtables are charged to the block cache and may use at most its size divided by this.
  private static final int MEMTABLES_DIVISOR = 2;

  private EngineConfigs() {}

  public static SegmentRaftLogConfig raftLog(StoreServerConfig config, MemoryPlan memory) {
    return SegmentRaftLogConfig.defaults()
        .withSegmentBytes(config.raftEngine().targetFileSize().bytes())
        .withCacheBytes(Math.min(config.raftEngine().memoryLimit().bytes(), memory.raftEntries()));
  }

  public static RocksOptions engine(StoreServerConfig config, MemoryPlan memory) {
    long configured = config.storage().blockCache().capacity().bytes();
    long cache = configured == 0 ? memory.blockCache() : Math.min(configured, memory.blockCache());
    return new RocksOptions(
        false,
        cache,
        Math.min(config.rocksdb().writeBufferLimit().bytes(), cache / MEMTABLES_DIVISOR),
        config.rocksdb(),
        stallTriggers(config.storage().flowControl()));
  }

  /// The sizes that RocksDB uses, by key. They differ from the configured ones where those are 0 or
  /// exceed their share of the memory.
  static Map<String, ByteSize> engineSizes(StoreServerConfig config, MemoryPlan memory) {
    var engine = engine(config, memory);
    var sizes = new TreeMap<String, ByteSize>();
    sizes.put("storage.block-cache.capacity", ByteSize.ofBytes(engine.blockCacheBytes()));
    sizes.put("rocksdb.write-buffer-limit", ByteSize.ofBytes(engine.memtableBytes()));
    for (var family : List.of(ColumnFamily.DEFAULT, ColumnFamily.WRITE, ColumnFamily.LOCK)) {
      sizes.put(
          "rocksdb." + family.familyName() + "cf.write-buffer-size",
          ByteSize.ofBytes(engine.memtableBytesOf(family)));
    }
    return sizes;
  }

  /// RocksDB's write stalls are the last resort: for a follower that its quorum does not need, and
  /// while flow control is off.
  private static StallTriggers stallTriggers(StorageSettings.FlowControl flow) {
    return flow.enable()
        ? StallTriggers.above(
            flow.l0FilesThreshold(), flow.hardPendingCompactionBytesLimit().bytes())
        : StallTriggers.DEFAULT;
  }
}

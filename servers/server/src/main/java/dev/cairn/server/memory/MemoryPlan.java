package dev.cairn.server.memory;

import dev.cairn.base.config.ByteSize;
import dev.cairn.base.env.SystemMemory;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;

/// Divides a store's memory limit among its users. All values are in bytes.
///
/// ```
/// limit = heap + direct + overhead + data
/// heap  : requests and responses | Raft entry cache | entry backlog | in-memory locks
///         | latest-write cache | locked-key filter | keys for GC | everything else
/// direct: Netty buffers, including responses that clients have not read yet
/// data  : RocksDB block cache, with memtables charged to it | other RocksDB memory
/// ```
///
/// Heap and direct memory are hard JVM limits, which [JvmMemory] derives from the same limit. The
/// plan takes them as given and leaves the rest to RocksDB. Requests are rejected before they
/// exceed their share of the heap.
///
/// @param limit the total
/// @param heap the Java heap
/// @param direct Netty's buffers
/// @param data RocksDB
public record MemoryPlan(long limit, long heap, long direct, long data) {
  private static final long MEBIBYTE = 1 << 20;

  /// Code, classes, stacks, the JVM collector's tables and malloc overhead.
  private static final long OVERHEAD = 224 * MEBIBYTE;

  private static final long DATA_MIN = 48 * MEBIBYTE;

  /// The default limit, as a share of the machine's memory.
  static final int LIMIT_PERCENT = 75;

  private static final int CACHE_PERCENT_OF_LIMIT = 60;
  private static final int CACHE_PERCENT_OF_DATA = 80;
  private static final int REQUESTS_PERCENT_OF_HEAP = 40;
  private static final int HEAP_SHARES = 8;
  private static final int LOCKS_HEAP_SHARES = 16;
  private static final int DIRECT_SHARES = 4;

  /// A heap of this size has nothing to spare for caches.
  private static final long HEAP_MIN = JvmMemory.HEAP_MIB_MIN * MEBIBYTE;

  private static final int RECORDS_SHARES = 4;
  private static final int LOCKED_SHARES = 8;
  private static final long RECORDS_MIN = MEBIBYTE / 2;
  private static final long RECORDS_MAX = 64 * MEBIBYTE;
  private static final long MESSAGE_MAX = 256 * MEBIBYTE;
  private static final long MESSAGE_MIN = 24 * MEBIBYTE;

  /// Returns the plan for one process. A `limit` of 0 means 75% of the machine's memory.
  ///
  /// @throws CairnException with CONFIG_INVALID if the JVM's limits leave too little for RocksDB
  public static MemoryPlan of(ByteSize limit, SystemMemory memory) {
    long bytes = limit.bytes() == 0 ? memory.totalBytes() / 100 * LIMIT_PERCENT : limit.bytes();
    long heap = memory.heapBytesMax();
    long direct = memory.directBytesMax();
    long data = bytes - heap - direct - OVERHEAD;
    if (data < DATA_MIN) {
      throw new CairnException(
          ErrorCode.CONFIG_INVALID,
          "memory-usage-limit is %d MiB, but this JVM may use %d MiB of heap and %d MiB of direct memory, and another %d MiB are needed; raise the limit, or lower -Xmx and -XX:MaxDirectMemorySize (CAIRN_JAVA_OPTS)"
              .formatted(
                  bytes / MEBIBYTE,
                  heap / MEBIBYTE,
                  direct / MEBIBYTE,
                  (OVERHEAD + DATA_MIN) / MEBIBYTE));
    }
    return new MemoryPlan(bytes, heap, direct, data);
  }

  /// The plan of one of `stores` stores that share a process.
  public MemoryPlan share(int stores) {
    return new MemoryPlan(limit / stores, heap / stores, direct / stores, data / stores);
  }

  /// For the block cache, including the memtables charged to it.
  public long blockCache() {
    return Math.min(limit / 100 * CACHE_PERCENT_OF_LIMIT, data / 100 * CACHE_PERCENT_OF_DATA);
  }

  /// For requests in flight and scan results.
  public long requests() {
    return heap / 100 * REQUESTS_PERCENT_OF_HEAP;
  }

  /// The most that one coprocessor request may hold, out of [#requests].
  public long coprocessorRequest() {
    return Math.min(requests() / 2, answers());
  }

  /// For the cache of Raft entries to send and apply.
  public long raftEntries() {
    return heap / HEAP_SHARES;
  }

  /// For entries that wait to be written or applied.
  public long backlog() {
    return heap / HEAP_SHARES;
  }

  /// For in-memory pessimistic locks.
  public long locks() {
    return heap / LOCKS_HEAP_SHARES;
  }

  /// For the cache of each key's latest write timestamp.
  public long newestRecords() {
    return Math.clamp((heap - HEAP_MIN) / RECORDS_SHARES, RECORDS_MIN, RECORDS_MAX);
  }

  /// For the keys that GC visits one by one.
  public long changedKeys() {
    return newestRecords() / 2;
  }

  /// For the filter of recently locked keys.
  public long lockedKeys() {
    return newestRecords() / LOCKED_SHARES;
  }

  /// For partly received requests.
  public long arriving() {
    return direct / DIRECT_SHARES;
  }

  /// For responses that clients have not read yet.
  public long answers() {
    return direct / 2;
  }

  /// The maximum size of a request or response.
  public long messageMax() {
    return Math.clamp(direct / DIRECT_SHARES, MESSAGE_MIN, MESSAGE_MAX);
  }
}

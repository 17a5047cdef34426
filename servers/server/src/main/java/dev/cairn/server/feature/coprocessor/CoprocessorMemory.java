package dev.cairn.server.feature.coprocessor;

import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.engine.replicated.RequestMemory;

/// The memory of one Coprocessor request, taken from the store's quota for requests. The request
/// keeps its peak until it ends. Not thread-safe.
final class CoprocessorMemory implements MemoryBudget {
  private final RequestMemory memory;
  private final long bytesMax;
  private long used;
  private long peak;

  /// The executors report what they keep of the rows that they read.
  CoprocessorMemory(RequestMemory memory, long bytesMax) {
    this.memory = memory;
    this.bytesMax = bytesMax;
    memory.stream();
  }

  @Override
  public void reserve(long bytes) {
    if (bytes > bytesMax - used) {
      throw RequestException.limitExceeded(
          ("the query needs more than %d bytes of memory for one Region; keep tidb_enable_paging"
                  + " on, or raise the store's memory-usage-limit")
              .formatted(bytesMax));
    }
    long needed = used + bytes;
    if (needed > peak) {
      memory.addWorking(needed - peak);
      peak = needed;
    }
    used = needed;
  }

  @Override
  public void release(long bytes) {
    used -= bytes;
  }

  @Override
  public long limit() {
    return bytesMax;
  }
}

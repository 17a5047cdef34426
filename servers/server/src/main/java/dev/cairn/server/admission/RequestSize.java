package dev.cairn.server.admission;

import dev.cairn.engine.replicated.RequestMemory;

/// What a request costs in memory before it has read anything.
///
/// @param messageBytes its encoded size
/// @param items the number of its keys, pairs, ranges and other repeated elements
public record RequestSize(long messageBytes, long items, boolean isWrite) {
  /// For a request whose size does not matter.
  public static final RequestSize SMALL = new RequestSize(0, 0, false);

  /// The objects of a decoded item.
  private static final long DECODED_ITEM_BYTES = 64;

  /// Also its stored key, its latch and its places in sets and lists.
  private static final long RUNNING_ITEM_BYTES = 256;

  /// The queues that such reads can wait in have a limited length.
  private static final long FREE_READ_BYTES_MAX = 2 << 10;

  long itemBytes() {
    return items * RUNNING_ITEM_BYTES;
  }

  /// Its memory while a handler works on it.
  long runningBytes() {
    long bytes = messageBytes * (isWrite ? RequestMemory.WRITE_COPIES : 1) + itemBytes();
    return isWrite || bytes > FREE_READ_BYTES_MAX ? bytes + MemoryQuota.OVERHEAD_BYTES : 0;
  }

  /// Its memory while it waits for its turn.
  long waitingBytes() {
    return messageBytes + items * DECODED_ITEM_BYTES + MemoryQuota.OVERHEAD_BYTES;
  }
}

package dev.cairn.cdc;

import dev.cairn.store.flow.BufferQuota;
import java.util.ArrayList;
import java.util.List;

/// The raw writes that wait for a subscription's image. Thread: the worker's loop.
final class HeldWrites {
  /// They are all sent at once, so they must stay far below the quota of queued messages.
  private static final int OWN_SHARES = 32;

  /// Beyond this share in use, holding more could overflow the queues of applied writes.
  private static final int TOTAL_SHARES = 4;

  private final BufferQuota quota;
  private final FeedLimits limits;
  private List<RawWrite> writes = new ArrayList<>();
  private long bytes;

  HeldWrites(BufferQuota quota, FeedLimits limits) {
    this.quota = quota;
    this.limits = limits;
  }

  /// Returns false if the quota is used up.
  boolean tryAdd(RawWrite write) {
    if (!quota.tryAcquire(write.bytes())) {
      return false;
    }
    writes.add(write);
    bytes += write.bytes();
    return true;
  }

  /// Whether they should be taken soon.
  boolean isTooLarge() {
    return bytes > limits.memoryBytes() / OWN_SHARES
        || (bytes > 0 && quota.used() > limits.memoryBytes() / TOTAL_SHARES);
  }

  /// Removes them all, and releases their quota.
  List<RawWrite> take() {
    var taken = writes;
    writes = new ArrayList<>();
    quota.release(bytes);
    bytes = 0;
    return taken;
  }
}

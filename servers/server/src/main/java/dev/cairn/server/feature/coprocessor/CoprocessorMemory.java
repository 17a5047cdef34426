package dev.cairn.server.feature.coprocessor;

import dev.cairn.coprocessor.context.MemoryBudget;
import dev.cairn.coprocessor.context.RequestException;
import dev.cairn.server.admission.MemoryPermit;
import dev.cairn.server.admission.MemoryQuota;

/// The memory of one Coprocessor request, taken from the store's quota for requests. The request
/// keeps its peak until it ends. Not thread-safe.
final class CoprocessorMemory implements MemoryBudget {
  /// A request that holds more than this grows only while the quota has room for other requests.
  private static final long SMALL_BYTES = 1 << 20;

  private static final int LARGE_QUOTA_PERCENT = 75;

  private final MemoryQuota quota;
  private final MemoryPermit permit;
  private final long bytesMax;
  private long used;
  private long peak;

  /// The quota is exhausted for now, so the client should retry.
  static final class QuotaExhaustedException extends RuntimeException {
    QuotaExhaustedException() {
      super(null, null, false, false);
    }
  }

  CoprocessorMemory(MemoryQuota quota, MemoryPermit permit, long bytesMax) {
    this.quota = quota;
    this.permit = permit;
    this.bytesMax = bytesMax;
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
      boolean mustYield = needed > SMALL_BYTES && quota.loadPercent() > LARGE_QUOTA_PERCENT;
      if (mustYield || !permit.tryAdd(needed - peak)) {
        throw new QuotaExhaustedException();
      }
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

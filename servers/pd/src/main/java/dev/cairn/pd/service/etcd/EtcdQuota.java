package dev.cairn.pd.service.etcd;

import org.jspecify.annotations.Nullable;

/// The memory limits of the etcd store, all of which follow from its space quota.
///
/// | use | limit |
/// |---|---|
/// | keys, their history, and leases | the space quota |
/// | responses that wait for a commit | twice that |
/// | watches | a quarter of it |
///
/// Thread: the store's loop.
public final class EtcdQuota {
  /// The space quota of a PD with a heap of 1 GiB or more.
  public static final long SPACE_BYTES_MAX = 128L << 20;

  static final int LEASE_BYTES = 250;

  /// A response up to this size is never refused.
  private static final int SMALL_RESPONSE_BYTES_MAX = 16 << 10;

  private final long spaceBytes;
  private final RevisionedMap map;
  private final Lessor leases;
  private long responseBytes;
  private long watchBytes;

  EtcdQuota(long spaceBytes, RevisionedMap map, Lessor leases) {
    this.spaceBytes = spaceBytes;
    this.map = map;
    this.leases = leases;
  }

  /// The space quota for a heap. Deleting all keys is never refused, and takes several times that.
  public static long spaceOf(long heapBytes) {
    return Math.min(heapBytes / 8, SPACE_BYTES_MAX);
  }

  boolean isFull() {
    return usedBytes() > spaceBytes;
  }

  boolean isHalfFull() {
    return usedBytes() > spaceBytes / 2;
  }

  long usedBytes() {
    return map.bytes() + (long) leases.count() * LEASE_BYTES;
  }

  /// A single range always fits, even if the data was written under a larger quota.
  long responseBytesMax() {
    return Math.max(2 * spaceBytes, usedBytes());
  }

  /// Reserves memory for a response and returns null, or returns why not.
  @Nullable EtcdError reserveResponse(long bytes) {
    if (bytes > responseBytesMax()) {
      return EtcdError.RESPONSE_TOO_LARGE;
    }
    if (bytes > SMALL_RESPONSE_BYTES_MAX && responseBytes + bytes > responseBytesMax()) {
      return EtcdError.TOO_MANY_REQUESTS;
    }
    responseBytes += bytes;
    return null;
  }

  void releaseResponse(long bytes) {
    responseBytes -= bytes;
  }

  boolean tryReserveWatch(long bytes) {
    if (watchBytes + bytes > spaceBytes / 4) {
      return false;
    }
    watchBytes += bytes;
    return true;
  }

  void releaseWatch(long bytes) {
    watchBytes -= bytes;
  }
}

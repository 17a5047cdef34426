package dev.cairn.pd.api.grpc;

import dev.cairn.net.limit.MessageLimit;
import dev.cairn.pd.api.admission.ResponseQuota;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;

/// The limits of one class of requests: on each of them, and on the memory of all that are in
/// progress. A request that needs more than the quota is admitted when no other holds any.
/// Thread-safe.
final class RequestQuota {
  /// A request up to this size is not counted, so large ones cannot keep out timestamps, heartbeats
  /// and lookups.
  static final int UNCOUNTED_BYTES_MAX = 16 << 10;

  private static final long MEBIBYTE = 1 << 20;

  private final MessageLimit limit;
  private final long bytesMax;
  private final int heapPerBodyByte;
  private final AtomicLong heldBytes = new AtomicLong();
  private final ResponseQuota responses;

  private RequestQuota(MessageLimit limit, long bytesMax, int heapPerBodyByte, long heap) {
    this.responses = new ResponseQuota(heap);
    this.limit = limit;
    this.bytesMax = bytesMax;
    this.heapPerBodyByte = heapPerBodyByte;
  }

  /// For clients and administrators. The least limit is etcd's. A body becomes a JSON tree.
  static RequestQuota forClients(long heap) {
    long size = Math.clamp(heap / 64, 2 * MEBIBYTE, 16 * MEBIBYTE);
    return new RequestQuota(new MessageLimit(size, size * 4), heap / 8, 16, heap);
  }

  /// For the stores' reports and for the recovery of PD. A body is mostly one string.
  static RequestQuota forReports(long heap) {
    return large(heap / 8, heap);
  }

  /// For the Raft messages of other members, which must hold any request that they have accepted.
  static RequestQuota forPeers(long heap) {
    return large(heap / 4, heap);
  }

  private static RequestQuota large(long wanted, long heap) {
    long size = Math.clamp(wanted, 16 * MEBIBYTE, 256 * MEBIBYTE);
    return new RequestQuota(new MessageLimit(size, Math.max(heap / 3, size)), heap / 4, 6, heap);
  }

  /// The quota of the responses to these requests.
  ResponseQuota responses() {
    return responses;
  }

  MessageLimit limit() {
    return limit;
  }

  /// About how much heap an HTTP body takes while it is handled.
  long heapOfBody(long bytes) {
    return bytes * heapPerBodyByte;
  }

  /// An empty reservation for one call.
  Reservation newReservation() {
    return new Reservation();
  }

  /// The part of the quota that one call holds. Confined to the call's event loop.
  final class Reservation {
    private long bytes;

    /// Grows to `total` bytes, or throws UNAVAILABLE.
    void growTo(long total) {
      long more = total - bytes;
      if (more <= 0) {
        return;
      }
      long all = heldBytes.addAndGet(more);
      if (all > bytesMax && all != total) {
        heldBytes.addAndGet(-more);
        throw Status.UNAVAILABLE
            .withDescription(
                "PD is busy: large requests have reached their memory limit of %d bytes; retry later"
                    .formatted(bytesMax))
            .asRuntimeException();
      }
      bytes = total;
    }

    void release() {
      if (bytes > 0) {
        heldBytes.addAndGet(-bytes);
        bytes = 0;
      }
    }
  }
}

package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.admission.MemoryQuota;
import dev.cairn.server.error.ErrorMapper;
import kvproto.kvrpcpb.RawCASResponse;

/// Limits the memory of responses that slow clients have not read yet. Above the limit a response
/// is replaced with ServerIsBusy, which is not counted. Thread-safe.
public final class ResponseMemoryQuota {
  /// Smaller responses are not counted.
  static final int COUNTED_BYTES_MIN = 1 << 10;

  private final MemoryQuota quota;

  public ResponseMemoryQuota(MemoryQuota quota) {
    this.quota = quota;
  }

  /// The response to send, and the bytes to release with [#release].
  record Reserved<R>(R response, long held) {}

  /// Reserves memory for `response`, which must have a `region_error` field.
  @SuppressWarnings("unchecked") // the replacement is a message of the same type
  <R> Reserved<R> reserve(R response) {
    var message = (Message) response;
    int bytes = message.getSerializedSize();
    if (bytes < COUNTED_BYTES_MIN) {
      return new Reserved<>(response, 0);
    }
    if (quota.tryAcquire(bytes)) {
      return new Reserved<>(response, bytes);
    }
    // ServerIsBusy would say that the swap did not happen. Its response is no larger than its
    // request.
    boolean isAppliedSwap = response instanceof RawCASResponse swap && swap.getSucceed();
    return new Reserved<>(isAppliedSwap ? response : (R) busyResponse(message), 0);
  }

  private Message busyResponse(Message message) {
    RegionError busy = quota.busyError();
    var field = message.getDescriptorForType().findFieldByName("region_error");
    return message.newBuilderForType().setField(field, ErrorMapper.regionError(busy)).build();
  }

  /// Releases the memory of a response that was sent or dropped.
  void release(long held) {
    if (held > 0) {
      quota.release(held);
    }
  }
}

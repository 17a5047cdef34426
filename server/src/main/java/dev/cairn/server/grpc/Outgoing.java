package dev.cairn.server.grpc;

import com.google.protobuf.Message;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.server.admission.Admission;
import dev.cairn.server.error.ErrorMapper;

/// Limits the memory of responses that slow clients have not read yet. Above the limit a response
/// is replaced with ServerIsBusy, which is not counted. Thread-safe.
public final class Outgoing {
  /// Smaller responses are not counted.
  static final int COUNTED_BYTES_MIN = 1 << 10;

  private final Admission admission;

  public Outgoing(Admission admission) {
    this.admission = admission;
  }

  /// The response to send, and the bytes to release with [#gone].
  record Given<R>(R response, long held) {}

  /// Reserves memory for `response`, which must have a `region_error` field.
  @SuppressWarnings("unchecked") // the replacement is a message of the same type
  <R> Given<R> give(R response) {
    var message = (Message) response;
    int bytes = message.getSerializedSize();
    if (bytes < COUNTED_BYTES_MIN) {
      return new Given<>(response, 0);
    }
    return admission.tryTake(bytes)
        ? new Given<>(response, bytes)
        : new Given<>((R) refusedInstead(message), 0);
  }

  private Message refusedInstead(Message message) {
    RegionError busy = admission.busy();
    var field = message.getDescriptorForType().findFieldByName("region_error");
    return message.newBuilderForType().setField(field, ErrorMapper.regionError(busy)).build();
  }

  /// Releases the memory of a response that was sent or dropped.
  void gone(long held) {
    if (held > 0) {
      admission.give(held);
    }
  }
}

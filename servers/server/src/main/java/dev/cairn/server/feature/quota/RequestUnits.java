package dev.cairn.server.feature.quota;

import com.google.protobuf.Message;
import dev.cairn.server.handler.Rpc;
import java.util.OptionalDouble;

/// What requests cost, at the basic prices of TiDB's request units.
final class RequestUnits {
  private static final double READS_PER_UNIT = 8;
  private static final double READ_BYTES_PER_UNIT = 64 << 10;
  private static final double WRITTEN_BYTES_PER_UNIT = 1 << 10;
  private static final double QUERY_NANOS_PER_UNIT = 3_000_000;

  private RequestUnits() {}

  static double ofRequest(Rpc.Kind kind, Message request) {
    int bytes = request.getSerializedSize();
    return kind.isReadOnly()
        ? 1 / READS_PER_UNIT + bytes / READ_BYTES_PER_UNIT
        : 1 + bytes / WRITTEN_BYTES_PER_UNIT;
  }

  /// Empty if the request costs nothing after all.
  static <R extends Message> OptionalDouble ofResponse(Rpc<?, ?, R> rpc, R response) {
    if (isRedirect(response)) {
      return OptionalDouble.empty();
    }
    var work = rpc.cost().work().apply(response);
    return OptionalDouble.of(
        work.cpuNanos() / QUERY_NANOS_PER_UNIT
            + work.readBytes() / READ_BYTES_PER_UNIT
            + work.writtenBytes() / WRITTEN_BYTES_PER_UNIT);
  }

  /// Whether the response sends the client to another store or Region.
  private static boolean isRedirect(Message response) {
    var field = response.getDescriptorForType().findFieldByName("region_error");
    return field != null
        && response.getField(field) instanceof kvproto.errorpb.Error error
        && (error.hasNotLeader() || error.hasEpochNotMatch() || error.hasRegionNotFound());
  }
}

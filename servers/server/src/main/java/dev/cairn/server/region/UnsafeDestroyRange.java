package dev.cairn.server.region;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.KeyPrefix;
import dev.cairn.server.handler.NamedHandler;
import dev.cairn.server.handler.ResponseCallback;
import kvproto.kvrpcpb.UnsafeDestroyRangeRequest;
import kvproto.kvrpcpb.UnsafeDestroyRangeResponse;
import org.jspecify.annotations.Nullable;

/// Handles UnsafeDestroyRange, the last step of dropping a table: deletes a range from all Regions
/// that have a replica on this store. The client calls every store.
///
/// Keys are transactional and so stored encoded. To limit the damage of a client's mistake, both
/// bounds are required, and in API V2 they must lie in one keyspace of one mode.
final class UnsafeDestroyRange
    extends NamedHandler<UnsafeDestroyRangeRequest, UnsafeDestroyRangeResponse> {
  private final RangeDestroyer destroyer;
  private final RawFormat format;

  UnsafeDestroyRange(RangeDestroyer destroyer, RawFormat format) {
    super("unsafe_destroy_range", UnsafeDestroyRangeRequest::getContext);
    this.destroyer = destroyer;
    this.format = format;
  }

  @Override
  public void handle(
      UnsafeDestroyRangeRequest request, ResponseCallback<UnsafeDestroyRangeResponse> callback) {
    byte[] start = request.getStartKey().toByteArray();
    byte[] end = request.getEndKey().toByteArray();
    String invalid = validate(request.getStartKey(), request.getEndKey());
    if (invalid != null) {
      callback.send(UnsafeDestroyRangeResponse.newBuilder().setError(invalid).build());
      return;
    }
    if (request.getStartKey().equals(request.getEndKey())) {
      callback.send(UnsafeDestroyRangeResponse.getDefaultInstance());
      return;
    }
    var range =
        new KeyRange(Key.of(MemComparable.encode(start)), Key.of(MemComparable.encode(end)));
    destroyer.destroyRange(
        range,
        error -> {
          var response = UnsafeDestroyRangeResponse.newBuilder();
          if (error != null) {
            response.setError(error.message()).setRegionError(ErrorMapper.regionError(error));
          }
          callback.send(response.build());
        });
  }

  private @Nullable String validate(ByteString start, ByteString end) {
    if (start.isEmpty() || end.isEmpty()) {
      return name() + " does not accept an open range: start_key and end_key are required";
    }
    var order = ByteString.unsignedLexicographicalComparator();
    if (order.compare(start, end) > 0) {
      return name() + " requires start_key to be at most end_key";
    }
    return format == RawFormat.V2 && !isWithinKeyspace(start, end)
        ? name()
            + " in API V2 requires a range within one keyspace, not from '"
            + Printable.of(start.toByteArray())
            + "' to '"
            + Printable.of(end.toByteArray())
            + "'"
        : null;
  }

  /// Raw and transactional keys carry a keyspace id. TiDB's `m` and `t` keys do not.
  private static boolean isWithinKeyspace(ByteString start, ByteString end) {
    int length =
        switch (start.byteAt(0)) {
          case 'r', 'x' -> KeyPrefix.KEYSPACE_BYTES;
          case 'm', 't' -> 1;
          default -> 0;
        };
    return length != 0 && KeyPrefix.isShared(start, end, length);
  }
}

package dev.cairn.server.trace;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.List;

/// Finds a key in a request of any type, by the names of kvproto's fields. Too slow for every
/// request.
final class RequestKeys {
  private static final List<String> FIELDS =
      List.of(
          "key",
          "keys",
          "pairs",
          "mutations",
          "start_key",
          "start",
          "ranges",
          "primary_key",
          "primary_lock");

  private RequestKeys() {}

  /// Its first key, or the start of its first range; empty if it has none.
  static ByteString first(Message request) {
    for (var name : FIELDS) {
      var field = request.getDescriptorForType().findFieldByName(name);
      if (field == null || (field.isRepeated() && request.getRepeatedFieldCount(field) == 0)) {
        continue;
      }
      var value = field.isRepeated() ? request.getRepeatedField(field, 0) : request.getField(field);
      if (value instanceof Message nested) {
        return first(nested);
      }
      if (value instanceof ByteString key) {
        return key;
      }
    }
    return ByteString.EMPTY;
  }
}

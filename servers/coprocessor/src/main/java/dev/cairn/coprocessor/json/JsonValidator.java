package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.context.RequestException;

/// Checks that every offset and length of a binary value is in range. Children must follow each
/// other without overlapping, as TiDB writes them, which keeps every traversal linear in the size.
final class JsonValidator {
  /// Bounds recursion. TiDB accepts 100 levels, but some functions add levels without checking.
  static final int DEPTH_MAX = 256;

  private static final int LENGTH_BYTES_MAX = 4;
  private static final int TIME_DIGITS_MAX = 6;

  private JsonValidator() {}

  /// Refuses a computed value that is too deep for further recursion.
  static void checkDepth(JsonValue value) {
    end(value, value.bytes.length, 0);
  }

  /// Returns the position after `value`, which must be at most `limit`.
  static int end(JsonValue value, int limit, int depth) {
    int available = limit - value.offset;
    switch (value.type()) {
      case OBJECT, ARRAY -> check(available >= JsonValue.HEADER_BYTES, "is truncated");
      case STRING, OPAQUE -> checkLength(value, limit);
      default -> {}
    }
    check(value.size() > 0 && value.size() <= available, "is truncated");
    switch (value.type()) {
      case OBJECT, ARRAY -> checkChildren(value, depth);
      case LITERAL -> checkLiteral(value);
      case DOUBLE -> check(!Double.isNaN(value.doubleValue()), "is not a number");
      case TIME ->
          check(
              value.timeDigits() >= -1 && value.timeDigits() <= TIME_DIGITS_MAX,
              "has an invalid number of fractional digits");
      default -> {}
    }
    return value.offset + value.size();
  }

  private static void checkLength(JsonValue value, int limit) {
    int start = value.lengthPosition();
    for (int position = start; ; position++) {
      check(position < limit && position - start < LENGTH_BYTES_MAX, "has an invalid length");
      if (value.bytes[position] >= 0) {
        return;
      }
    }
  }

  private static void checkLiteral(JsonValue value) {
    check((value.bytes[value.offset] & 0xff) <= JsonValue.FALSE, "is an unknown literal");
  }

  private static void checkChildren(JsonValue parent, int depth) {
    if (depth >= DEPTH_MAX) {
      throw RequestException.limitExceeded("JSON value has more than " + DEPTH_MAX + " levels");
    }
    int count = parent.count();
    int entry = JsonValue.VALUE_ENTRY_BYTES + (parent.isObject() ? JsonValue.KEY_ENTRY_BYTES : 0);
    check(
        count >= 0 && JsonValue.HEADER_BYTES + (long) count * entry <= parent.size(),
        "has more children than fit its size");
    int limit = parent.offset + parent.size();
    int next = parent.offset + parent.valueEntry(count);
    for (int i = 0; parent.isObject() && i < count; i++) {
      int start = parent.keyStart(i);
      check(start >= next && start <= limit - parent.keyLength(i), "has an invalid key offset");
      next = start + parent.keyLength(i);
    }
    for (int i = 0; i < count; i++) {
      var child = parent.child(i);
      if (child.type() == JsonType.LITERAL) {
        checkLiteral(child);
      } else {
        check(child.offset >= next && child.offset < limit, "has an invalid value offset");
        next = end(child, limit, depth + 1);
      }
    }
  }

  private static void check(boolean condition, String problem) {
    if (!condition) {
      throw RequestException.undecodable("JSON value " + problem);
    }
  }
}

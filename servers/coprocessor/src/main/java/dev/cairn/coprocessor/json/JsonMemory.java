package dev.cairn.coprocessor.json;

/// Estimates what work on a document allocates, which for many small values is several times its
/// size.
public final class JsonMemory {
  /// A view of a value, with its place in a list.
  static final long ELEMENT_BYTES = 40;

  /// A view of a value, with its key and its entry in a map.
  private static final long MEMBER_BYTES = 104;

  /// The extra text of an escaped byte.
  private static final long ESCAPE_BYTES = 5;

  private JsonMemory() {}

  /// For taking apart the containers on one path, and building them again.
  public static long toEdit(JsonValue document) {
    return 2L * document.size() + viewsOnPath(document);
  }

  private static long viewsOnPath(JsonValue value) {
    if (!value.isContainer()) {
      return 0;
    }
    long deepest = 0;
    for (int i = 0; i < value.count(); i++) {
      deepest = Math.max(deepest, viewsOnPath(value.child(i)));
    }
    return deepest + value.count() * (value.isObject() ? MEMBER_BYTES : ELEMENT_BYTES);
  }

  /// For the text, in a buffer that doubles and is then copied.
  public static long toPrint(JsonValue document) {
    return 3 * (document.size() + ESCAPE_BYTES * escapedBytes(document));
  }

  private static long escapedBytes(JsonValue value) {
    long count = value.type() == JsonType.STRING ? controlBytes(value.content()) : 0;
    for (int i = 0; value.isContainer() && i < value.count(); i++) {
      count += escapedBytes(value.child(i)) + (value.isObject() ? controlBytes(value.key(i)) : 0);
    }
    return count;
  }

  private static long controlBytes(byte[] text) {
    long count = 0;
    for (byte b : text) {
      count += b >= 0 && b < ' ' ? 1 : 0;
    }
    return count;
  }

  /// The number of values in a document, at all levels.
  static long valueCount(JsonValue value) {
    long count = 1;
    for (int i = 0; value.isContainer() && i < value.count(); i++) {
      count += valueCount(value.child(i));
    }
    return count;
  }
}

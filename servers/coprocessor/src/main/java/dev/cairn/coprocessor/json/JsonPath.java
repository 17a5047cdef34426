package dev.cairn.coprocessor.json;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A path expression, which selects values in a document. [JsonPathParser] has the grammar.
public final class JsonPath {
  final List<Leg> legs;
  private final boolean isMultiple;

  /// One step of a path. A negative array index counts from the end: -1 is `last`.
  sealed interface Leg {}

  /// `.name`, or `.*` if the name is `*`. TiDB reads even a quoted `*` as the wildcard.
  static final class Member implements Leg {
    final byte[] name;

    Member(byte[] name) {
      this.name = name;
    }

    boolean isWildcard() {
      return name.length == 1 && name[0] == '*';
    }
  }

  /// `[index]`.
  record Element(long index) implements Leg {}

  /// `[first to last]`.
  record Range(long first, long last) implements Leg {}

  /// `[*]`.
  record AllElements() implements Leg {}

  /// `**`: a value and everything inside it.
  record Descendants() implements Leg {}

  /// @param isMultiple whether the path has a wildcard or a range
  JsonPath(List<Leg> legs, boolean isMultiple) {
    this.legs = List.copyOf(legs);
    this.isMultiple = isMultiple;
  }

  /// Raises TiDB's error if the text is not a path.
  public static JsonPath parse(byte[] text) {
    return new JsonPathParser(text).parse();
  }

  /// The result of `JSON_EXTRACT`: the selected value, or an array if there could be several.
  ///
  /// @param expectBytes is told the memory that the call needs, before it is allocated
  public static @Nullable JsonValue extract(
      JsonValue document, List<JsonPath> paths, LongConsumer expectBytes) {
    if (paths.size() == 1 && !paths.getFirst().isMultiple) {
      var found = paths.getFirst().select(document);
      return found.size() > 1 ? JsonValues.ofArray(found) : first(found);
    }
    var found = new ArrayList<JsonValue>();
    boolean selectsMany = paths.stream().anyMatch(path -> path.isMultiple);
    long bytes = selectsMany ? JsonMemory.ELEMENT_BYTES * JsonMemory.valueCount(document) : 0;
    expectBytes.accept(bytes);
    for (var path : paths) {
      for (var value : path.select(document)) {
        found.add(value);
        bytes += JsonMemory.ELEMENT_BYTES + value.size();
      }
      expectBytes.accept(bytes);
      JsonValues.checkSize((long) found.size() * JsonValue.VALUE_ENTRY_BYTES);
    }
    return found.isEmpty() ? null : JsonValues.ofArray(found);
  }

  /// Like [#extract], for the functions that allow no wildcard or range.
  public @Nullable JsonValue extractSingle(JsonValue document) {
    requireSingle();
    return extract(document, List.of(this), _ -> {});
  }

  void requireSingle() {
    if (isMultiple) {
      throw JsonErrors.multipleSelection();
    }
  }

  /// The first selected value, as a view of `document`.
  @Nullable JsonValue find(JsonValue document) {
    return first(select(document));
  }

  /// The first value that the path selects without its last leg.
  @Nullable JsonValue findParent(JsonValue document) {
    return first(JsonSelection.select(legs.subList(0, legs.size() - 1), document));
  }

  private List<JsonValue> select(JsonValue document) {
    return JsonSelection.select(legs, document);
  }

  private static @Nullable JsonValue first(List<JsonValue> values) {
    return values.isEmpty() ? null : values.getFirst();
  }
}

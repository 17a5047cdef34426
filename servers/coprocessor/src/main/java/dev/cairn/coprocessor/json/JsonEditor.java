package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.json.JsonPath.Element;
import dev.cairn.coprocessor.json.JsonPath.Member;
import java.util.List;

/// Makes copies of documents with one change at a path.
public final class JsonEditor {
  private JsonEditor() {}

  /// Which of `JSON_SET`, `JSON_INSERT` and `JSON_REPLACE` to perform.
  public enum Mode {
    SET,
    INSERT,
    REPLACE
  }

  /// Writes each value at its path, in order.
  public static JsonValue write(
      JsonValue document, Mode mode, List<JsonPath> paths, List<JsonValue> values) {
    paths.forEach(JsonPath::requireSingle);
    var result = document;
    for (int i = 0; i < paths.size(); i++) {
      var existing = paths.get(i).find(result);
      if (existing != null && mode != Mode.INSERT) {
        result = replace(result, existing, values.get(i));
      } else if (existing == null && mode != Mode.REPLACE) {
        result = insert(result, paths.get(i), values.get(i));
      }
      if (i + 1 < paths.size()) {
        JsonValidator.checkDepth(result);
      }
    }
    return JsonValues.checkDepth(result);
  }

  /// Appends to the array at `path`; any other value there becomes the first element.
  public static JsonValue append(JsonValue document, JsonPath path, JsonValue value) {
    var existing = path.extractSingle(document);
    return existing == null
        ? document
        : write(document, Mode.SET, List.of(path), List.of(withElement(existing, value)));
  }

  public static JsonValue remove(JsonValue document, JsonPath path) {
    if (path.legs.isEmpty()) {
      throw JsonErrors.rootPath();
    }
    path.requireSingle();
    var parent = path.findParent(document);
    if (parent == null || path.find(document) == null) {
      return document;
    }
    if (path.legs.getLast() instanceof Member member && parent.isObject()) {
      var members = parent.members();
      members.remove(member.name);
      return replace(document, parent, JsonValues.ofObject(members));
    }
    if (path.legs.getLast() instanceof Element(long index) && parent.isArray()) {
      long position = JsonSelection.position(index, parent.count());
      if (position >= 0 && position < parent.count()) {
        var elements = parent.asElements();
        elements.remove((int) position);
        return replace(document, parent, JsonValues.ofArray(elements));
      }
    }
    return document;
  }

  private static JsonValue insert(JsonValue document, JsonPath path, JsonValue value) {
    var parent = path.findParent(document);
    if (parent == null) {
      return document;
    }
    if (!(path.legs.getLast() instanceof Member member)) {
      return replace(document, parent, withElement(parent, value));
    }
    if (!parent.isObject()) {
      return document;
    }
    var members = parent.members();
    members.put(member.name, value);
    return replace(document, parent, JsonValues.ofObject(members));
  }

  private static JsonValue withElement(JsonValue array, JsonValue element) {
    var elements = array.asElements();
    elements.add(element);
    return JsonValues.ofArray(elements);
  }

  /// @param target a view of the same bytes as `value`, which its offset identifies
  private static JsonValue replace(JsonValue value, JsonValue target, JsonValue replacement) {
    if (value.offset == target.offset) {
      return replacement;
    }
    if (target.offset < value.offset || target.offset >= value.offset + value.size()) {
      return value;
    }
    if (value.isArray()) {
      var elements = value.asElements();
      elements.replaceAll(element -> replace(element, target, replacement));
      return JsonValues.ofArray(elements);
    }
    var members = value.members();
    members.replaceAll((_, member) -> replace(member, target, replacement));
    return JsonValues.ofObject(members);
  }
}

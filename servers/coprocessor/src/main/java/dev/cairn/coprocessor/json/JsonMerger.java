package dev.cairn.coprocessor.json;

import java.util.ArrayList;
import java.util.List;

/// Combines documents.
public final class JsonMerger {
  private JsonMerger() {}

  /// The result of `JSON_MERGE`: adjacent objects become one object, and what remains is
  /// concatenated as arrays.
  public static JsonValue merge(List<JsonValue> documents) {
    var parts = new ArrayList<JsonValue>();
    for (var document : documents) {
      if (document.isObject() && !parts.isEmpty() && parts.getLast().isObject()) {
        parts.add(mergeObjects(parts.removeLast(), document));
      } else {
        parts.add(document);
      }
    }
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    var elements = new ArrayList<JsonValue>();
    for (var part : parts) {
      elements.addAll(part.asElements());
      JsonValues.checkSize((long) elements.size() * JsonValue.VALUE_ENTRY_BYTES);
    }
    return JsonValues.ofArray(elements);
  }

  /// Applies a merge patch (RFC 7396).
  public static JsonValue patch(JsonValue target, JsonValue patch) {
    if (!patch.isObject()) {
      return patch;
    }
    var members = target.isObject() ? target.members() : JsonValue.noMembers();
    for (int i = 0; i < patch.count(); i++) {
      var key = patch.key(i);
      if (patch.child(i).isNull()) {
        members.remove(key);
      } else {
        members.put(key, patch(members.getOrDefault(key, JsonValues.ofNull()), patch.child(i)));
      }
    }
    return JsonValues.ofObject(members);
  }

  private static JsonValue mergeObjects(JsonValue first, JsonValue second) {
    var members = first.members();
    for (int i = 0; i < second.count(); i++) {
      members.merge(second.key(i), second.child(i), (old, added) -> merge(List.of(old, added)));
    }
    return JsonValues.ofObject(members);
  }
}

package dev.cairn.coprocessor.json;

import dev.cairn.coprocessor.json.JsonPath.AllElements;
import dev.cairn.coprocessor.json.JsonPath.Descendants;
import dev.cairn.coprocessor.json.JsonPath.Element;
import dev.cairn.coprocessor.json.JsonPath.Leg;
import dev.cairn.coprocessor.json.JsonPath.Member;
import dev.cairn.coprocessor.json.JsonPath.Range;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Finds the values that a path selects, one leg at a time. Each value is kept once per leg, so
/// that repeated `**` legs take linear time.
final class JsonSelection {
  private final List<JsonValue> selected = new ArrayList<>();
  private final BitSet seen = new BitSet(0);
  private final boolean mayRepeat;

  private JsonSelection(boolean mayRepeat) {
    this.mayRepeat = mayRepeat;
  }

  static List<JsonValue> select(List<Leg> legs, JsonValue document) {
    var values = List.of(document);
    boolean mayRepeat = false;
    for (int i = 0; i < legs.size() && !values.isEmpty(); i++) {
      mayRepeat |= legs.get(i) instanceof Descendants;
      var next = new JsonSelection(mayRepeat);
      for (var value : values) {
        next.follow(legs.get(i), value);
      }
      values = next.selected;
    }
    return values;
  }

  /// The position of a path's index in an array of `count` elements; it may be out of range.
  static long position(long index, int count) {
    return index < 0 ? count + index : index;
  }

  /// A value that is not an array acts as an array of one element, except for `[*]`.
  private void follow(Leg leg, JsonValue value) {
    switch (leg) {
      case Member member -> addMember(value, member);
      case Element(long index) when value.isArray() -> addChildren(value, index, index);
      case Element(long index) -> addIf(index == 0 || index == -1, value);
      case Range(long first, long last) when value.isArray() -> addChildren(value, first, last);
      case Range(long first, long last) -> addIf(first == 0 && last >= -1, value);
      case AllElements _ when value.isArray() -> addChildren(value, 0, -1);
      case AllElements _ -> {}
      case Descendants _ -> addDescendants(value);
    }
  }

  private void addMember(JsonValue value, Member member) {
    if (!value.isObject()) {
      return;
    }
    if (member.isWildcard()) {
      addChildren(value, 0, -1);
      return;
    }
    int index = value.indexOf(member.name);
    if (index >= 0) {
      add(value.child(index));
    }
  }

  private void addChildren(JsonValue parent, long first, long last) {
    long end = Math.min(position(last, parent.count()) + 1, parent.count());
    for (long i = position(first, parent.count()); i >= 0 && i < end; i++) {
      add(parent.child((int) i));
    }
  }

  private void addDescendants(JsonValue value) {
    if (add(value) && value.isContainer()) {
      for (int i = 0; i < value.count(); i++) {
        addDescendants(value.child(i));
      }
    }
  }

  private void addIf(boolean condition, JsonValue value) {
    if (condition) {
      add(value);
    }
  }

  /// Returns whether the value is new.
  private boolean add(JsonValue value) {
    if (mayRepeat) {
      if (seen.get(value.offset)) {
        return false;
      }
      seen.set(value.offset);
    }
    return selected.add(value);
  }
}

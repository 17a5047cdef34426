package dev.cairn.pd.schedule.rule;

import dev.cairn.pd.cluster.StoreMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A placement rule's condition on one store label.
public record LabelConstraint(String key, Op op, List<String> values) {
  public LabelConstraint {
    values = List.copyOf(values);
    if (key.isEmpty()) {
      throw new IllegalArgumentException("a label constraint needs a key");
    }
    boolean needsValues = op == Op.IN || op == Op.NOT_IN;
    if (needsValues == values.isEmpty()) {
      throw new IllegalArgumentException(
          "a label constraint '%s' on '%s' needs %s"
              .formatted(op.text(), key, needsValues ? "values" : "no values"));
    }
  }

  /// The comparison.
  public enum Op {
    /// The label has one of the values.
    IN("in"),
    /// The label is absent or has none of the values.
    NOT_IN("notIn"),
    /// The label is present.
    EXISTS("exists"),
    /// The label is absent.
    NOT_EXISTS("notExists");

    private final String text;

    Op(String text) {
      this.text = text;
    }

    /// The name used in JSON.
    public String text() {
      return text;
    }
  }

  boolean matches(StoreMeta store) {
    var value = labelValue(store, key);
    return switch (op) {
      case IN -> value != null && values.contains(value);
      case NOT_IN -> value == null || !values.contains(value);
      case EXISTS -> value != null;
      case NOT_EXISTS -> value == null;
    };
  }

  /// The value of the store's label, matching the key case-insensitively, or null.
  static @Nullable String labelValue(StoreMeta store, String key) {
    for (var label : store.labels()) {
      if (label.key().equalsIgnoreCase(key) && !label.value().isEmpty()) {
        return label.value();
      }
    }
    return null;
  }
}

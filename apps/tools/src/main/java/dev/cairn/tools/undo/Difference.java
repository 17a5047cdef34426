package dev.cairn.tools.undo;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/// A key whose state at the start of an undo is not the wanted one. Null stands for a missing key.
public record Difference(ByteString key, @Nullable Pair atStart, @Nullable Pair wanted) {
  /// What a difference needs.
  public enum Kind {
    RESTORE,
    CHANGE,
    DELETE
  }

  Kind kind() {
    return atStart == null ? Kind.RESTORE : wanted == null ? Kind.DELETE : Kind.CHANGE;
  }

  @Nullable ByteString startValue() {
    return atStart == null ? null : atStart.value();
  }

  @Nullable ByteString wantedValue() {
    return wanted == null ? null : wanted.value();
  }

  long bytes() {
    return (long) key.size()
        + (atStart == null ? 0 : atStart.value().size())
        + (wanted == null ? 0 : wanted.value().size());
  }
}

package dev.cairn.tools.undo;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Gives keys their wanted state, unless they were written after the start of the undo.
public interface DifferenceWriter {
  /// What became of a difference.
  enum Outcome {
    WRITTEN,
    /// A write after the start has left the wanted value, as that of an interrupted run does.
    ALREADY_WANTED,
    /// A write after the start has left another value, which stays.
    KEPT;

    /// The outcome for a key that was written after the start, and now has `value`.
    static Outcome ofLaterWrite(Difference difference, @Nullable ByteString value) {
      return Objects.equals(value, difference.wantedValue()) ? ALREADY_WANTED : KEPT;
    }
  }

  /// Returns the outcomes in the order of `batch`. A call that has failed may have written some
  /// keys, and can be repeated.
  List<Outcome> write(List<Difference> batch);
}

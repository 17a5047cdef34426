package dev.cairn.pd.schedule.label;

import static com.google.common.base.Preconditions.checkArgument;

import dev.cairn.base.bytes.KeyRange;
import java.time.Duration;
import java.util.List;

/// A rule that attaches labels to the Regions in some key ranges.
///
/// @param index if two rules set the same label, the higher index wins
/// @param labels at least one
/// @param ranges at least one, encoded like Region boundaries
public record LabelRule(String id, int index, List<Label> labels, List<KeyRange> ranges) {
  public LabelRule {
    labels = List.copyOf(labels);
    ranges = List.copyOf(ranges);
    checkArgument(!id.isEmpty(), "empty rule id");
    checkArgument(!labels.isEmpty(), "rule %s has no region labels", id);
    checkArgument(!ranges.isEmpty(), "rule %s has no key ranges", id);
  }

  /// A Region label.
  ///
  /// @param startMillis when the TTL starts, in Unix milliseconds
  /// @param ttl zero means that the label never expires
  public record Label(String key, String value, long startMillis, Duration ttl) {
    public Label {
      checkArgument(!key.isEmpty() && !value.isEmpty(), "a region label needs a key and a value");
    }

    boolean isExpired(long nowMillis) {
      return !ttl.isZero() && nowMillis - startMillis >= ttl.toMillis();
    }
  }
}

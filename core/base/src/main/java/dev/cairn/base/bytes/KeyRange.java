package dev.cairn.base.bytes;

/// The keys from `start` (inclusive) to `end` (exclusive). An empty `end` means unbounded.
public record KeyRange(Key start, Key end) {
  /// The whole key space.
  public static final KeyRange ALL = new KeyRange(Key.EMPTY, Key.EMPTY);

  public KeyRange {
    if (!end.isEmpty() && start.compareTo(end) > 0) {
      throw new IllegalArgumentException("range start " + start + " is after its end " + end);
    }
  }

  /// Whether `key` lies in the range.
  public boolean contains(Key key) {
    return start.compareTo(key) <= 0 && (end.isEmpty() || key.compareTo(end) < 0);
  }

  /// Whether every key of `other` lies in this range.
  public boolean contains(KeyRange other) {
    return start.compareTo(other.start) <= 0
        && (end.isEmpty() || (!other.end.isEmpty() && other.end.compareTo(end) <= 0));
  }

  /// Whether there is a key in both ranges.
  public boolean overlaps(KeyRange other) {
    // If any key is in both, the later start is.
    Key later = start.compareTo(other.start) < 0 ? other.start : start;
    return contains(later) && other.contains(later);
  }

  /// The keys that are in both ranges, which must overlap.
  public KeyRange intersection(KeyRange other) {
    boolean endsFirst = other.end.isEmpty() || (!end.isEmpty() && end.compareTo(other.end) < 0);
    return new KeyRange(
        start.compareTo(other.start) > 0 ? start : other.start, endsFirst ? end : other.end);
  }

  /// The smallest range that contains both.
  public KeyRange span(KeyRange other) {
    boolean endsLater = end.isEmpty() || (!other.end.isEmpty() && end.compareTo(other.end) > 0);
    return new KeyRange(
        start.compareTo(other.start) < 0 ? start : other.start, endsLater ? end : other.end);
  }

  @Override
  public String toString() {
    return Redaction.isOn()
        ? Redaction.HIDDEN
        : "[" + start + ", " + (end.isEmpty() ? "∞" : end.toString()) + ")";
  }
}

package dev.cairn.dashboard.history;

/// An amount of client traffic, or a rate of it.
public record Flow(double readBytes, double writeBytes, double readKeys, double writeKeys) {
  /// No traffic.
  public static final Flow NONE = new Flow(0, 0, 0, 0);

  /// The amounts in a heartbeat. A value of 2^63 or more counts as 0.
  public static Flow of(long readBytes, long writeBytes, long readKeys, long writeKeys) {
    return new Flow((double) readBytes, (double) writeBytes, (double) readKeys, (double) writeKeys)
        .beyond(NONE);
  }

  boolean isEmpty() {
    return readBytes <= 0 && writeBytes <= 0 && readKeys <= 0 && writeKeys <= 0;
  }

  Flow plus(Flow other) {
    return new Flow(
        readBytes + other.readBytes,
        writeBytes + other.writeBytes,
        readKeys + other.readKeys,
        writeKeys + other.writeKeys);
  }

  /// What this has in excess of `other`; never negative.
  Flow beyond(Flow other) {
    return new Flow(
        Math.max(0, readBytes - other.readBytes),
        Math.max(0, writeBytes - other.writeBytes),
        Math.max(0, readKeys - other.readKeys),
        Math.max(0, writeKeys - other.writeKeys));
  }

  Flow atMost(Flow limit) {
    return beyond(beyond(limit));
  }

  Flow times(double factor) {
    return new Flow(readBytes * factor, writeBytes * factor, readKeys * factor, writeKeys * factor);
  }

  /// The largest share of `total` in any measure, so that a range is hot if it is hot in one.
  double shareOf(Flow total) {
    return Math.max(
        Math.max(share(readBytes, total.readBytes), share(writeBytes, total.writeBytes)),
        Math.max(share(readKeys, total.readKeys), share(writeKeys, total.writeKeys)));
  }

  private static double share(double part, double whole) {
    return whole > 0 ? part / whole : 0;
  }
}

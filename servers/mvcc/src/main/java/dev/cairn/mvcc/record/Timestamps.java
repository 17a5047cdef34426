package dev.cairn.mvcc.record;

/// Operations on PD timestamps: Unix milliseconds in the upper 46 bits and a logical counter in the
/// lower 18. They are unsigned, so compare them with these methods. 0 means none.
public final class Timestamps {
  /// The greatest timestamp; a read at it gets the latest version.
  public static final long MAX = -1L;

  private static final int LOGICAL_BITS = 18;

  private Timestamps() {}

  /// Whether this is a real timestamp, not a request for the latest version: the unsigned maximum,
  /// or the signed maximum that Java clients send.
  public static boolean isConcrete(long timestamp) {
    return timestamp != MAX && timestamp != Long.MAX_VALUE;
  }

  /// Whether `one` is earlier than `other`.
  public static boolean isBefore(long one, long other) {
    return Long.compareUnsigned(one, other) < 0;
  }

  /// Whether `one` is later than `other`.
  public static boolean isAfter(long one, long other) {
    return Long.compareUnsigned(one, other) > 0;
  }

  /// The later one of two.
  public static long max(long one, long other) {
    return isAfter(one, other) ? one : other;
  }

  /// The later of two, leaving out the values that stand for the latest version.
  public static long maxConcrete(long one, long other) {
    return max(isConcrete(one) ? one : 0, isConcrete(other) ? other : 0);
  }

  /// The physical part, in milliseconds since 1970.
  public static long physicalMillis(long timestamp) {
    return timestamp >>> LOGICAL_BITS;
  }

  /// The first timestamp of a millisecond.
  public static long ofMillis(long millis) {
    return millis << LOGICAL_BITS;
  }
}

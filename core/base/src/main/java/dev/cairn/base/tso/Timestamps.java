package dev.cairn.base.tso;

import java.time.Instant;

/// Operations on PD timestamps: Unix milliseconds in the upper 46 bits and a logical counter in the
/// lower 18. They are unsigned, so compare them with these methods. 0 means none.
public final class Timestamps {
  /// The greatest timestamp; a read at it gets the latest version.
  public static final long MAX = -1L;

  private static final int LOGICAL_BITS = 18;

  /// The number of timestamps per millisecond.
  public static final int LOGICAL_LIMIT = 1 << LOGICAL_BITS;

  /// The first physical time that PD does not allocate, because clients would read it as negative.
  public static final long PHYSICAL_LIMIT = 1L << (Long.SIZE - 1 - LOGICAL_BITS);

  private Timestamps() {}

  /// The timestamp with these two parts.
  public static long of(long physicalMillis, long logical) {
    return ofMillis(physicalMillis) + logical;
  }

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

  /// The physical part as a time.
  public static Instant toInstant(long timestamp) {
    return Instant.ofEpochMilli(physicalMillis(timestamp));
  }

  /// The counter within the millisecond.
  public static long logical(long timestamp) {
    return timestamp & (LOGICAL_LIMIT - 1);
  }

  /// The first timestamp of a millisecond; also the difference between timestamps that are `millis`
  /// apart.
  public static long ofMillis(long millis) {
    return millis << LOGICAL_BITS;
  }

  /// The earlier one of two.
  public static long min(long one, long other) {
    return isAfter(one, other) ? other : one;
  }
}

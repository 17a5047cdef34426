package dev.cairn.base.tso;

/// Recognizes a Unix time that was given in place of a PD timestamp. As a timestamp it would lie in
/// 1970 or 1971, before all data.
public final class UnixTimes {
  private static final long SECONDS_MIN = 1_000_000_000L;
  private static final long MICROS_LIMIT = 10_000_000_000_000_000L;

  private UnixTimes() {}

  /// Whether it has the size of a recent time in seconds, milliseconds or microseconds.
  public static boolean resembles(long number) {
    return number >= SECONDS_MIN && number < MICROS_LIMIT;
  }

  /// Returns `timestamp`. Throws [IllegalArgumentException] if it [#resembles] a Unix time.
  public static long refuse(long timestamp) {
    if (resembles(timestamp)) {
      throw new IllegalArgumentException(
          timestamp
              + " looks like a Unix time, and is not a timestamp from PD; to get one, multiply Unix milliseconds by "
              + Timestamps.LOGICAL_LIMIT);
    }
    return timestamp;
  }
}

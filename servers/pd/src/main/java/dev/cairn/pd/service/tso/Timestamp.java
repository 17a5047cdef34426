package dev.cairn.pd.service.tso;

/// A TSO timestamp.
///
/// @param physical approximately Unix milliseconds
/// @param logical a counter within the millisecond, below 2^18
public record Timestamp(long physical, long logical) {
  /// The number of bits in the logical part.
  public static final int LOGICAL_BITS = 18;

  /// The number of logical values per millisecond.
  public static final long LOGICAL_LIMIT = 1L << LOGICAL_BITS;

  /// The first physical time that a timestamp cannot hold.
  static final long PHYSICAL_LIMIT = 1L << (Long.SIZE - 1 - LOGICAL_BITS);

  /// Both parts composed into one number that sorts the same way.
  public long value() {
    return (physical << LOGICAL_BITS) | logical;
  }
}

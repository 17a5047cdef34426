package dev.cairn.engine.replicated;

import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The storage encoding of raw values: the metadata that follows the user's value. It matches
/// TiKV's, so tools that read TiKV's files can read these.
///
/// ```
/// V1     = value
/// V1TTL  = value expiry(8)                0: never
/// V2     = value [expiry(8)] flags(1)     bit 0: there is an expiry, bit 1: deleted
/// ```
///
/// `expiry` is an unsigned big-endian Unix time in seconds; the pair is expired from that second
/// on. Callers pass the time in, so that all replicas reach the same result.
public enum RawFormat {
  /// API V1: the value alone, without a TTL.
  V1(0),
  /// API V1 with TTL.
  V1TTL(1),
  /// API V2: keys have a mode and keyspace prefix, and values may have a TTL.
  V2(2);

  /// The expiry of a value without a TTL.
  public static final long NEVER = 0;

  private static final long MILLIS_PER_SECOND = 1_000;
  private static final int EXPIRY_BYTES = 8;
  private static final int EXPIRES = 1;
  private static final int DELETED = 2;

  private final byte code;

  RawFormat(int code) {
    this.code = (byte) code;
  }

  /// The format in one byte, for log entries.
  public byte code() {
    return code;
  }

  /// The inverse of [#code].
  public static RawFormat ofCode(byte code) {
    return switch (code) {
      case 0 -> V1;
      case 1 -> V1TTL;
      case 2 -> V2;
      default -> throw new IllegalArgumentException("unknown raw format code " + code);
    };
  }

  /// Whether the format supports a TTL.
  public boolean hasExpiry() {
    return this != V1;
  }

  /// The expiry time for a TTL that starts at `nowMillis`, rounded up so that it never ends early.
  /// A TTL of 0, or one that overflows, never expires.
  public static long expiry(long ttlSeconds, long nowMillis) {
    if (ttlSeconds == 0) {
      return NEVER;
    }
    long start = Math.ceilDiv(nowMillis, MILLIS_PER_SECOND);
    long expiry = ttlSeconds + start;
    return Long.compareUnsigned(expiry, start) < 0 ? -1L : expiry;
  }

  /// The whole seconds that a live pair has left, so never more than its TTL. At least 1, because 0
  /// means that it never expires.
  public static long remainingTtl(long expiry, long nowMillis) {
    long left = expiry - Math.ceilDiv(nowMillis, MILLIS_PER_SECOND);
    return expiry == NEVER ? 0 : left == 0 ? 1 : left;
  }

  /// Encodes `value` for storage. May return `value` itself.
  public byte[] encode(byte[] value, long expiry) {
    return switch (this) {
      case V1 -> value;
      case V1TTL -> withSuffixSpace(value, EXPIRY_BYTES).putLong(expiry).array();
      case V2 ->
          expiry == NEVER
              ? withSuffixSpace(value, 1).put((byte) 0).array()
              : withSuffixSpace(value, EXPIRY_BYTES + 1)
                  .putLong(expiry)
                  .put((byte) EXPIRES)
                  .array();
    };
  }

  private static ByteBuffer withSuffixSpace(byte[] value, int suffixBytes) {
    return ByteBuffer.allocate(value.length + suffixBytes).put(value);
  }

  /// The user's value, without the metadata.
  public byte[] value(byte[] stored) {
    int length = valueLength(stored);
    return length == stored.length ? stored : Arrays.copyOf(stored, length);
  }

  /// The length of the user's value, with which `stored` begins.
  public int valueLength(byte[] stored) {
    return stored.length - metaBytes(stored);
  }

  /// The expiry time, or [#NEVER].
  public long expiry(byte[] stored) {
    return switch (this) {
      case V1 -> NEVER;
      case V1TTL -> ByteBuffer.wrap(stored).getLong(stored.length - metaBytes(stored));
      case V2 -> {
        int meta = metaBytes(stored);
        yield meta == 1 ? NEVER : ByteBuffer.wrap(stored).getLong(stored.length - meta);
      }
    };
  }

  /// Whether the value is neither expired nor deleted at `nowSeconds`.
  public boolean isLive(byte[] stored, long nowSeconds) {
    if (this == V1) {
      return true;
    }
    long expiry = expiry(stored);
    boolean expired = expiry != NEVER && Long.compareUnsigned(expiry, nowSeconds) <= 0;
    return !expired && !(this == V2 && (flags(stored) & DELETED) != 0);
  }

  /// The length of the metadata after the value.
  private int metaBytes(byte[] stored) {
    int meta =
        switch (this) {
          case V1 -> 0;
          case V1TTL -> EXPIRY_BYTES;
          case V2 -> (flags(stored) & EXPIRES) != 0 ? EXPIRY_BYTES + 1 : 1;
        };
    if (stored.length < meta) {
      throw malformed(stored);
    }
    return meta;
  }

  private int flags(byte[] stored) {
    if (stored.length == 0 || (stored[stored.length - 1] & ~(EXPIRES | DELETED)) != 0) {
      throw malformed(stored);
    }
    return stored[stored.length - 1];
  }

  private CairnException malformed(byte[] stored) {
    return new CairnException(
        ErrorCode.FILE_CORRUPT,
        "a stored value of " + stored.length + " bytes is not valid in raw format " + this);
  }
}

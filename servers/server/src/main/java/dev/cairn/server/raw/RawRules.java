package dev.cairn.server.raw;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.env.Clock;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.rpc.channel.WireBytes;
import dev.cairn.server.handler.ApiVersions;
import dev.cairn.server.handler.ContextEnums;
import dev.cairn.server.handler.KeyPrefix;
import dev.cairn.server.handler.RegionRequests;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Validates raw requests and encodes their keys and values for the store's API version. Validators
/// return an error message, or null if the request is valid.
///
/// | format | request version | keys | column families | values |
/// |---|---|---|---|---|
/// | V1 | V1 | any, stored unchanged | all three | stored unchanged |
/// | V1TTL | V1 | any, stored unchanged | all three | expiry appended |
/// | V2 | V2 | `r`, keyspace(3), any; stored memcomparable | must not be named | flags appended |
///
/// In V2 a range must lie within one keyspace, so that no request reaches into another. Region
/// bounds are stored keys.
///
/// Thread-safe.
///
/// @param keyBytesMax the longest key that can be written, before encoding
/// @param responseBytesMax the largest response to a multi-key read
/// @param clock the cluster's time, for TTLs
public record RawRules(RawFormat format, int keyBytesMax, long responseBytesMax, Clock clock) {
  private static final byte RAW_MODE = 'r';
  private static final long MILLIS_PER_SECOND = 1_000;

  /// These rules, with the response limit of one request.
  RawRules forRequest(Context context) {
    return new RawRules(
        format, keyBytesMax, RegionRequests.responseBytesMax(context, responseBytesMax), clock);
  }

  /// The current time. Call it once per request.
  public long nowSeconds() {
    return seconds(clock.wallMillis());
  }

  static long seconds(long millis) {
    return millis / MILLIS_PER_SECOND;
  }

  /// Checks the request's API version.
  public @Nullable String validateApiVersion(String command, Context context) {
    int expected = format == RawFormat.V2 ? APIVersion.V2_VALUE : APIVersion.V1_VALUE;
    return context.getApiVersionValue() == expected
        ? ContextEnums.check(context)
        : ApiVersions.mismatch(command, format, context);
  }

  @Nullable String validateRead(String command, Context context, ByteString key) {
    String invalid = validateApiVersion(command, context);
    return invalid != null ? invalid : validateKeyMode(command, key);
  }

  @Nullable String validateReads(String command, Context context, Iterable<ByteString> keys) {
    String invalid = validateApiVersion(command, context);
    for (ByteString key : keys) {
      if (invalid != null) {
        break;
      }
      invalid = validateKeyMode(command, key);
    }
    return invalid;
  }

  @Nullable String validateWrite(String command, Context context, ByteString key) {
    String invalid = validateRead(command, context, key);
    return invalid != null ? invalid : validateKeySize(key);
  }

  public @Nullable String validateWrites(
      String command, Context context, Iterable<ByteString> keys) {
    String invalid = validateReads(command, context, keys);
    for (ByteString key : keys) {
      if (invalid != null) {
        break;
      }
      invalid = validateKeySize(key);
    }
    return invalid;
  }

  private @Nullable String validateKeyMode(String command, ByteString key) {
    return format == RawFormat.V2 && !isRawKey(key)
        ? command
            + " in API V2 requires keys that start with 'r' and a three-byte keyspace id, not "
            + printable(key)
        : null;
  }

  /// Checks the range from `low` to `high`. Without keyspaces, an empty bound is open.
  public @Nullable String validateRange(String command, ByteString low, ByteString high) {
    return format == RawFormat.V2
            && !(isRawKey(low) && KeyPrefix.isShared(low, high, KeyPrefix.KEYSPACE_BYTES))
        ? command
            + " in API V2 requires a range within one keyspace of 'r', not from "
            + printable(low)
            + " to "
            + printable(high)
        : null;
  }

  private static boolean isRawKey(ByteString key) {
    return key.size() >= KeyPrefix.KEYSPACE_BYTES && key.byteAt(0) == RAW_MODE;
  }

  private static String printable(ByteString key) {
    return "'" + Printable.of(key.toByteArray()) + "'";
  }

  public @Nullable String validateKeySize(ByteString key) {
    return key.size() <= keyBytesMax
        ? null
        : "max key size exceeded, size: " + key.size() + ", limit: " + keyBytesMax;
  }

  public @Nullable String validateTtl(long ttlSeconds) {
    return ttlSeconds == 0 || format.hasExpiry()
        ? null
        : "ttl is not enabled, but get put request with ttl";
  }

  /// Whether requests must leave alone the data of transactions, which only format V1 keeps among
  /// the raw pairs.
  public boolean hidesTxnData() {
    return format == RawFormat.V1;
  }

  /// Whether the client continues after `cairn_resume_after`. TiKV's clients would take such a
  /// response for the end of the range.
  boolean mayEndEarly(Context context) {
    return hidesTxnData() && context.getCairnRawOnly();
  }

  /// The column family that a request names; null if the name is not allowed.
  @Nullable ColumnFamily family(String name) {
    return format == RawFormat.V2 && !name.isEmpty() ? null : ColumnFamily.ofData(name);
  }

  /// The error message for a name that [#family] rejected.
  String unknownFamily(String name) {
    return format == RawFormat.V2
        ? "cf is deprecated in API V2, cf name: " + name
        : "invalid cf name: " + name;
  }

  /// Encodes a key or range bound for storage.
  public byte[] storedKey(ByteString key) {
    byte[] bytes = WireBytes.of(key);
    return format == RawFormat.V2 && bytes.length > 0 ? MemComparable.encode(bytes) : bytes;
  }

  /// Decodes a stored key.
  byte[] clientKey(byte[] stored) {
    return format == RawFormat.V2 ? MemComparable.decode(stored) : stored;
  }

  /// Encodes a value that expires `ttlSeconds` after `nowMillis`, or up to a second later.
  public byte[] storedValue(ByteString value, long ttlSeconds, long nowMillis) {
    return format.encode(WireBytes.of(value), RawFormat.expiry(ttlSeconds, nowMillis));
  }
}

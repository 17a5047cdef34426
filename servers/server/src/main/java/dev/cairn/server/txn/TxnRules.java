package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.format.TikvErrorTexts;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.server.handler.ApiVersions;
import dev.cairn.server.handler.ContextEnums;
import dev.cairn.server.handler.KeyPrefix;
import dev.cairn.server.handler.ScanRange;
import dev.cairn.store.config.StorageSettings;
import java.util.Collection;
import kvproto.kvrpcpb.APIVersion;
import kvproto.kvrpcpb.Context;
import org.jspecify.annotations.Nullable;

/// Validates transactional requests for the store's API version. Validators return an error
/// message, or null if the request is valid.
///
/// | store | V1 requests | V2 requests |
/// |---|---|---|
/// | V1 | any keys | none |
/// | V1TTL | none | none |
/// | V2 | [TiDB's keys][TidbKeys], which begin with `m` or `t` | `x`, keyspace(3), any |
///
/// In V2 a range must lie within one keyspace or one of TiDB's two prefixes. Without an upper bound
/// it extends to the end of that.
///
/// Thread-safe.
///
/// @param keyBytesMax the longest key that can be written, before encoding
/// @param responseBytesMax the largest response to a multi-key read
public record TxnRules(RawFormat format, int keyBytesMax, long responseBytesMax) {
  private static final int GROUP_BYTES = 8;

  /// Checks the request's API version and the other enums of its context.
  public @Nullable String validateApiVersion(String command, Context context) {
    boolean isV1 = context.getApiVersionValue() == APIVersion.V1_VALUE;
    boolean isV2 = context.getApiVersionValue() == APIVersion.V2_VALUE;
    boolean accepted =
        switch (format) {
          case V1 -> isV1;
          case V1TTL -> false;
          case V2 -> isV1 || isV2;
        };
    return accepted ? ContextEnums.check(context) : ApiVersions.mismatch(command, format, context);
  }

  /// Checks the encoded keys of a read.
  @Nullable String validateReads(String command, Context context, Collection<Key> keys) {
    String invalid = validateModes(command, context, keys);
    if (invalid != null || !needsTidbKeys(context)) {
      return invalid;
    }
    for (Key key : keys) {
      byte[] decoded = StoredKeys.clientKey(key);
      if (!TidbKeys.hasForm(decoded)) {
        return TidbKeys.refusal(command, decoded);
      }
    }
    return null;
  }

  private boolean needsTidbKeys(Context context) {
    return format == RawFormat.V2
        && context.getApiVersionValue() == APIVersion.V1_VALUE
        && !TidbKeys.mayUseAnyKey(context);
  }

  private @Nullable String validateModes(String command, Context context, Collection<Key> keys) {
    String invalid = validateApiVersion(command, context);
    if (invalid != null || format != RawFormat.V2) {
      return invalid;
    }
    for (Key key : keys) {
      // The encoding leaves the first eight bytes unchanged.
      if (decodedLength(key) < prefixBytes(context) || !hasValidMode(context, key.bytes()[0])) {
        return invalidKeyMessage(command, context, StoredKeys.clientKey(key));
      }
    }
    return null;
  }

  /// Checks the encoded keys of a write.
  @Nullable String validateWrites(String command, Context context, Collection<Key> keys) {
    String invalid = validateReads(command, context, keys);
    return invalid != null ? invalid : validateSizes(keys, keyBytesMax);
  }

  /// Checks the encoded keys of an import, which may restore any key of TiDB's prefixes.
  public @Nullable String validateImport(String command, Context context, Collection<Key> keys) {
    String invalid = validateModes(command, context, keys);
    return invalid != null ? invalid : validateSizes(keys, keyBytesMax);
  }

  /// Checks the encoded keys of a command that acts on existing locks. The store that wrote those
  /// may allow more keys than this one.
  @Nullable String validateLockedKeys(String command, Context context, Collection<Key> keys) {
    String invalid = validateModes(command, context, keys);
    return invalid != null ? invalid : validateSizes(keys, StorageSettings.KEY_BYTES_LIMIT);
  }

  private static @Nullable String validateSizes(Collection<Key> keys, int bytesMax) {
    for (Key key : keys) {
      if (decodedLength(key) > bytesMax) {
        return "max key size exceeded, size: " + decodedLength(key) + ", limit: " + bytesMax;
      }
    }
    return null;
  }

  /// Checks the unencoded range of a scan. It may begin at the start of one of TiDB's prefixes.
  @Nullable String validateScan(String command, Context context, ByteString low, ByteString high) {
    String invalid = validateRange(command, context, low, high);
    if (invalid != null || !needsTidbKeys(context) || low.size() == 1) {
      return invalid;
    }
    byte[] first = low.toByteArray();
    return TidbKeys.hasForm(first) ? null : TidbKeys.refusal(command, first);
  }

  /// Checks a range of unencoded keys.
  public @Nullable String validateRange(
      String command, Context context, ByteString low, ByteString high) {
    String invalid = validateApiVersion(command, context);
    if (invalid != null || format != RawFormat.V2) {
      return invalid;
    }
    int length = prefixBytes(context);
    boolean valid =
        low.size() >= length
            && hasValidMode(context, low.byteAt(0))
            && (high.isEmpty() || KeyPrefix.isShared(low, high, length));
    return valid
        ? null
        : invalidKeyMessage(command, context, low.toByteArray())
            + " up to '"
            + Printable.of(high.toByteArray())
            + "'";
  }

  /// Encodes a range that has passed [#validateRange].
  ScanRange range(Context context, ByteString low, ByteString high, boolean reverse) {
    Key from = low.isEmpty() ? Key.EMPTY : TxnProtoConverter.toStored(low);
    Key to;
    if (!high.isEmpty()) {
      to = TxnProtoConverter.toStored(high);
    } else if (format == RawFormat.V2) {
      to = StoredKeys.of(KeyPrefix.after(low, prefixBytes(context)));
    } else {
      to = Key.EMPTY;
    }
    return reverse ? new ScanRange(to, from, true) : new ScanRange(from, to, false);
  }

  private static int prefixBytes(Context context) {
    return context.getApiVersion() == APIVersion.V2 ? KeyPrefix.KEYSPACE_BYTES : 1;
  }

  private static boolean hasValidMode(Context context, byte first) {
    return context.getApiVersion() == APIVersion.V2 ? first == 'x' : first == 'm' || first == 't';
  }

  private static String invalidKeyMessage(String command, Context context, byte[] key) {
    return command
        + " to a store of API V2 takes keys of "
        + (context.getApiVersion() == APIVersion.V2
            ? "'x' followed by a three-byte keyspace id"
            : "'m' or 't' " + TikvErrorTexts.API_V1_KEYS)
        + ", not '"
        + Printable.of(key)
        + "'";
  }

  /// The length of a key before encoding.
  private static int decodedLength(Key stored) {
    int groups = stored.length() / (GROUP_BYTES + 1);
    int zeros = 0xff - Byte.toUnsignedInt(stored.bytes()[stored.length() - 1]);
    return groups * GROUP_BYTES - zeros;
  }
}

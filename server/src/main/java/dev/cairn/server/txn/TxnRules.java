package dev.cairn.server.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.Printable;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.server.operation.ApiVersions;
import dev.cairn.server.operation.KeyPrefix;
import dev.cairn.server.operation.ScanRange;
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
/// | V2 | TiDB's keys: `m` or `t`, any | `x`, keyspace(3), any |
///
/// In V2 a range must lie within one keyspace or one of TiDB's two prefixes. Without an upper bound
/// it extends to the end of that.
///
/// Thread-safe.
///
/// @param keyBytesMax the longest key that can be written, before encoding
/// @param answerBytesMax the largest response to a multi-key read
public record TxnRules(RawFormat format, int keyBytesMax, long answerBytesMax) {
  private static final int GROUP_BYTES = 8;

  /// Checks the request's API version.
  @Nullable String refuse(String command, Context context) {
    boolean isFirst = context.getApiVersionValue() == APIVersion.V1_VALUE;
    boolean isSecond = context.getApiVersionValue() == APIVersion.V2_VALUE;
    boolean isTaken =
        switch (format) {
          case V1 -> isFirst;
          case V1TTL -> false;
          case V2 -> isFirst || isSecond;
        };
    return isTaken ? null : ApiVersions.mismatch(command, format, context);
  }

  /// Checks the encoded keys of a read.
  @Nullable String refuseReads(String command, Context context, Collection<Key> keys) {
    String wrong = refuse(command, context);
    if (wrong != null || format != RawFormat.V2) {
      return wrong;
    }
    for (Key key : keys) {
      // The encoding leaves the first eight bytes unchanged.
      if (length(key) < prefixBytes(context) || !isMode(context, key.bytes()[0])) {
        return refuseKey(command, context, StoredKeys.clientKey(key));
      }
    }
    return null;
  }

  /// Checks the encoded keys of a write.
  @Nullable String refuseWrites(String command, Context context, Collection<Key> keys) {
    String wrong = refuseReads(command, context, keys);
    for (Key key : keys) {
      if (wrong == null && length(key) > keyBytesMax) {
        wrong = "max key size exceeded, size: " + length(key) + ", limit: " + keyBytesMax;
      }
    }
    return wrong;
  }

  /// Checks a range of unencoded keys.
  @Nullable String refuseRange(String command, Context context, ByteString low, ByteString high) {
    String wrong = refuse(command, context);
    if (wrong != null || format != RawFormat.V2) {
      return wrong;
    }
    int length = prefixBytes(context);
    boolean isGood =
        low.size() >= length
            && isMode(context, low.byteAt(0))
            && (high.isEmpty() || KeyPrefix.isShared(low, high, length));
    return isGood
        ? null
        : refuseKey(command, context, low.toByteArray())
            + " up to '"
            + Printable.of(high.toByteArray())
            + "'";
  }

  /// Encodes a range that has passed [#refuseRange].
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

  private static boolean isMode(Context context, byte first) {
    return context.getApiVersion() == APIVersion.V2 ? first == 'x' : first == 'm' || first == 't';
  }

  /// PD detects API V2 by the start of this text, also across releases, so it must not change.
  private static String refuseKey(String command, Context context, byte[] key) {
    return command
        + " to a store of API V2 takes keys of "
        + (context.getApiVersion() == APIVersion.V2
            ? "'x' followed by a three-byte keyspace id"
            : "'m' or 't' from clients of API V1")
        + ", not '"
        + Printable.of(key)
        + "'";
  }

  /// The length of a key before encoding.
  private static int length(Key stored) {
    int groups = stored.length() / (GROUP_BYTES + 1);
    int zeros = 0xff - Byte.toUnsignedInt(stored.bytes()[stored.length() - 1]);
    return groups * GROUP_BYTES - zeros;
  }
}

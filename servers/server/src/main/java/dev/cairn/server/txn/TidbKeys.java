package dev.cairn.server.txn;

import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.format.TikvErrorTexts;
import dev.cairn.rpc.txn.RequestSources;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.RequestOrigin;

/// Tells TiDB and its tools, for which a store of API V2 serves API V1, from an application that
/// has not selected API V2. Such an application would succeed with a key such as `message`, and no
/// client of a keyspace would see it.
///
/// ```
/// table key = 't' table-id(8) any
/// meta key  = 'm' memcomparable(name) type(8) any
/// ```
final class TidbKeys {
  /// The first byte of an encoded table id.
  private static final byte TABLE_ID_START = (byte) 0x80;

  /// client-go gives this source to the flushes of every program.
  private static final String PIPELINED_SOURCE = "external_pdml";

  private static final int NUMBER_BYTES = 8;
  private static final int GROUP_BYTES = 9;

  private TidbKeys() {}

  /// Whether an unencoded key that begins with `m` or `t` has the form of one of TiDB's.
  static boolean hasForm(byte[] key) {
    if (key[0] == 't') {
      return key.length > NUMBER_BYTES && key[1] == TABLE_ID_START;
    }
    int end = 1 + GROUP_BYTES;
    while (end <= key.length && key[end - 1] == (byte) 0xff) {
      end += GROUP_BYTES;
    }
    return end + NUMBER_BYTES <= key.length && MemComparable.isEncoded(key, 1, end);
  }

  /// Whether the request is from TiDB, one of its tools, or Cairn's client, which uses API V1 on
  /// such a store only if it is told to.
  static boolean mayUseAnyKey(Context context) {
    var source = context.getRequestSource();
    return isCairn(context)
        || context.getRequestOrigin() == RequestOrigin.RequestOriginTiDB
        || source.contains("internal_")
        || (source.contains("external_") && !source.endsWith(PIPELINED_SOURCE));
  }

  /// client-go also names its cluster, but always has a source. For an application, that ends in
  /// "unknown".
  static boolean isCairn(Context context) {
    var source = context.getRequestSource();
    return context.getClusterId() != 0
        && (source.isEmpty() || source.equals(RequestSources.LEASE_RENEWAL));
  }

  static String refusal(String command, byte[] key) {
    return command
        + " to a store of API V2 takes only TiDB's keys "
        + TikvErrorTexts.API_V1_KEYS
        + ", not '"
        + Printable.of(key)
        + "'; configure the client for API V2 and a keyspace, such as DEFAULT";
  }
}

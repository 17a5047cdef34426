package dev.cairn.server.quota;

import com.google.protobuf.Message;
import dev.cairn.net.txn.RequestSources;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawGetKeyTTLRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.ScanRequest;
import org.jspecify.annotations.Nullable;

/// A part of a quota's rate with which some requests pass while the tenant is in debt.
///
/// They are still charged to the quota, and the parts add up to less than the whole. So the debt
/// shrinks whatever a client claims about its requests.
enum Reserve {
  /// Lease renewals, and requests that keep or end the locks of a transaction. It saves enough for
  /// many leases that are due together.
  LOCKS(0.5, 5),

  /// Other reads and writes of a few small keys. A flood of them leaves [#LOCKS] untouched.
  SMALL_REQUESTS(0.25, 1);

  /// Enough for the renewal of a lock with the longest prefix and name.
  private static final int REQUEST_BYTES_MAX = 8 << 10;

  private static final int READ_KEYS_MAX = 16;

  final double partOfRate;
  final double burstSeconds;

  Reserve(double partOfRate, double burstSeconds) {
    this.partOfRate = partOfRate;
    this.burstSeconds = burstSeconds;
  }

  /// The reserve that a request may use, if any.
  static @Nullable Reserve of(Message request) {
    if (request.getSerializedSize() > REQUEST_BYTES_MAX) {
      return null;
    }
    if (RequestUnits.settlesLocks(request)) {
      return LOCKS;
    }
    return switch (request) {
      case GetRequest get -> bySource(get.getContext());
      case PrewriteRequest prewrite -> bySource(prewrite.getContext());
      case BatchGetRequest get -> byKeys(get.getKeysCount());
      case RawBatchGetRequest get -> byKeys(get.getKeysCount());
      case ScanRequest scan -> byKeys(scan.getLimit());
      case RawScanRequest scan -> byKeys(scan.getLimit());
      case PessimisticLockRequest lock -> byKeys(lock.getMutationsCount());
      case RawGetRequest _,
          RawGetKeyTTLRequest _,
          RawPutRequest _,
          RawDeleteRequest _,
          RawCASRequest _ ->
          SMALL_REQUESTS;
      default -> null;
    };
  }

  private static Reserve bySource(Context context) {
    return context.getRequestSource().equals(RequestSources.LEASE_RENEWAL) ? LOCKS : SMALL_REQUESTS;
  }

  /// `count` is unsigned.
  private static @Nullable Reserve byKeys(int count) {
    return Integer.toUnsignedLong(count) <= READ_KEYS_MAX ? SMALL_REQUESTS : null;
  }
}

package dev.cairn.server.handler;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.net.access.KeyspaceSet;
import java.util.List;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BroadcastTxnStatusRequest;
import kvproto.kvrpcpb.BufferBatchGetRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckTxnStatusRequest;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.DeleteRangeRequest;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.MvccGetByKeyRequest;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.RawBatchDeleteRequest;
import kvproto.kvrpcpb.RawBatchGetRequest;
import kvproto.kvrpcpb.RawBatchPutRequest;
import kvproto.kvrpcpb.RawBatchScanRequest;
import kvproto.kvrpcpb.RawCASRequest;
import kvproto.kvrpcpb.RawChecksumRequest;
import kvproto.kvrpcpb.RawDeleteRangeRequest;
import kvproto.kvrpcpb.RawDeleteRequest;
import kvproto.kvrpcpb.RawGetKeyTTLRequest;
import kvproto.kvrpcpb.RawGetRequest;
import kvproto.kvrpcpb.RawPutRequest;
import kvproto.kvrpcpb.RawScanRequest;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.TxnHeartBeatRequest;

/// Decides whether all keys that a request names lie in the given keyspaces of an API V2 store. The
/// keyspace in a request's context is only the client's claim and is ignored.
public record KeyScope(KeyspaceSet keyspaces) {
  /// False for a request without keys, and for a type that is not listed here.
  public boolean covers(Message request) {
    return coversRaw(request) || coversTransactional(request);
  }

  private boolean coversRaw(Message request) {
    return switch (request) {
      case RawGetRequest get -> key(get.getKey());
      case RawGetKeyTTLRequest get -> key(get.getKey());
      case RawBatchGetRequest get -> keys(get.getKeysList());
      case RawPutRequest put -> key(put.getKey());
      case RawBatchPutRequest put -> keys(put.getPairsList().stream().map(KvPair::getKey).toList());
      case RawDeleteRequest delete -> key(delete.getKey());
      case RawBatchDeleteRequest delete -> keys(delete.getKeysList());
      case RawCASRequest swap -> key(swap.getKey());
      case RawDeleteRangeRequest delete -> range(delete.getStartKey(), delete.getEndKey());
      case RawScanRequest scan -> range(scan.getStartKey(), scan.getEndKey(), scan.getReverse());
      case RawBatchScanRequest scan -> ranges(scan.getRangesList(), scan.getReverse());
      case RawChecksumRequest checksum -> ranges(checksum.getRangesList(), false);
      default -> false;
    };
  }

  /// A lock's primary and secondary keys count too: whoever resolves the lock writes to them.
  private boolean coversTransactional(Message request) {
    return switch (request) {
      case GetRequest get -> key(get.getKey());
      case BatchGetRequest get -> keys(get.getKeysList());
      case BufferBatchGetRequest get -> keys(get.getKeysList());
      case MvccGetByKeyRequest get -> key(get.getKey());
      case ScanRequest scan ->
          scan.getReverse()
              ? openRange(scan.getEndKey(), scan.getStartKey())
              : openRange(scan.getStartKey(), scan.getEndKey());
      case kvproto.coprocessor.Request query ->
          query.getRangesCount() > 0
              && query.getRangesList().stream()
                  .allMatch(range -> openRange(range.getStart(), range.getEnd()));
      case DeleteRangeRequest delete -> openRange(delete.getStartKey(), delete.getEndKey());
      case ScanLockRequest scan -> range(scan.getStartKey(), scan.getEndKey());
      case PrewriteRequest prewrite ->
          mutations(prewrite.getMutationsList())
              && key(prewrite.getPrimaryLock())
              && prewrite.getSecondariesList().stream().allMatch(this::key);
      case PessimisticLockRequest lock ->
          mutations(lock.getMutationsList()) && key(lock.getPrimaryLock());
      case FlushRequest flush -> mutations(flush.getMutationsList()) && key(flush.getPrimaryKey());
      case CommitRequest commit -> keys(commit.getKeysList());
      case BatchRollbackRequest rollback -> keys(rollback.getKeysList());
      case PessimisticRollbackRequest rollback -> keys(rollback.getKeysList());
      case CleanupRequest cleanup -> key(cleanup.getKey());
      case TxnHeartBeatRequest heartBeat -> key(heartBeat.getPrimaryLock());
      case CheckTxnStatusRequest check -> key(check.getPrimaryKey());
      case CheckSecondaryLocksRequest check -> keys(check.getKeysList());
      case ResolveLockRequest resolve -> keys(resolve.getKeysList());
      // The store acknowledges this without acting on it.
      case BroadcastTxnStatusRequest _ -> true;
      default -> false;
    };
  }

  /// Whether a Region, given by its stored keys, lies within one of the keyspaces.
  public boolean coversRegion(KeyRange region) {
    // The encoding leaves the first eight bytes unchanged.
    var start = ByteString.copyFrom(region.start().bytes());
    if (!key(start)) {
      return false;
    }
    var first = StoredKeys.of(start.substring(0, KeyPrefix.KEYSPACE_BYTES).toByteArray());
    var end = StoredKeys.of(KeyPrefix.after(start, KeyPrefix.KEYSPACE_BYTES));
    return new KeyRange(first, end).contains(region);
  }

  private boolean key(ByteString key) {
    if (key.size() < KeyPrefix.KEYSPACE_BYTES || (key.byteAt(0) != 'r' && key.byteAt(0) != 'x')) {
      return false;
    }
    int id = 0;
    for (int i = 1; i < KeyPrefix.KEYSPACE_BYTES; i++) {
      id = id << Byte.SIZE | Byte.toUnsignedInt(key.byteAt(i));
    }
    return keyspaces.contains(id);
  }

  private boolean keys(List<ByteString> keys) {
    return !keys.isEmpty() && keys.stream().allMatch(this::key);
  }

  private boolean mutations(List<Mutation> mutations) {
    return !mutations.isEmpty() && mutations.stream().allMatch(mutation -> key(mutation.getKey()));
  }

  private boolean range(ByteString low, ByteString high) {
    return key(low) && KeyPrefix.isShared(low, high, KeyPrefix.KEYSPACE_BYTES);
  }

  private boolean range(ByteString start, ByteString end, boolean reverse) {
    return reverse ? range(end, start) : range(start, end);
  }

  /// For the requests whose handlers end an open range at the end of its keyspace.
  private boolean openRange(ByteString low, ByteString high) {
    return high.isEmpty() ? key(low) : range(low, high);
  }

  private boolean ranges(List<kvproto.kvrpcpb.KeyRange> ranges, boolean reverse) {
    return !ranges.isEmpty()
        && ranges.stream()
            .allMatch(range -> range(range.getStartKey(), range.getEndKey(), reverse));
  }
}

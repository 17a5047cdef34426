package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import java.util.Iterator;
import java.util.TreeMap;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RequestOp;
import kvproto.mvccpb.KeyValue;

/// An upper bound of a response's memory. It is known before the request runs, so a refusal has no
/// effect. A range counts whole, whatever its limit and filters.
///
/// Single use.
final class ResponseEstimate {
  /// The objects of a pair in a response, or its numbers once it is serialized.
  private static final int PAIR_BYTES = 100;

  private final RevisionedMap map;
  private final long bytesMax;

  /// The value sizes of a transaction's puts so far, which its later operations can read.
  private final TreeMap<Key, Integer> puts = new TreeMap<>();

  private long bytes;

  /// A transaction's estimate stops growing once it is above `bytesMax`.
  ResponseEstimate(RevisionedMap map, long bytesMax) {
    this.map = map;
    this.bytesMax = bytesMax;
  }

  long of(RangeRequest request) {
    return addRange(
        RevisionedMap.rangeOf(request.getKey(), request.getRangeEnd()),
        request.getRevision() > 0 ? request.getRevision() : map.revision(),
        !request.getCountOnly() && !request.getKeysOnly());
  }

  long of(DeleteRangeRequest request) {
    var range = RevisionedMap.rangeOf(request.getKey(), request.getRangeEnd());
    return request.getPrevKv() ? addRange(range, map.revision(), true) : bytes;
  }

  long of(PutRequest request) {
    if (request.getPrevKv()) {
      addRange(RevisionedMap.rangeOf(request.getKey(), ByteString.EMPTY), map.revision(), true);
    }
    puts.put(RevisionedMap.key(request.getKey()), request.getValue().size());
    return bytes;
  }

  long of(TxnPath path) {
    Iterator<TxnPath> nested = path.nested().iterator();
    for (RequestOp op : path.ops()) {
      if (bytes > bytesMax) {
        break;
      }
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> of(op.getRequestRange());
        case REQUEST_PUT -> of(op.getRequestPut());
        case REQUEST_DELETE_RANGE -> of(op.getRequestDeleteRange());
        case REQUEST_TXN -> of(nested.next());
        case REQUEST_NOT_SET -> {}
      }
    }
    return bytes;
  }

  private long addRange(KeyRange range, long revision, boolean withValues) {
    for (KeyValue pair : map.range(range, revision)) {
      addPair(pair.getKey().size(), withValues ? pair.getValue().size() : 0);
    }
    RevisionedMap.within(puts, range)
        .forEach((key, valueBytes) -> addPair(key.length(), withValues ? valueBytes : 0));
    return bytes;
  }

  private void addPair(int keyBytes, int valueBytes) {
    bytes += (long) PAIR_BYTES + keyBytes + valueBytes;
  }
}

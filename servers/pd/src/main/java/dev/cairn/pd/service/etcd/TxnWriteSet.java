package dev.cairn.pd.service.etcd;

import dev.cairn.base.bytes.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.RequestOp;
import org.jspecify.annotations.Nullable;

/// Detects duplicate keys in a transaction. Collects what its operations may put and delete on any
/// branch of nested transactions; no key may be put twice, or both put and deleted.
///
/// Like etcd, it misses a key that is put in one nested transaction and deleted in a later one, and
/// a delete of an unbounded range. The later change then wins.
final class TxnWriteSet {
  private final Set<Key> puts = new HashSet<>();

  /// Non-overlapping deleted ranges, from start to end.
  private final TreeMap<Key, Key> deletes = new TreeMap<>();

  private TxnWriteSet() {}

  /// Returns null if the operations have a duplicate key.
  static @Nullable TxnWriteSet collect(List<RequestOp> ops) {
    var writeSet = new TxnWriteSet();
    for (RequestOp op : ops) {
      if (op.hasRequestDeleteRange()) {
        writeSet.delete(op.getRequestDeleteRange());
      }
    }
    for (RequestOp op : ops) {
      if (op.hasRequestTxn()) {
        var success = collect(op.getRequestTxn().getSuccessList());
        var failure = collect(op.getRequestTxn().getFailureList());
        if (success == null || failure == null || !writeSet.addBranches(success, failure)) {
          return null;
        }
      }
    }
    for (RequestOp op : ops) {
      if (op.hasRequestPut() && !writeSet.put(RevisionedMap.key(op.getRequestPut().getKey()))) {
        return null;
      }
    }
    return writeSet;
  }

  private boolean addBranches(TxnWriteSet success, TxnWriteSet failure) {
    for (Key key : success.puts) {
      if (!put(key)) {
        return false;
      }
    }
    for (Key key : failure.puts) {
      if (!success.puts.contains(key) && !put(key)) {
        return false;
      }
    }
    success.deletes.forEach(this::delete);
    failure.deletes.forEach(this::delete);
    return true;
  }

  private boolean put(Key key) {
    return !isDeleted(key) && puts.add(key);
  }

  private boolean isDeleted(Key key) {
    var before = deletes.floorEntry(key);
    return before != null && key.compareTo(before.getValue()) < 0;
  }

  private void delete(DeleteRangeRequest request) {
    Key start = RevisionedMap.key(request.getKey());
    delete(
        start,
        request.getRangeEnd().isEmpty() ? start.next() : RevisionedMap.key(request.getRangeEnd()));
  }

  private void delete(Key from, Key to) {
    if (from.compareTo(to) >= 0) {
      return;
    }
    Key start = from;
    Key end = to;
    for (Map.Entry<Key, Key> last = deletes.floorEntry(end);
        last != null && last.getValue().compareTo(start) >= 0;
        last = deletes.floorEntry(end)) {
      deletes.remove(last.getKey());
      start = start.compareTo(last.getKey()) < 0 ? start : last.getKey();
      end = end.compareTo(last.getValue()) > 0 ? end : last.getValue();
    }
    deletes.put(start, end);
  }
}

package dev.cairn.pd.revisions;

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
final class Touched {
  private final Set<Key> puts = new HashSet<>();

  /// Non-overlapping deleted ranges, from start to end.
  private final TreeMap<Key, Key> deletes = new TreeMap<>();

  private Touched() {}

  /// Returns null if the operations have a duplicate key.
  static @Nullable Touched by(List<RequestOp> steps) {
    var all = new Touched();
    for (RequestOp step : steps) {
      if (step.hasRequestDeleteRange()) {
        all.delete(step.getRequestDeleteRange());
      }
    }
    for (RequestOp step : steps) {
      if (step.hasRequestTxn()) {
        var then = by(step.getRequestTxn().getSuccessList());
        var otherwise = by(step.getRequestTxn().getFailureList());
        if (then == null || otherwise == null || !all.addEither(then, otherwise)) {
          return null;
        }
      }
    }
    for (RequestOp step : steps) {
      if (step.hasRequestPut() && !all.put(RevisionedMap.key(step.getRequestPut().getKey()))) {
        return null;
      }
    }
    return all;
  }

  private boolean addEither(Touched then, Touched otherwise) {
    for (Key key : then.puts) {
      if (!put(key)) {
        return false;
      }
    }
    for (Key key : otherwise.puts) {
      if (!then.puts.contains(key) && !put(key)) {
        return false;
      }
    }
    then.deletes.forEach(this::delete);
    otherwise.deletes.forEach(this::delete);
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

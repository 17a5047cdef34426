package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.List;
import kvproto.kvrpcpb.KeyError;

/// Flashback phase 1: rolls back the locks of all transactions on the given keys. The response is
/// an error message, empty on success.
///
/// @param keys keys from a lock scan
/// @param flashback the flashback's start ts
public record FlashbackRollbackLocks(List<Key> keys, long flashback) implements Command<String> {
  public FlashbackRollbackLocks {
    keys = List.copyOf(keys);
  }

  @Override
  public String run(MvccTxn txn) {
    for (Key key : keys) {
      var lock = txn.lock(key);
      if (lock != null) {
        for (var holder : lock.holders()) {
          new RollbackWriter(txn, holder.startTs()).rollBackLock(key, holder, true);
        }
      }
    }
    return "";
  }

  @Override
  public String errorResponse(KeyError error) {
    return error.getAbort();
  }
}

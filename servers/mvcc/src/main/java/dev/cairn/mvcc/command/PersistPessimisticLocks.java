package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.List;
import kvproto.kvrpcpb.KeyError;

/// Writes in-memory pessimistic locks to the engine.
///
/// @param keys keys that recently had such locks
public record PersistPessimisticLocks(List<Key> keys) implements Command<Boolean> {
  @Override
  public Boolean run(MvccTxn txn) {
    for (Key key : keys) {
      var lock = txn.lock(key);
      if (lock != null && lock.isPessimistic()) {
        txn.writeLock(key, lock);
      }
    }
    return true;
  }

  @Override
  public Boolean errorResponse(KeyError error) {
    return false;
  }
}

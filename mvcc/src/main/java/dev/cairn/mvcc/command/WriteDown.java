package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.List;
import kvproto.kvrpcpb.KeyError;

/// Writes in-memory pessimistic locks to the engine.
///
/// @param keys keys that recently had such locks
public record WriteDown(List<Key> keys) implements Command<Boolean> {
  @Override
  public Boolean run(Workspace work) {
    for (Key key : keys) {
      var lock = work.lock(key);
      if (lock != null && lock.isPessimistic()) {
        work.writeLock(key, lock);
      }
    }
    return true;
  }

  @Override
  public Boolean refused(KeyError error) {
    return false;
  }
}

package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.SequencedSet;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.KeyError;

/// Checks the secondary locks of an async commit transaction, which is committed if all exist. A
/// key without its lock gets a rollback record, so the result cannot change later.
///
/// The response has a lock for every key, fewer locks (rolled back), or a commit ts.
public final class CheckSecondaryLocks implements Command<CheckSecondaryLocksResponse> {
  private final long startTs;
  private final SequencedSet<Key> keys;

  public CheckSecondaryLocks(CheckSecondaryLocksRequest request) {
    this.startTs = request.getStartVersion();
    this.keys = Wire.stored(request.getKeysList());
  }

  @Override
  public SequencedSet<Key> keys() {
    return keys;
  }

  @Override
  public long maxTs() {
    return startTs;
  }

  @Override
  public CheckSecondaryLocksResponse run(Workspace work) {
    work.memory().raise(startTs);
    var answer = CheckSecondaryLocksResponse.newBuilder();
    for (Key key : keys) {
      var lock = work.lock(key);
      if (lock != null && lock.startTs() == startTs) {
        if (!lock.isPessimistic()) {
          answer.addLocks(Wire.lockInfo(key, lock));
          continue;
        }
        work.removeLock(key);
        lock = null;
      }
      var fate = Fate.of(work.versions(), key, startTs);
      if (fate instanceof Fate.Unknown(var overlap)) {
        new Undoing(work, startTs).forbid(key, lock, true, overlap);
      }
      long commitTs = fate instanceof Fate.Committed(var version) ? version.commitTs() : 0;
      return answer.clearLocks().setCommitTs(commitTs).build();
    }
    return answer.build();
  }

  @Override
  public CheckSecondaryLocksResponse refused(KeyError error) {
    return CheckSecondaryLocksResponse.newBuilder().setError(error).build();
  }
}

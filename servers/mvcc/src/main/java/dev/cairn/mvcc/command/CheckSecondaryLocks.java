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
    this.keys = TxnProtoConverter.toStored(request.getKeysList());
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
  public CheckSecondaryLocksResponse run(MvccTxn txn) {
    txn.concurrencyManager().updateMaxTs(startTs);
    var response = CheckSecondaryLocksResponse.newBuilder();
    for (Key key : keys) {
      var lock = txn.lock(key, startTs);
      if (lock != null && lock.startTs() == startTs) {
        if (!lock.isPessimistic()) {
          response.addLocks(TxnProtoConverter.lockInfo(key, lock));
          continue;
        }
        txn.removeLock(key, startTs);
        lock = null;
      }
      var status = TxnCommitRecord.find(txn.reader(), key, startTs);
      if (status instanceof TxnCommitRecord.NotFound(var overlap)) {
        new RollbackWriter(txn, startTs).rollBackMissingLock(key, lock, true, overlap);
      }
      long commitTs =
          status instanceof TxnCommitRecord.Committed(var version) ? version.commitTs() : 0;
      return response.clearLocks().setCommitTs(commitTs).build();
    }
    return response.build();
  }

  @Override
  public CheckSecondaryLocksResponse errorResponse(KeyError error) {
    return CheckSecondaryLocksResponse.newBuilder().setError(error).build();
  }
}

package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.List;
import kvproto.kvrpcpb.CleanupRequest;
import kvproto.kvrpcpb.CleanupResponse;
import kvproto.kvrpcpb.KeyError;

/// Rolls back an expired transaction on its primary key, or reports that it committed.
public final class Cleanup implements Command<CleanupResponse> {
  private final CleanupRequest request;
  private final Key key;
  private final TxnDecisions decisions;

  public Cleanup(CleanupRequest request, TxnDecisions decisions) {
    this.decisions = decisions;
    this.request = request;
    this.key = TxnProtoConverter.toStored(request.getKey());
  }

  @Override
  public List<Key> keys() {
    return List.of(key);
  }

  @Override
  public long maxTs() {
    return request.getStartVersion();
  }

  @Override
  public CleanupResponse run(MvccTxn txn) {
    // Keeps async commits from choosing this rollback record's ts as their commit ts.
    txn.concurrencyManager().updateMaxTs(request.getStartVersion());
    var late = txn.lock(key, request.getStartVersion());
    if (late != null
        && late.startTs() == request.getStartVersion()
        && TxnCommitRecord.finishedBeforeLock(late, txn.reader(), key)) {
      txn.removeLock(key, late.startTs());
      return TxnCommitRecord.find(txn.reader(), key, late.startTs())
              instanceof TxnCommitRecord.Committed(var version)
          ? CleanupResponse.newBuilder().setCommitVersion(version.commitTs()).build()
          : CleanupResponse.getDefaultInstance();
    }
    var action = new RollbackAction(txn, request.getStartVersion(), decisions, keys());
    var response = CleanupResponse.newBuilder();
    return switch (action.rollBack(key, request.getCurrentTs(), true)) {
      case RollbackAction.Outcome.Done() -> response.build();
      case RollbackAction.Outcome.Committed(long ts) -> response.setCommitVersion(ts).build();
      case RollbackAction.Outcome.LockCommitted(long ts) -> response.setCommitVersion(ts).build();
      case RollbackAction.Outcome.Refused(var error) -> errorResponse(error);
    };
  }

  @Override
  public CleanupResponse errorResponse(KeyError error) {
    return CleanupResponse.newBuilder().setError(error).build();
  }
}

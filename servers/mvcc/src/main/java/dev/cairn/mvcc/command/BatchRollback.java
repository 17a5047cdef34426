package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.SequencedSet;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.KeyError;

/// Rolls back the client's own transaction on the given keys, unless it has committed.
public final class BatchRollback implements Command<BatchRollbackResponse> {
  private final long startTs;
  private final SequencedSet<Key> keys;
  private final TxnDecisions decisions;

  public BatchRollback(BatchRollbackRequest request, TxnDecisions decisions) {
    this.decisions = decisions;
    this.startTs = request.getStartVersion();
    this.keys = TxnProtoConverter.toStored(request.getKeysList());
  }

  @Override
  public SequencedSet<Key> keys() {
    return keys;
  }

  @Override
  public BatchRollbackResponse run(MvccTxn txn) {
    var action = new RollbackAction(txn, startTs, decisions, keys);
    for (Key key : keys) {
      var error =
          switch (action.rollBack(key, 0, false)) {
            case RollbackAction.Outcome.Done() -> null;
            case RollbackAction.Outcome.Committed(long ts) -> KeyErrors.committed(key, startTs, ts);
            case RollbackAction.Outcome.LockCommitted(long ts) ->
                KeyErrors.committed(key, startTs, ts);
            case RollbackAction.Outcome.Refused(var refusal) -> refusal;
          };
      if (error != null) {
        txn.discardChanges();
        return errorResponse(error);
      }
    }
    return BatchRollbackResponse.getDefaultInstance();
  }

  @Override
  public BatchRollbackResponse errorResponse(KeyError error) {
    return BatchRollbackResponse.newBuilder().setError(error).build();
  }
}

package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.SequencedSet;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.KeyError;

/// Rolls back the client's own transaction on the given keys.
public final class BatchRollback implements Command<BatchRollbackResponse> {
  private final long startTs;
  private final SequencedSet<Key> keys;

  public BatchRollback(BatchRollbackRequest request) {
    this.startTs = request.getStartVersion();
    this.keys = TxnProtoConverter.toStored(request.getKeysList());
  }

  @Override
  public SequencedSet<Key> keys() {
    return keys;
  }

  @Override
  public BatchRollbackResponse run(MvccTxn txn) {
    var action = new RollbackAction(txn, startTs);
    for (Key key : keys) {
      if (action.rollBack(key, 0, false) instanceof RollbackAction.Outcome.Committed(var version)) {
        txn.discardChanges();
        return errorResponse(KeyErrors.committed(key, startTs, version));
      }
    }
    return BatchRollbackResponse.getDefaultInstance();
  }

  @Override
  public BatchRollbackResponse errorResponse(KeyError error) {
    return BatchRollbackResponse.newBuilder().setError(error).build();
  }
}

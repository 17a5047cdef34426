package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.SequencedSet;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.KeyError;

/// Commits prewritten keys, making them visible from the commit ts on. Committing the primary key
/// commits the transaction.
public final class Commit implements Command<CommitResponse> {
  private final CommitRequest request;
  private final SequencedSet<Key> keys;

  public Commit(CommitRequest request) {
    this.request = request;
    this.keys = TxnProtoConverter.toStored(request.getKeysList());
  }

  @Override
  public SequencedSet<Key> keys() {
    return keys;
  }

  @Override
  public CommitResponse run(MvccTxn txn) {
    long commitTs = request.getCommitVersion();
    var action = new CommitAction(txn, request.getStartVersion(), commitTs);
    for (Key key : keys) {
      var error = action.commit(key);
      if (error != null) {
        txn.discardChanges();
        return errorResponse(error);
      }
    }
    return CommitResponse.newBuilder().setCommitVersion(actualCommitTs(txn)).build();
  }

  /// Differs from the request's if a 1PC attempt, whose response was lost, has committed the keys.
  private long actualCommitTs(MvccTxn txn) {
    return txn.releasedKeys().isEmpty()
            && !keys.isEmpty()
            && TxnCommitRecord.find(txn.reader(), keys.getFirst(), request.getStartVersion())
                instanceof TxnCommitRecord.Committed(var version)
        ? version.commitTs()
        : request.getCommitVersion();
  }

  @Override
  public CommitResponse errorResponse(KeyError error) {
    return CommitResponse.newBuilder().setError(error).build();
  }
}

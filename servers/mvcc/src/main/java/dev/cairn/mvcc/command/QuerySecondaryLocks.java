package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.SequencedSet;
import kvproto.kvrpcpb.CheckSecondaryLocksRequest;
import kvproto.kvrpcpb.CheckSecondaryLocksResponse;
import kvproto.kvrpcpb.KeyError;

/// The form of [CheckSecondaryLocks] that writes nothing. It reports only what cannot change: that
/// all locks exist, or a recorded outcome. If a key has neither, its prewrite may still arrive, and
/// the response is the error TxnNotFound.
public final class QuerySecondaryLocks implements Command<CheckSecondaryLocksResponse> {
  private final long startTs;
  private final SequencedSet<Key> keys;

  public QuerySecondaryLocks(CheckSecondaryLocksRequest request) {
    this.startTs = request.getStartVersion();
    this.keys = TxnProtoConverter.toStored(request.getKeysList());
  }

  @Override
  public SequencedSet<Key> keys() {
    return keys;
  }

  @Override
  public CheckSecondaryLocksResponse run(MvccTxn txn) {
    var response = CheckSecondaryLocksResponse.newBuilder();
    Key undecided = null;
    for (Key key : keys) {
      var lock = txn.lock(key, startTs);
      if (lock != null && lock.startTs() == startTs && !lock.isPessimistic()) {
        response.addLocks(TxnProtoConverter.lockInfo(key, lock));
        continue;
      }
      switch (TxnCommitRecord.find(txn.reader(), key, startTs)) {
        case TxnCommitRecord.Committed(var version) -> {
          return response.clearLocks().setCommitTs(version.commitTs()).build();
        }
        case TxnCommitRecord.RolledBack() -> {
          return CheckSecondaryLocksResponse.getDefaultInstance();
        }
        case TxnCommitRecord.NotFound _ -> undecided = key;
      }
    }
    return undecided == null
        ? response.build()
        : errorResponse(KeyErrors.txnNotFound(undecided, startTs));
  }

  @Override
  public CheckSecondaryLocksResponse errorResponse(KeyError error) {
    return CheckSecondaryLocksResponse.newBuilder().setError(error).build();
  }
}

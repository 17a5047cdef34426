package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ResolveLockResponse;
import kvproto.kvrpcpb.TxnInfo;
import org.jspecify.annotations.Nullable;

/// Commits or rolls back locks according to the status of their primary keys.
///
/// An older client can take a committed transaction for rolled back, because it has asked at the
/// former primary key of a pessimistic lock. The locks are then committed.
public final class ResolveLock implements Command<ResolveLockResponse> {
  private final Collection<Key> keys;
  private final Map<Long, Long> commits;
  private final boolean explicitKeys;
  private final TxnDecisions decisions;

  private ResolveLock(
      Collection<Key> keys, Map<Long, Long> commits, boolean explicitKeys, TxnDecisions decisions) {
    this.decisions = decisions;
    this.keys = keys;
    this.commits = commits;
    this.explicitKeys = explicitKeys;
  }

  /// For a request that lists keys of one transaction. A key is resolved even if it has no lock.
  public static ResolveLock ofKeys(ResolveLockRequest request, TxnDecisions decisions) {
    return new ResolveLock(
        TxnProtoConverter.toStored(request.getKeysList()),
        Map.of(request.getStartVersion(), request.getCommitVersion()),
        true,
        decisions);
  }

  /// For keys from a lock scan. `commits` maps start ts to commit ts, 0 for a rollback.
  public static ResolveLock ofScanned(
      List<Key> keys, Map<Long, Long> commits, TxnDecisions decisions) {
    return new ResolveLock(keys, commits, false, decisions);
  }

  /// Maps the start ts of each transaction in the request to its commit ts, 0 for a rollback.
  public static Map<Long, Long> commits(ResolveLockRequest request) {
    return request.getTxnInfosList().isEmpty()
        ? Map.of(request.getStartVersion(), request.getCommitVersion())
        : request.getTxnInfosList().stream()
            .collect(Collectors.toMap(TxnInfo::getTxn, TxnInfo::getStatus, (first, _) -> first));
  }

  @Override
  public Collection<Key> keys() {
    return keys;
  }

  @Override
  public ResolveLockResponse run(MvccTxn txn) {
    for (Key key : keys) {
      var error = explicitKeys && !isQuery() ? resolveExplicit(txn, key) : resolveScanned(txn, key);
      if (error != null) {
        txn.discardChanges();
        return errorResponse(error);
      }
    }
    return ResolveLockResponse.getDefaultInstance();
  }

  /// A query ignores the outcomes that it is given, and touches only prewritten locks.
  private boolean isQuery() {
    return decisions.trust() == TxnDecisions.Trust.QUERY;
  }

  private @Nullable KeyError resolveExplicit(MvccTxn txn, Key key) {
    var only = commits.entrySet().iterator().next();
    return resolve(txn, key, only.getKey(), only.getValue());
  }

  private @Nullable KeyError resolveScanned(MvccTxn txn, Key key) {
    var lock = txn.lock(key);
    if (lock == null) {
      return null;
    }
    for (var holder : lock.holders()) {
      Long commitTs = commits.get(holder.startTs());
      var error =
          commitTs == null || (isQuery() && holder.isPessimistic())
              ? null
              : resolve(txn, key, holder.startTs(), isQuery() ? 0 : commitTs);
      if (error != null) {
        return error;
      }
    }
    return null;
  }

  private @Nullable KeyError resolve(MvccTxn txn, Key key, long startTs, long commitTs) {
    if (commitTs != 0) {
      return new CommitAction(txn, startTs, commitTs).commit(key);
    }
    // A scanned primary key is skipped if it has been committed since the scan.
    var action = new RollbackAction(txn, startTs, decisions, explicitKeys ? keys : List.of(key));
    return switch (action.rollBack(key, 0, false)) {
      case RollbackAction.Outcome.Done _, RollbackAction.Outcome.LockCommitted _ -> null;
      case RollbackAction.Outcome.Committed(long ts) -> KeyErrors.committed(key, startTs, ts);
      case RollbackAction.Outcome.Refused(var error) -> error;
    };
  }

  @Override
  public ResolveLockResponse errorResponse(KeyError error) {
    return ResolveLockResponse.newBuilder().setError(error).build();
  }
}

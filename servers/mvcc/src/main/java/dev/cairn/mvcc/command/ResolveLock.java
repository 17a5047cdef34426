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
public final class ResolveLock implements Command<ResolveLockResponse> {
  private final Collection<Key> keys;
  private final Map<Long, Long> commits;
  private final boolean explicitKeys;

  private ResolveLock(Collection<Key> keys, Map<Long, Long> commits, boolean explicitKeys) {
    this.keys = keys;
    this.commits = commits;
    this.explicitKeys = explicitKeys;
  }

  /// For a request that lists keys of one transaction. A key is resolved even if it has no lock.
  public static ResolveLock ofKeys(ResolveLockRequest request) {
    return new ResolveLock(
        TxnProtoConverter.toStored(request.getKeysList()),
        Map.of(request.getStartVersion(), request.getCommitVersion()),
        true);
  }

  /// For keys from a lock scan. `commits` maps start ts to commit ts, 0 for a rollback.
  public static ResolveLock ofScanned(List<Key> keys, Map<Long, Long> commits) {
    return new ResolveLock(keys, commits, false);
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
      var error = explicitKeys ? resolveExplicit(txn, key) : resolveScanned(txn, key);
      if (error != null) {
        txn.discardChanges();
        return errorResponse(error);
      }
    }
    return ResolveLockResponse.getDefaultInstance();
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
      var error = commitTs == null ? null : resolve(txn, key, holder.startTs(), commitTs);
      if (error != null) {
        return error;
      }
    }
    return null;
  }

  private static @Nullable KeyError resolve(MvccTxn txn, Key key, long startTs, long commitTs) {
    if (commitTs != 0) {
      return new CommitAction(txn, startTs, commitTs).commit(key);
    }
    return new RollbackAction(txn, startTs).rollBack(key, 0, false)
            instanceof RollbackAction.Outcome.Committed(var version)
        ? KeyErrors.committed(key, startTs, version)
        : null;
  }

  @Override
  public ResolveLockResponse errorResponse(KeyError error) {
    return ResolveLockResponse.newBuilder().setError(error).build();
  }
}

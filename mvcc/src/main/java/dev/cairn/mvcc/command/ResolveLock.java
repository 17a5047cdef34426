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
  private final boolean named;

  private ResolveLock(Collection<Key> keys, Map<Long, Long> commits, boolean named) {
    this.keys = keys;
    this.commits = commits;
    this.named = named;
  }

  /// For a request that lists keys of one transaction. A key is resolved even if it has no lock.
  public static ResolveLock ofKeys(ResolveLockRequest request) {
    return new ResolveLock(
        Wire.stored(request.getKeysList()),
        Map.of(request.getStartVersion(), request.getCommitVersion()),
        true);
  }

  /// For keys from a lock scan. `commits` maps start ts to commit ts, 0 for a rollback.
  public static ResolveLock ofSeen(List<Key> keys, Map<Long, Long> commits) {
    return new ResolveLock(keys, commits, false);
  }

  /// Maps the start ts of each transaction in the request to its commit ts, 0 for a rollback.
  public static Map<Long, Long> commits(ResolveLockRequest request) {
    return request.getTxnInfosList().isEmpty()
        ? Map.of(request.getStartVersion(), request.getCommitVersion())
        : request.getTxnInfosList().stream()
            .collect(Collectors.toMap(TxnInfo::getTxn, TxnInfo::getStatus, (one, _) -> one));
  }

  @Override
  public Collection<Key> keys() {
    return keys;
  }

  @Override
  public ResolveLockResponse run(Workspace work) {
    for (Key key : keys) {
      var error = named ? resolveNamed(work, key) : resolveSeen(work, key);
      if (error != null) {
        work.changeNothing();
        return refused(error);
      }
    }
    return ResolveLockResponse.getDefaultInstance();
  }

  private @Nullable KeyError resolveNamed(Workspace work, Key key) {
    var only = commits.entrySet().iterator().next();
    return resolve(work, key, only.getKey(), only.getValue());
  }

  private @Nullable KeyError resolveSeen(Workspace work, Key key) {
    var lock = work.lock(key);
    Long commitTs = lock == null ? null : commits.get(lock.startTs());
    return lock == null || commitTs == null ? null : resolve(work, key, lock.startTs(), commitTs);
  }

  private static @Nullable KeyError resolve(Workspace work, Key key, long startTs, long commitTs) {
    if (commitTs != 0) {
      return new Committing(work, startTs, commitTs).commit(key);
    }
    return new RollingBack(work, startTs).rollBack(key, 0, false)
            instanceof RollingBack.Outcome.Committed(var version)
        ? KeyErrors.committed(key, startTs, version)
        : null;
  }

  @Override
  public ResolveLockResponse refused(KeyError error) {
    return ResolveLockResponse.newBuilder().setError(error).build();
  }
}

package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.engine.replicated.RequestMemory;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.command.SafePointCheck;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.replica.ReplicaReadLockChecker;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.handler.ReadExecutor;
import dev.cairn.server.handler.RegionRequests;
import dev.cairn.server.handler.ResponseCallback;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.IsolationLevel;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.WriteConflict;
import org.jspecify.annotations.Nullable;

/// The dependencies and common steps of the transactional read handlers.
///
/// @param guard rejects timestamps ahead of PD
public record TxnReadContext(
    ReadExecutor readExecutor,
    ConcurrencyManager memoryLocks,
    LatestWriteCache newest,
    TxnRules rules,
    MaxTsGuard guard) {
  private static final byte[] NO_PRIMARY = {};

  /// A read that targets the leader by default and turns a corrupt record into a key error.
  public interface TxnReadTask<R> extends ReadExecutor.ReadTask<R> {
    /// Performs the read. All that it loads from `view` counts in `memory`.
    R find(RegionView view, RequestMemory memory);

    /// Builds a response that carries only `error`.
    R keyErrorResponse(KeyError error);

    @Override
    default R read(RegionView view, RequestMemory memory) {
      try {
        return find(view, memory);
      } catch (RecordException unreadable) {
        return keyErrorResponse(corruptRecordError(unreadable));
      }
    }

    @Override
    default RegionContext regionContext(Context context) {
      return RegionRequests.leaderContext(context);
    }

    @Override
    default R regionErrorResponse(RegionError error) {
      return switch (error) {
        case RegionError.ReadHeld(_, var reason) ->
            keyErrorResponse(ReplicaReadLockChecker.toKeyError(reason));
        case RegionError.ResponseTooLarge(_, long limit) ->
            keyErrorResponse(KeyErrors.responseTooLarge(limit));
        case RegionError.RequestTooLarge _ -> keyErrorResponse(KeyErrors.abort(error.message()));
        default -> regionErrorResponse(ErrorMapper.regionError(error));
      };
    }
  }

  /// Runs a read that raises max_ts to `maxTs` on the read pool.
  <R> void read(
      Context context, long maxTs, long bytes, TxnReadTask<R> task, ResponseCallback<R> callback) {
    checkMaxTs(
        context, maxTs, bytes, task, callback, () -> readExecutor.read(context, task, callback));
  }

  /// Runs `read` once `maxTs` is known to be valid, and otherwise sends an error.
  <R> void checkMaxTs(
      Context context,
      long maxTs,
      long bytes,
      TxnReadTask<R> task,
      ResponseCallback<R> callback,
      Runnable read) {
    var checked =
        new MaxTsGuard.Request(
            context,
            maxTs,
            bytes,
            error -> callback.send(task.keyErrorResponse(error)),
            error -> callback.send(task.regionErrorResponse(error)));
    guard.run(checked, read);
  }

  /// The timestamp to validate against PD. A stale read is already bounded by the resolved
  /// timestamp.
  public static long maxTs(Context context, long timestamp) {
    return context.getStaleRead() ? 0 : timestamp;
  }

  /// Targets the replicas that may serve `ranges` at `timestamp`: the leader, or any replica for a
  /// stale read or replica read.
  public static RegionContext regionContext(
      Context context, long timestamp, List<KeyRange> ranges) {
    if (context.getStaleRead()) {
      return RegionRequests.regionContext(context, new ReadFrom.Stale(timestamp)).at(timestamp);
    }
    if (!context.getReplicaRead()) {
      return RegionRequests.leaderContext(context).at(timestamp);
    }
    // A read at isolation level RC ignores locks, so the leader need not check its ranges.
    boolean checksLocks = context.getIsolationLevel() != IsolationLevel.RC;
    var intent = new ReadIntent(timestamp, checksLocks ? ranges : List.of());
    return RegionRequests.regionContext(context, new ReadFrom.AnyReplica(intent)).at(timestamp);
  }

  /// The range that contains only `key`.
  static KeyRange pointRange(Key key) {
    return new KeyRange(key, key.next());
  }

  /// The key error for a record that cannot be decoded.
  static KeyError corruptRecordError(RecordException unreadable) {
    return KeyErrors.abort(unreadable.getMessage() + RecordException.ADVICE);
  }

  /// The key error for a failed read of one key. Without a snapshot, GC may have removed a value
  /// after its record was read.
  static KeyError unreadableError(
      RegionView view, Key key, MvccReadOptions options, RecordException unreadable) {
    var belowSafePoint = SafePointCheck.key(view, key, options.timestamp());
    return belowSafePoint == null ? corruptRecordError(unreadable) : belowSafePoint;
  }

  /// The read options of a request. A stale read ignores locks, because data below the safe ts can
  /// no longer change; see [ReadFrom.Stale].
  public static MvccReadOptions readOptions(Context context, long timestamp) {
    return readOptions(context, timestamp, false);
  }

  /// With `needsCommitTs`, locks of committed transactions also block the read until they are
  /// resolved, because a lock does not carry the commit ts.
  static MvccReadOptions readOptions(Context context, long timestamp, boolean needsCommitTs) {
    var isolation =
        switch (context.getIsolationLevel()) {
          case SI, UNRECOGNIZED ->
              context.getStaleRead()
                  ? MvccReadOptions.Isolation.READ_COMMITTED
                  : MvccReadOptions.Isolation.SNAPSHOT;
          case RC -> MvccReadOptions.Isolation.READ_COMMITTED;
          case RCCheckTS -> MvccReadOptions.Isolation.READ_COMMITTED_CHECKED;
        };
    return new MvccReadOptions(
        timestamp,
        isolation,
        new HashSet<>(context.getResolvedLocksList()),
        needsCommitTs ? Set.of() : new HashSet<>(context.getCommittedLocksList()));
  }

  /// The key error for a read result, or null.
  public static @Nullable KeyError keyError(Key key, GetResult found, MvccReadOptions options) {
    return switch (found) {
      case GetResult.Locked(var lock) -> KeyErrors.locked(key, lock);
      case GetResult.NewerVersion(var version) ->
          KeyErrors.conflict(
              key, options.timestamp(), NO_PRIMARY, version, WriteConflict.Reason.RcCheckTs);
      case GetResult.Value _, GetResult.NotFound _ -> null;
    };
  }
}

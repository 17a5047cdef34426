package dev.cairn.server.txn;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.ReadFrom;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.RegionContext;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.command.KeyErrors;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.replica.ReplicaReadLockChecker;
import dev.cairn.server.admission.Hold;
import dev.cairn.server.error.ErrorMapper;
import dev.cairn.server.operation.Answer;
import dev.cairn.server.operation.Checks;
import dev.cairn.server.operation.Reading;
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
record ReadParts(
    Reading reading,
    ConcurrencyManager memory,
    LatestWriteCache newest,
    TxnRules rules,
    MaxTsGuard guard) {
  private static final byte[] NO_PRIMARY = {};

  /// A read that targets the leader by default and turns a corrupt record into a key error.
  interface Reader<R> extends Reading.Reader<R> {
    /// Performs the read, adding results to `hold` as they are found.
    R find(RegionView view, Hold hold);

    /// Builds a response that carries only `error`.
    R failed(KeyError error);

    @Override
    default R read(RegionView view, Hold hold) {
      try {
        return find(view, hold);
      } catch (RecordException unreadable) {
        return failed(unreadable(unreadable));
      }
    }

    @Override
    default RegionContext address(Context context) {
      return Checks.addressOfLeader(context);
    }

    @Override
    default R refused(RegionError error) {
      return error instanceof RegionError.ReadHeld(_, var why)
          ? failed(ReplicaReadLockChecker.toKeyError(why))
          : refused(ErrorMapper.regionError(error));
    }
  }

  /// Runs a read that raises max_ts to `maxTs` on the read pool.
  <R> void read(Context context, long maxTs, long bytes, Reader<R> reader, Answer<R> answer) {
    var checked =
        new MaxTsGuard.Request(
            context,
            maxTs,
            bytes,
            error -> answer.send(reader.failed(error)),
            error -> answer.send(reader.refused(error)));
    guard.run(checked, () -> reading.read(context, bytes, reader, answer));
  }

  /// The timestamp to validate against PD. A stale read is already bounded by the resolved
  /// timestamp.
  static long maxTs(Context context, long timestamp) {
    return context.getStaleRead() ? 0 : timestamp;
  }

  /// Targets the replicas that may serve `ranges` at `timestamp`: the leader, or any replica for a
  /// stale read or replica read.
  static RegionContext address(Context context, long timestamp, List<KeyRange> ranges) {
    if (context.getStaleRead()) {
      return Checks.address(context, new ReadFrom.Past(timestamp)).at(timestamp);
    }
    if (!context.getReplicaRead()) {
      return Checks.addressOfLeader(context).at(timestamp);
    }
    // A read at isolation level RC ignores locks, so the leader need not check its ranges.
    boolean mindsLocks = context.getIsolationLevel() != IsolationLevel.RC;
    var intent = new ReadIntent(timestamp, mindsLocks ? ranges : List.of());
    return Checks.address(context, new ReadFrom.AnyReplica(intent)).at(timestamp);
  }

  /// The range that contains only `key`.
  static KeyRange only(Key key) {
    return new KeyRange(key, key.next());
  }

  /// The key error for a record that cannot be decoded.
  static KeyError unreadable(RecordException unreadable) {
    return KeyErrors.abort(String.valueOf(unreadable.getMessage()));
  }

  /// The read options of a request. A stale read ignores locks, because data below the safe ts can
  /// no longer change; see [ReadFrom.Past].
  static MvccReadOptions at(Context context, long timestamp) {
    return at(context, timestamp, false);
  }

  /// With `needsCommitTs`, locks of committed transactions also block the read until they are
  /// resolved, because a lock does not carry the commit ts.
  static MvccReadOptions at(Context context, long timestamp, boolean needsCommitTs) {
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
  static @Nullable KeyError error(Key key, GetResult found, MvccReadOptions at) {
    return switch (found) {
      case GetResult.Locked(var lock) -> KeyErrors.locked(key, lock);
      case GetResult.NewerVersion(var version) ->
          KeyErrors.conflict(
              key, at.timestamp(), NO_PRIMARY, version, WriteConflict.Reason.RcCheckTs);
      case GetResult.Value _, GetResult.NotFound _ -> null;
    };
  }
}

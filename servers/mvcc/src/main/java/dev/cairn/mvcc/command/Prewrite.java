package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.SharedLock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import org.jspecify.annotations.Nullable;

/// The first phase of a commit: locks each key with its new value, unless it is locked or has a
/// write conflict.
///
/// | mode | effect |
/// |---|---|
/// | 2PC | writes locks; the client gets a commit ts from PD and sends `KvCommit` |
/// | async commit | committed once all locks exist, at their highest min_commit_ts |
/// | 1PC | the request holds all keys and commits them directly |
///
/// In an async commit the primary lock lists the secondaries. A request with a shared lock uses
/// 2PC, since two holders must not commit at the same ts.
///
/// If a min_commit_ts would exceed `max_commit_ts`, or max_ts is not synced with PD, async commit
/// and 1PC fall back to 2PC and the response has no timestamp. A request without `max_commit_ts` is
/// refused instead. Conflicting locks are reported together, up to 2 MiB. Any other error ends the
/// request immediately, except a failed assertion, which is reported only if no fatal error
/// follows. Nothing is written on error.
///
/// Source: Peng and Dabek, "Large-scale Incremental Processing Using Distributed Transactions and
/// Notifications", OSDI 2010, section 2.2; the extensions are TiKV's.
public final class Prewrite implements Command<PrewriteResponse> {
  private static final long LOCK_ERROR_BYTES_MAX = 2 << 20;

  private final PrewriteRequest request;
  private final long generation;
  private final List<Key> keys;
  private final Set<Key> distinctKeys;

  public Prewrite(PrewriteRequest request) {
    this(request, 0);
  }

  /// For one flush of a pipelined transaction; `generation` is 0 for an ordinary prewrite.
  Prewrite(PrewriteRequest request, long generation) {
    this.request = request;
    this.generation = generation;
    this.keys = new ArrayList<>(request.getMutationsCount());
    for (var mutation : request.getMutationsList()) {
      keys.add(TxnProtoConverter.toStored(mutation.getKey()));
    }
    this.distinctKeys = keys.size() == 1 ? Set.of(keys.getFirst()) : new LinkedHashSet<>(keys);
  }

  @Override
  public Set<Key> keys() {
    return distinctKeys;
  }

  @Override
  public boolean needsMaxTsSync() {
    return request.getUseAsyncCommit() || request.getTryOnePc();
  }

  @Override
  public boolean writesValues() {
    for (var mutation : request.getMutationsList()) {
      if (mutation.getOp() == Op.Put || mutation.getOp() == Op.Insert) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean createsSharedLock() {
    for (int i = 0; i < keys.size(); i++) {
      if (isShared(i)) {
        return true;
      }
    }
    return false;
  }

  private boolean isShared(int index) {
    return request.getMutations(index).getOpValue() == Op.SharedLock_VALUE;
  }

  @Override
  public long maxTs() {
    long readTs = Timestamps.maxConcrete(request.getStartVersion(), request.getForUpdateTs());
    return Timestamps.maxConcrete(readTs, needsMaxTsSync() ? request.getMinCommitTs() : 0);
  }

  @Override
  public PrewriteResponse run(MvccTxn txn) {
    String invalid = validate();
    if (invalid != null) {
      return errorResponse(KeyErrors.abort(invalid));
    }
    var minCommitTs = new MinCommitTs(needsMaxTsSync() && !createsSharedLock());
    var prewritten = new ArrayList<PrewrittenKey>();
    var lockErrors = new ArrayList<KeyError>();
    KeyError assertionError = null;
    var primary = Key.of(request.getPrimaryLock().toByteArray());
    long lockErrorBytes = 0;
    for (int i = 0; i < keys.size() && lockErrorBytes < LOCK_ERROR_BYTES_MAX; i++) {
      switch (new KeyPrewrite(request, i, keys.get(i), primary, txn, minCommitTs, generation)
          .run()) {
        case KeyPrewrite.Outcome.Locked(var lock, var replacesOwnLock) ->
            prewritten.add(new PrewrittenKey(keys.get(i), lock, replacesOwnLock, isShared(i)));
        case KeyPrewrite.Outcome.Done() -> {}
        case KeyPrewrite.Outcome.Blocked(var error) -> {
          lockErrors.add(error);
          lockErrorBytes += error.getSerializedSize();
        }
        case KeyPrewrite.Outcome.AssertionViolated(var error) ->
            assertionError = assertionError == null ? error : assertionError;
        case KeyPrewrite.Outcome.Failed(var error) -> {
          txn.discardChanges();
          return errorResponse(error);
        }
        case KeyPrewrite.Outcome.AlreadyCommitted(long commitTs) -> {
          txn.discardChanges();
          return buildResponse(commitTs);
        }
      }
    }
    if (assertionError != null) {
      txn.discardChanges();
      return errorResponse(assertionError);
    }
    if (!lockErrors.isEmpty()) {
      txn.discardChanges();
      return PrewriteResponse.newBuilder().addAllErrors(lockErrors).build();
    }
    boolean onePhase = request.getTryOnePc() && minCommitTs.isKnown();
    prewritten.forEach(prewrittenKey -> prewrittenKey.write(txn, onePhase ? minCommitTs.get() : 0));
    return buildResponse(minCommitTs.get());
  }

  private @Nullable String validate() {
    if (request.getPrimaryLock().isEmpty()) {
      return "primary_lock must not be empty";
    }
    if (distinctKeys.size() < keys.size()) {
      return "duplicate key in prewrite mutations";
    }
    for (var mutation : request.getMutationsList()) {
      switch (mutation.getOp()) {
        case Put, Del, Lock, Insert -> {}
        case CheckNotExists -> {
          if (request.getForUpdateTs() != 0) {
            return "CheckNotExists is invalid in a pessimistic prewrite";
          }
        }
        case SharedLock -> {
          if (request.getForUpdateTs() == 0) {
            return "unsupported mutation type SharedLock in an optimistic prewrite";
          }
          if (mutation.getKey().equals(request.getPrimaryLock())) {
            return AcquirePessimisticLock.SHARED_PRIMARY;
          }
        }
        default -> {
          return "unsupported mutation type " + mutation.getOp() + " in prewrite";
        }
      }
    }
    return null;
  }

  private PrewriteResponse buildResponse(long timestamp) {
    return PrewriteResponse.newBuilder()
        .setMinCommitTs(request.getUseAsyncCommit() ? timestamp : 0)
        .setOnePcCommitTs(request.getTryOnePc() ? timestamp : 0)
        .build();
  }

  @Override
  public PrewriteResponse errorResponse(KeyError error) {
    return PrewriteResponse.newBuilder().addErrors(error).build();
  }

  /// A key whose lock is built but not yet written.
  private record PrewrittenKey(Key key, Lock lock, boolean replacesOwnLock, boolean isShared) {
    /// Writes the lock, or for 1PC (nonzero `commitTs`) the write record.
    void write(MvccTxn txn, long commitTs) {
      if (isShared && !replacesOwnLock) {
        txn.putHolder(key, lock);
      } else if (commitTs == 0) {
        txn.putLock(key, lock);
      } else {
        txn.putWrite(key, commitTs, CommitAction.toWriteRecord(lock, commitTs));
        if (replacesOwnLock) {
          txn.removeLock(key, lock.startTs());
        }
      }
    }
  }

  /// The transaction's min_commit_ts: the maximum over its keys.
  static final class MinCommitTs {
    private boolean enabled;
    private long value;

    MinCommitTs(boolean enabled) {
      this.enabled = enabled;
    }

    boolean isEnabled() {
      return enabled;
    }

    boolean isKnown() {
      return enabled && value != 0;
    }

    void include(long keyMinCommitTs) {
      value = Timestamps.max(value, keyMinCommitTs);
    }

    /// Falls back to 2PC, where the client gets the commit ts from PD.
    void fallBackToTwoPhase() {
      enabled = false;
    }

    /// Returns 0 for 2PC.
    long get() {
      return enabled ? value : 0;
    }
  }
}

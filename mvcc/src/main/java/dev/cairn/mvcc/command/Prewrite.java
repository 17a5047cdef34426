package dev.cairn.mvcc.command;

import dev.cairn.base.bytes.Key;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.Timestamps;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import org.jspecify.annotations.Nullable;

/// The first phase of a commit: locks each key with its new value, unless it is locked or has a
/// write conflict.
///
/// | mode | effect |
/// |---|---|
/// | 2PC | writes locks; the client gets a commit ts from PD and sends `KvCommit` |
/// | async commit | the primary lock lists the secondaries; the transaction is committed once all locks exist, at their highest min_commit_ts |
/// | 1PC | the request holds all keys and commits them directly |
///
/// If a min_commit_ts would exceed `max_commit_ts`, async commit and 1PC fall back to 2PC and the
/// response has no timestamp. All conflicting locks are reported. Any other error ends the request
/// immediately, except a failed assertion, which is reported only if no fatal error follows.
/// Nothing is written on error.
///
/// Source: Peng and Dabek, "Large-scale Incremental Processing Using Distributed Transactions and
/// Notifications", OSDI 2010, section 2.2; the extensions are TiKV's.
public final class Prewrite implements Command<PrewriteResponse> {
  private final PrewriteRequest request;
  private final long generation;
  private final List<Key> keys;
  private final Set<Key> distinct;

  public Prewrite(PrewriteRequest request) {
    this(request, 0);
  }

  /// For one flush of a pipelined transaction; `generation` is 0 for an ordinary prewrite.
  Prewrite(PrewriteRequest request, long generation) {
    this.request = request;
    this.generation = generation;
    this.keys = new ArrayList<>(request.getMutationsCount());
    for (var mutation : request.getMutationsList()) {
      keys.add(Wire.stored(mutation.getKey()));
    }
    this.distinct = keys.size() == 1 ? Set.of(keys.getFirst()) : new LinkedHashSet<>(keys);
  }

  @Override
  public Set<Key> keys() {
    return distinct;
  }

  @Override
  public boolean choosesTimestamp() {
    return request.getUseAsyncCommit() || request.getTryOnePc();
  }

  @Override
  public long maxTs() {
    long read = Timestamps.laterMoment(request.getStartVersion(), request.getForUpdateTs());
    return Timestamps.laterMoment(read, choosesTimestamp() ? request.getMinCommitTs() : 0);
  }

  @Override
  public PrewriteResponse run(Workspace work) {
    String wrong = refuse();
    if (wrong != null) {
      return refused(KeyErrors.abort(wrong));
    }
    var timestamp = new CommitBound(choosesTimestamp());
    var prewritten = new ArrayList<PrewrittenKey>();
    var obstacles = new ArrayList<KeyError>();
    KeyError surprise = null;
    for (int i = 0; i < keys.size(); i++) {
      switch (new KeyPrewrite(request, i, keys.get(i), work, timestamp, generation).run()) {
        case KeyPrewrite.Outcome.Locked(var lock, var overOwn) ->
            prewritten.add(new PrewrittenKey(keys.get(i), lock, overOwn));
        case KeyPrewrite.Outcome.Done() -> {}
        case KeyPrewrite.Outcome.Blocked(var error) -> obstacles.add(error);
        case KeyPrewrite.Outcome.Surprised(var error) ->
            surprise = surprise == null ? error : surprise;
        case KeyPrewrite.Outcome.Failed(var error) -> {
          work.changeNothing();
          return refused(error);
        }
        case KeyPrewrite.Outcome.CommittedBefore(long commitTs) -> {
          work.changeNothing();
          return answer(commitTs);
        }
      }
    }
    if (surprise != null) {
      work.changeNothing();
      return refused(surprise);
    }
    if (!obstacles.isEmpty()) {
      work.changeNothing();
      return PrewriteResponse.newBuilder().addAllErrors(obstacles).build();
    }
    boolean onePhase = request.getTryOnePc() && timestamp.isKnown();
    prewritten.forEach(one -> one.write(work, onePhase ? timestamp.get() : 0));
    return answer(timestamp.get());
  }

  private @Nullable String refuse() {
    if (request.getPrimaryLock().isEmpty()) {
      return "primary_lock must not be empty";
    }
    if (distinct.size() < keys.size()) {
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
        default -> {
          return "unsupported mutation type " + mutation.getOp() + " in prewrite";
        }
      }
    }
    return null;
  }

  private PrewriteResponse answer(long timestamp) {
    return PrewriteResponse.newBuilder()
        .setMinCommitTs(request.getUseAsyncCommit() ? timestamp : 0)
        .setOnePcCommitTs(request.getTryOnePc() ? timestamp : 0)
        .build();
  }

  @Override
  public PrewriteResponse refused(KeyError error) {
    return PrewriteResponse.newBuilder().addErrors(error).build();
  }

  /// A key whose lock is built but not yet written.
  private record PrewrittenKey(Key key, Lock lock, boolean overOwn) {
    /// Writes the lock, or for 1PC (nonzero `commitTs`) the write record.
    void write(Workspace work, long commitTs) {
      if (commitTs == 0) {
        work.putLock(key, lock);
      } else {
        work.putRecord(key, commitTs, Committing.record(lock, commitTs));
        if (overOwn) {
          work.removeLock(key);
        }
      }
    }
  }

  /// The transaction's min_commit_ts: the maximum over its keys.
  static final class CommitBound {
    private boolean wanted;
    private long bound;

    CommitBound(boolean wanted) {
      this.wanted = wanted;
    }

    boolean isWanted() {
      return wanted;
    }

    boolean isKnown() {
      return wanted && bound != 0;
    }

    void include(long keyBound) {
      bound = Timestamps.later(bound, keyBound);
    }

    /// Falls back to 2PC, where the client gets the commit ts from PD.
    void giveUp() {
      wanted = false;
    }

    /// Returns 0 for 2PC.
    long get() {
      return wanted ? bound : 0;
    }
  }
}

package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.client.txn.CommitOutcome.Committed;
import dev.cairn.client.txn.CommitOutcome.RolledBack;
import dev.cairn.client.txn.CommitOutcome.Unknown;
import dev.cairn.client.txn.Regions.Asking;
import dev.cairn.client.txn.Regions.Attempt;
import dev.cairn.client.txn.Regions.Next;
import dev.cairn.client.txn.Regions.Part;
import dev.cairn.net.channel.Deadline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteRequest.PessimisticAction;
import kvproto.kvrpcpb.PrewriteResponse;
import org.jspecify.annotations.Nullable;

/// Commits one transaction. Single use.
///
/// | keys | protocol | commit point |
/// |---|---|---|
/// | all in one Region | 1PC | the prewrite is applied |
/// | few | async commit | all locks are written |
/// | many | 2PC | the primary key is committed, at a timestamp from PD |
///
/// Every request is retried if its response is lost. The outcome is unknown only if a request that
/// could have committed the transaction is unanswered when retries end.
final class Committer {
  private final Regions regions;
  private final LockResolver locks;
  private final TxnConfig config;
  private final Pulse pulse;
  private final Draft draft;
  private final boolean isAsync;

  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private final AtomicLong commitTs = new AtomicLong();

  /// The number of unanswered requests that may have committed the transaction.
  private final AtomicInteger open = new AtomicInteger();

  private final AtomicBoolean isSeenTo = new AtomicBoolean();
  private volatile boolean isOvertaken;
  private volatile boolean isAborted;
  private volatile boolean isPlain;
  private volatile boolean isOnePhase;
  private long earliest;

  /// The results of the prewrites sent as soon as the start ts arrived.
  private List<Part<PrewriteResponse>> first = List.of();

  /// The error that left those results unknown.
  private @Nullable CairnException broken;

  Committer(Regions regions, LockResolver locks, TxnConfig config, Pulse pulse, Draft draft) {
    this.regions = regions;
    this.locks = locks;
    this.config = config;
    this.pulse = pulse;
    this.draft = draft;
    this.isAsync = draft.mutations().size() <= config.asyncCommitKeysMax();
    this.isPlain = !isAsync;
    this.earliest = draft.startTs() + 1;
  }

  /// Gets a start ts and immediately prewrites `keys`.
  ///
  /// @param beginning creates the committer for a start ts; must not block
  static Committer open(
      Regions regions,
      Collection<ByteString> keys,
      Function<Long, Committer> beginning,
      Deadline deadline) {
    // Set to empty once the caller stops waiting, so that a late timestamp cannot start the
    // transaction.
    var begun = new AtomicReference<@Nullable Optional<Committer>>();
    Function<Long, Asking<PrewriteRequest>> opening =
        timestamp -> {
          var committer = beginning.apply(timestamp);
          if (!begun.compareAndSet(null, Optional.of(committer))) {
            throw new CairnException(
                ErrorCode.REQUEST_FAILED, "transaction aborted before it got a start_ts");
          }
          return committer::opening;
        };
    try {
      Consumer<List<PrewriteResponse>> aside =
          answers -> Objects.requireNonNull(begun.get()).ifPresent(one -> one.settle(answers));
      var first = regions.open(keys, Rpc.PREWRITE, opening, aside, deadline);
      var committer = Invariant.present(begun.get(), "the started committer").orElseThrow();
      first.forEach(part -> committer.count(part.keys(), part.attempt()));
      committer.first = first;
      return committer;
    } catch (CairnException failed) {
      if (begun.compareAndSet(null, Optional.empty())) {
        throw failed;
      }
      var committer = Invariant.present(begun.get(), "the started committer").orElseThrow();
      committer.breakOff(failed);
      return committer;
    }
  }

  /// Records a failure after which prewrites may be in flight or may still be sent.
  private void breakOff(CairnException why) {
    broken = why;
    open.addAndGet(isAsync || config.onePhase() ? 1 : 0);
  }

  private PrewriteRequest opening(Context.Builder context, List<ByteString> keys) {
    open.addAndGet(decisive(keys));
    return request(keys).setContext(context).build();
  }

  CommitOutcome run(Deadline deadline) {
    try {
      // A store's commit ts reflects only reads of its own keys, so linearizability needs a ts from
      // PD.
      boolean storesChoose = isAsync || config.onePhase();
      boolean asks = storesChoose && config.inOrderOfTime() && !draft.beginsNow();
      if (asks) {
        earliest = regions.timestamp(deadline) + 1;
      }
      regions.everywhere(
          left(deadline), deadline, (place, keys) -> prewrite(place, keys, deadline));
    } catch (CairnException late) {
      failure.compareAndSet(null, text(late));
      return open.get() > 0 ? new Unknown(text(late)) : undone(text(late));
    }
    var why = failure.get();
    if (why != null) {
      // An abort, such as for the GC safe point, says nothing about an unanswered earlier attempt.
      return isAborted && hasLostAnswers() ? new Unknown(why) : undone(why);
    }
    if (isOnePhase) {
      return new Committed(commitTs.get());
    }
    if (isPlain) {
      return commitPrimary(deadline);
    }
    long decided = commitTs.get();
    commitLocks(decided);
    return new Committed(decided);
  }

  /// Starts committing the locks if these responses alone commit the transaction, before the caller
  /// wakes up.
  private void settle(List<PrewriteResponse> answers) {
    long latest = 0;
    for (var answer : answers) {
      if (answer.getErrorsCount() > 0 || answer.getMinCommitTs() == 0) {
        return;
      }
      latest = Math.max(latest, answer.getMinCommitTs());
    }
    commitLocks(latest);
  }

  /// Runs once, on whichever thread gets here first, so that the caller usually avoids the cost of
  /// waking another thread.
  private void commitLocks(long at) {
    if (isSeenTo.compareAndSet(false, true)) {
      regions.later(() -> commit(keys(), at));
    }
  }

  /// Whether it failed on a write conflict: another transaction wrote one of its keys after the
  /// start ts, or rolled it back as expired.
  boolean isOvertaken() {
    return isOvertaken;
  }

  /// Whether an unanswered request may have committed it.
  boolean hasLostAnswers() {
    return open.get() > 0;
  }

  private static String text(CairnException late) {
    return String.valueOf(late.getMessage());
  }

  private List<ByteString> keys() {
    return List.copyOf(draft.mutations().keySet());
  }

  /// The keys still to prewrite.
  private Collection<ByteString> left(Deadline deadline) {
    if (broken != null) {
      throw broken;
    }
    if (first.isEmpty()) {
      return draft.mutations().keySet();
    }
    var left = new ArrayList<ByteString>();
    for (var part : first) {
      if (received(part.keys(), part.attempt(), deadline) == Next.AGAIN) {
        left.addAll(part.keys());
      }
    }
    return left;
  }

  private boolean isInOnePhase(List<ByteString> keys) {
    return config.onePhase() && keys.size() == draft.mutations().size();
  }

  /// Returns 1 if prewriting these keys may commit the transaction, otherwise 0.
  private int decisive(List<ByteString> keys) {
    return isInOnePhase(keys) || isAsync ? 1 : 0;
  }

  private Next prewrite(Place place, List<ByteString> keys, Deadline deadline) {
    // Count it before sending, because sending may throw.
    open.addAndGet(decisive(keys));
    if (failure.get() != null) {
      open.addAndGet(-decisive(keys));
      return Next.DONE;
    }
    var attempt =
        regions.ask(
            place, Rpc.PREWRITE, context -> request(keys).setContext(context).build(), deadline);
    count(keys, attempt);
    return received(keys, attempt, deadline);
  }

  /// Uncounts an attempt whose result is known.
  private void count(List<ByteString> keys, Attempt<PrewriteResponse> attempt) {
    if (!(attempt instanceof Attempt.Open<PrewriteResponse>)) {
      open.addAndGet(-decisive(keys));
    }
  }

  private Next received(
      List<ByteString> keys, Attempt<PrewriteResponse> attempt, Deadline deadline) {
    return attempt instanceof Attempt.Answered<PrewriteResponse>(var answer)
        ? prewritten(answer, isInOnePhase(keys), deadline)
        : again(deadline);
  }

  private Next again(Deadline deadline) {
    pulse.beatIfDue(draft.primary(), deadline);
    return Next.AGAIN;
  }

  private PrewriteRequest.Builder request(List<ByteString> keys) {
    boolean inOnePhase = isInOnePhase(keys);
    long lockMillis = pulse.lockMillis();
    var request =
        PrewriteRequest.newBuilder()
            .setPrimaryLock(draft.primary())
            .setStartVersion(draft.startTs())
            .setLockTtl(lockMillis)
            .setTxnSize(keys.size())
            .setMinCommitTs(earliest)
            // Bounds the commit ts if a read in the future has pushed the store's max_ts, which
            // would make the commit invisible.
            .setMaxCommitTs(draft.startTs() + (lockMillis << LockResolver.COUNTER_BITS))
            .setForUpdateTs(draft.forUpdateTs())
            .setTryOnePc(inOnePhase)
            .setUseAsyncCommit(isAsync && !inOnePhase);
    for (var key : keys) {
      request.addMutations(draft.mutations().get(key));
      if (draft.forUpdateTs() != 0) {
        request.addPessimisticActions(
            draft.locked().contains(key)
                ? PessimisticAction.DO_PESSIMISTIC_CHECK
                : PessimisticAction.DO_CONSTRAINT_CHECK);
      }
    }
    if (request.getUseAsyncCommit() && keys.contains(draft.primary())) {
      request.addAllSecondaries(
          draft.mutations().keySet().stream().filter(key -> !key.equals(draft.primary())).toList());
    }
    return request;
  }

  private Next prewritten(PrewriteResponse answer, boolean inOnePhase, Deadline deadline) {
    for (var error : answer.getErrorsList()) {
      if (!error.hasLocked()) {
        if (failure.compareAndSet(null, Reasons.text(error))) {
          isOvertaken = error.hasConflict();
          isAborted = !error.getAbort().isEmpty();
        }
        return Next.DONE;
      }
    }
    if (answer.getErrorsCount() > 0) {
      answer.getErrorsList().forEach(error -> locks.settle(error.getLocked(), 0, deadline));
      return again(deadline);
    }
    long bound = inOnePhase ? answer.getOnePcCommitTs() : answer.getMinCommitTs();
    if (bound == 0) {
      isPlain = true;
    } else {
      isOnePhase |= inOnePhase;
      commitTs.accumulateAndGet(bound, Math::max);
    }
    return Next.DONE;
  }

  /// The second phase of 2PC: committing the primary key commits the transaction.
  private CommitOutcome commitPrimary(Deadline deadline) {
    var stored = StoredKeys.of(draft.primary());
    var backoff = regions.backoff();
    boolean mayHaveHappened = false;
    try {
      long at = regions.timestamp(deadline);
      while (at < commitTs.get()) {
        // A store returned a min_commit_ts ahead of PD; wait for PD to pass it.
        regions.pause(backoff.next(), deadline);
        at = regions.timestamp(deadline);
      }
      while (true) {
        var place = regions.locate(stored, deadline);
        boolean wasOpen = mayHaveHappened;
        // Set before sending, because sending may throw.
        mayHaveHappened = true;
        var attempt = commit(place, List.of(draft.primary()), at, deadline);
        if (attempt instanceof Attempt.Answered<CommitResponse>(var answer)) {
          if (!answer.hasError()) {
            long decided = at;
            regions.later(() -> commit(keys(), decided));
            return new Committed(at);
          }
          if (!answer.getError().hasCommitTsExpired()) {
            var why = Reasons.text(answer.getError());
            return wasOpen && !answer.getError().getAbort().isEmpty()
                ? new Unknown(why)
                : undone(why);
          }
          // A reader pushed min_commit_ts above this commit ts, so earlier attempts cannot succeed
          // either.
          mayHaveHappened = false;
          at = regions.timestamp(deadline);
          continue;
        }
        mayHaveHappened = wasOpen || attempt instanceof Attempt.Open<CommitResponse>;
        pulse.beatIfDue(draft.primary(), deadline);
        regions.pause(backoff.next(), deadline);
      }
    } catch (CairnException late) {
      return mayHaveHappened ? new Unknown(text(late)) : undone(text(late));
    }
  }

  private Attempt<CommitResponse> commit(
      Place place, List<ByteString> keys, long at, Deadline deadline) {
    return regions.ask(
        place,
        Rpc.COMMIT,
        context ->
            CommitRequest.newBuilder()
                .setContext(context)
                .setStartVersion(draft.startTs())
                .setCommitVersion(at)
                .addAllKeys(keys)
                .build(),
        deadline);
  }

  /// Commits the remaining locks of a committed transaction, so that readers need not resolve them.
  private void commit(List<ByteString> keys, long at) {
    var deadline = regions.within(config.patience());
    regions.everywhere(
        keys,
        deadline,
        (place, part) ->
            commit(place, part, at, deadline) instanceof Attempt.Answered<CommitResponse>
                ? Next.DONE
                : Next.AGAIN);
  }

  private CommitOutcome undone(String why) {
    var keys = new ArrayList<>(draft.mutations().keySet());
    regions.later(
        () -> rollBack(regions, draft.startTs(), keys, regions.within(config.patience())));
    return new RolledBack(why);
  }

  private static void rollBack(
      Regions regions, long startTs, List<ByteString> keys, Deadline deadline) {
    regions.everywhere(
        keys,
        deadline,
        (place, part) ->
            regions.ask(
                        place,
                        Rpc.ROLLBACK,
                        context ->
                            BatchRollbackRequest.newBuilder()
                                .setContext(context)
                                .setStartVersion(startTs)
                                .addAllKeys(part)
                                .build(),
                        deadline)
                    instanceof Attempt.Answered<?>
                ? Next.DONE
                : Next.AGAIN);
  }
}

package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.routing.Attempt;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.txn.CommitOutcome.RolledBack;
import dev.cairn.client.txn.RegionGroups.Next;
import dev.cairn.client.txn.RegionGroups.RegionAction;
import dev.cairn.client.txn.RegionGroups.RequestBuilder;
import dev.cairn.client.txn.TimestampedRequests.RegionAttempt;
import dev.cairn.rpc.txn.LockInfos;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.rpc.txn.TxnStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Mutation;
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
/// A transaction whose reads need validation always uses 2PC, because the other protocols commit
/// before the client knows the commit ts. So does one of more than a MiB: after a lost prewrite, an
/// async commit could not be rolled back.
///
/// Every request is retried if its response is lost. [CommitTracker] decides the outcome.
final class Committer {
  private final RegionRequestSender sender;
  private final RegionGroups regions;
  private final LockResolver resolver;
  private final TxnConfig config;
  private final TxnHeartbeater heartbeater;
  private final CommitPlan plan;
  private final boolean isAsync;
  private final boolean isLarge;

  /// A large transaction has a hashed copy, since a search of the sorted map compares many keys.
  private final Map<ByteString, Mutation> mutations;

  private final CommitTracker tracker;
  private final AtomicLong commitTs = new AtomicLong();
  private final AtomicBoolean isLockCommitStarted = new AtomicBoolean();
  private volatile boolean isTwoPhase;
  private volatile boolean isOnePhase;
  private long minCommitTs;

  /// The start ts of the transaction that a prewrite of each key has last waited for.
  private final Map<ByteString, Long> awaited = new ConcurrentHashMap<>();

  /// The keys that a large transaction has begun to prewrite.
  private final Set<ByteString> sentKeys = ConcurrentHashMap.newKeySet();

  /// The results of the prewrites sent as soon as the start ts arrived.
  private List<RegionAttempt<PrewriteResponse>> initialPrewrites = List.of();

  /// The error that left those results unknown.
  private @Nullable CairnException initialFailure;

  Committer(
      RegionRequestSender sender,
      LockResolver resolver,
      TxnConfig config,
      TxnHeartbeater heartbeater,
      CommitPlan plan) {
    this.sender = sender;
    this.regions = new RegionGroups(sender);
    this.resolver = resolver;
    this.config = plan.validator() == null ? config : config.withTwoPhaseCommit();
    this.heartbeater = heartbeater;
    this.plan = plan;
    this.isLarge = plan.isLarge();
    this.mutations = isLarge ? new HashMap<>(plan.mutations()) : plan.mutations();
    int keyCount = plan.mutations().size();
    this.isAsync = keyCount <= this.config.asyncCommitKeysMax() && (!isLarge || keyCount == 1);
    this.isTwoPhase = !isAsync;
    this.tracker = new CommitTracker(keyCount, isAsync, this.config.onePhase());
    // Readers wait for a lock without min_commit_ts instead of pushing it. Each push would cause
    // another validation, so a transaction might never commit a key that is read often.
    this.minCommitTs = plan.validator() == null ? plan.startTs() + 1 : 0;
  }

  /// Gets a start ts and immediately prewrites `keys`.
  ///
  /// @param committerFactory creates the committer for a start ts; must not block
  static Committer beginAndPrewrite(
      RegionRequestSender sender,
      Collection<ByteString> keys,
      Function<Long, Committer> committerFactory,
      CallDeadline deadline) {
    // Set to empty once the caller stops waiting, so that a late timestamp cannot start the
    // transaction.
    var started = new AtomicReference<@Nullable Optional<Committer>>();
    Function<Long, RequestBuilder<PrewriteRequest>> builderFactory =
        timestamp -> {
          var committer = committerFactory.apply(timestamp);
          if (!started.compareAndSet(null, Optional.of(committer))) {
            throw new CairnException(
                ErrorCode.REQUEST_FAILED, "transaction aborted before it got a start_ts");
          }
          return committer::initialRequest;
        };
    try {
      Consumer<List<PrewriteResponse>> onResponses =
          responses ->
              Objects.requireNonNull(started.get())
                  .ifPresent(startedCommitter -> startedCommitter.commitLocksEarly(responses));
      var initialPrewrites =
          new TimestampedRequests(sender)
              .send(keys, Rpc.PREWRITE, builderFactory, onResponses, deadline);
      var committer = Invariant.present(started.get(), "the started committer").orElseThrow();
      initialPrewrites.forEach(
          part -> committer.tracker.onPrewriteResult(part.keys().size(), part.attempt()));
      committer.initialPrewrites = initialPrewrites;
      return committer;
    } catch (CairnException failed) {
      if (started.compareAndSet(null, Optional.empty())) {
        throw failed;
      }
      var committer = Invariant.present(started.get(), "the started committer").orElseThrow();
      committer.onInitialFailure(failed);
      return committer;
    }
  }

  /// Records a failure after which prewrites may be in flight or may still be sent.
  private void onInitialFailure(CairnException reason) {
    initialFailure = reason;
    var unused = tracker.beforePrewrite(plan.mutations().size());
  }

  private PrewriteRequest initialRequest(Context.Builder context, List<ByteString> keys) {
    var unused = tracker.beforePrewrite(keys.size());
    return request(keys).setContext(context).build();
  }

  CommitTracker tracker() {
    return tracker;
  }

  /// A close of the client waits until a large commit has ended and removed its locks.
  CommitOutcome run(CallDeadline deadline) {
    return isLarge
        ? sender.cluster().delayingClose(() -> commitOrRollBack(deadline))
        : commitOrRollBack(deadline);
  }

  private CommitOutcome commitOrRollBack(CallDeadline deadline) {
    var outcome = prewriteAndCommit(deadline);
    // A needless rollback would cost a Raft write, during which the winner cannot use the key.
    if (outcome instanceof RolledBack
        && !(tracker.hasWrittenNothing() && plan.locks().forUpdateTs() == 0)) {
      rollBackAsync();
    }
    return outcome;
  }

  private CommitOutcome prewriteAndCommit(CallDeadline deadline) {
    try {
      // A store's commit ts reflects only reads of its own keys, so linearizability needs a ts from
      // PD.
      boolean storesPickCommitTs = isAsync || config.onePhase();
      boolean needsTsFromPd =
          storesPickCommitTs && config.linearizable() && !plan.startedAtCommit();
      if (needsTsFromPd || (storesPickCommitTs && plan.locks().mayBeAheadOfPd())) {
        minCommitTs = sender.timestampAtLeast(plan.locks().forUpdateTs(), deadline) + 1;
      }
      if (isLarge || plan.validator() != null) {
        heartbeater.expectKeys(plan.mutations().size());
        heartbeater.start(plan.primary());
      }
      prewriteAll(deadline);
    } catch (CairnException error) {
      return tracker.endWith(error);
    }
    if (tracker.isRefused()) {
      return tracker.endRefused();
    }
    if (isOnePhase) {
      return tracker.endCommitted(commitTs.get());
    }
    if (isTwoPhase) {
      return commitPrimary(deadline);
    }
    long finalCommitTs = commitTs.get();
    commitLocks(finalCommitTs);
    return tracker.endCommitted(finalCommitTs);
  }

  private void prewriteAll(CallDeadline deadline) {
    RegionAction action = (location, keys) -> prewrite(location, keys, deadline);
    var keys = remainingKeys(deadline);
    if (!isAsync && isLarge) {
      // Heartbeats renew only the primary lock. Without it, others would roll the transaction back.
      regions.forEachRegion(List.of(plan.primary()), this::bytes, deadline, action);
      keys = keys.stream().filter(key -> !key.equals(plan.primary())).toList();
    }
    if (!tracker.isRefused()) {
      regions.forEachRegion(keys, this::bytes, deadline, action);
    }
  }

  private Mutation mutation(ByteString key) {
    return Invariant.present(mutations.get(key), "the mutation of a key");
  }

  /// What a key adds to a prewrite's Raft entry, in which each lock has a copy of the primary key.
  private int bytes(ByteString key) {
    return mutation(key).getSerializedSize() + plan.primary().size();
  }

  /// Starts committing the locks if these responses alone commit the transaction, before the caller
  /// wakes up.
  private void commitLocksEarly(List<PrewriteResponse> responses) {
    long latest = 0;
    for (var response : responses) {
      if (response.getErrorsCount() > 0 || response.getMinCommitTs() == 0) {
        return;
      }
      latest = Math.max(latest, response.getMinCommitTs());
    }
    commitLocks(latest);
  }

  /// Runs once, on whichever thread gets here first, so that the caller usually avoids the cost of
  /// waking another thread.
  private void commitLocks(long ts) {
    if (isLockCommitStarted.compareAndSet(false, true)) {
      commitInBackground(ts);
    }
  }

  /// The keys still to prewrite.
  private Collection<ByteString> remainingKeys(CallDeadline deadline) {
    if (initialFailure != null) {
      throw initialFailure;
    }
    if (initialPrewrites.isEmpty()) {
      return plan.mutations().keySet();
    }
    var remaining = new ArrayList<ByteString>();
    for (var part : initialPrewrites) {
      if (onPrewriteAttempt(part.keys(), part.attempt(), deadline) == Next.RETRY) {
        remaining.addAll(part.keys());
      }
    }
    return remaining;
  }

  private boolean isInOnePhase(List<ByteString> keys) {
    return config.onePhase() && keys.size() == plan.mutations().size();
  }

  private Next prewrite(RegionLocation location, List<ByteString> keys, CallDeadline deadline) {
    if (isLarge && !tracker.isRefused()) {
      if (sender.cluster().isClosing()) {
        throw new UnavailableException("the client is closed", null);
      }
      sentKeys.addAll(keys);
    }
    if (!tracker.beforePrewrite(keys.size())) {
      return Next.DONE;
    }
    Attempt<PrewriteResponse> attempt;
    try {
      attempt =
          sender.sendOnce(
              location,
              Rpc.PREWRITE,
              context -> request(keys).setContext(context).build(),
              deadline);
    } catch (RejectedException notExecuted) {
      tracker.onPrewriteNotExecuted(keys.size());
      throw notExecuted;
    }
    tracker.onPrewriteResult(keys.size(), attempt);
    return onPrewriteAttempt(keys, attempt, deadline);
  }

  private Next onPrewriteAttempt(
      List<ByteString> keys, Attempt<PrewriteResponse> attempt, CallDeadline deadline) {
    var response = attempt.response();
    return response == null
        ? retry(deadline)
        : onPrewriteResponse(response, isInOnePhase(keys), deadline);
  }

  private Next retry(CallDeadline deadline) {
    heartbeater.heartbeatIfDue(plan.primary(), deadline);
    return Next.RETRY;
  }

  private PrewriteRequest.Builder request(List<ByteString> keys) {
    boolean inOnePhase = isInOnePhase(keys);
    long lockMillis = heartbeater.lockTtlMillis();
    var request =
        PrewriteRequest.newBuilder()
            .setPrimaryLock(plan.primary())
            .setStartVersion(plan.startTs())
            .setLockTtl(lockMillis)
            .setTxnSize(isLarge ? plan.mutations().size() : keys.size())
            .setMinCommitTs(minCommitTs)
            // Bounds the commit ts if a read in the future has pushed the store's max_ts, which
            // would make the commit invisible.
            .setMaxCommitTs(plan.startTs() + Timestamps.ofMillis(lockMillis))
            .setForUpdateTs(plan.locks().forUpdateTs())
            .setTryOnePc(inOnePhase)
            .setUseAsyncCommit(isAsync && !inOnePhase);
    for (var key : keys) {
      long expectedTs = plan.locks().expectedTs().getOrDefault(key, 0L);
      if (expectedTs != 0) {
        request
            .addForUpdateTsConstraintsBuilder()
            .setIndex(request.getMutationsCount())
            .setExpectedForUpdateTs(expectedTs);
      }
      request.addMutations(mutation(key));
      if (plan.locks().forUpdateTs() != 0) {
        request.addPessimisticActions(
            plan.locks().keys().contains(key)
                ? PessimisticAction.DO_PESSIMISTIC_CHECK
                : PessimisticAction.DO_CONSTRAINT_CHECK);
      }
    }
    if (request.getUseAsyncCommit() && keys.contains(plan.primary())) {
      request.addAllSecondaries(
          plan.mutations().keySet().stream().filter(key -> !key.equals(plan.primary())).toList());
    }
    return request;
  }

  private Next onPrewriteResponse(
      PrewriteResponse response, boolean inOnePhase, CallDeadline deadline) {
    for (var error : response.getErrorsList()) {
      if (!error.hasLocked() || (hasQueue(error.getLocked()) && !mayStillCommit())) {
        return fail(error);
      }
    }
    if (response.getErrorsCount() > 0) {
      return onLocked(response.getErrorsList(), deadline);
    }
    long storeTs = inOnePhase ? response.getOnePcCommitTs() : response.getMinCommitTs();
    if (storeTs == 0) {
      isTwoPhase = true;
    } else {
      isOnePhase |= inOnePhase;
      commitTs.accumulateAndGet(storeTs, Math::max);
    }
    return Next.DONE;
  }

  private Next onLocked(List<KeyError> errors, CallDeadline deadline) {
    for (var txn : TxnLocks.byTransaction(errors.stream().map(KeyError::getLocked).toList())) {
      if (resolver.resolve(txn, deadline) instanceof TxnStatus.Alive) {
        plan.lockWaits().check(txn.checked().getKey());
        var ahead = txn.locks().stream().filter(this::mustYield).findFirst();
        if (ahead.isPresent()) {
          return fail(KeyError.newBuilder().setLocked(ahead.get()).build());
        }
      }
    }
    return retry(deadline);
  }

  /// Prewrites have no deadlock detection, so only the younger of two transactions waits for the
  /// other. The holder of a pessimistic lock may be waiting for another key of this one, whatever
  /// its age. After a lost response it always waits: that request may still commit it.
  private boolean mustYield(LockInfo lock) {
    boolean mayDeadlock =
        lock.getLockVersion() > plan.startTs()
            || (LockInfos.isPessimistic(lock) && plan.mutations().size() > 1);
    return mayDeadlock && !mayStillCommit();
  }

  /// With validation, a prewrite cannot commit the transaction.
  private boolean mayStillCommit() {
    return tracker.hasLostPrewrite() && plan.validator() == null;
  }

  /// A queue hands the lock from one transaction to the next, so a prewrite would wait in vain.
  private boolean hasQueue(LockInfo lock) {
    var previous = awaited.put(lock.getKey(), lock.getLockVersion());
    boolean hasNewHolder = previous != null && previous != lock.getLockVersion();
    return lock.getLockForUpdateTs() != 0
        && lock.getSharedLockInfosCount() == 0
        && (hasNewHolder || plan.isHot().test(lock.getKey()));
  }

  private Next fail(KeyError error) {
    tracker.onKeyError(error);
    return Next.DONE;
  }

  /// The second phase of 2PC: committing the primary key commits the transaction. An unanswered
  /// prewrite may have done that already, at another timestamp.
  private CommitOutcome commitPrimary(CallDeadline deadline) {
    var stored = sender.codec().toStored(plan.primary());
    var backoff = sender.backoff();
    tracker.beginSecondPhase();
    try {
      long ts =
          sender.timestampAtLeast(
              Math.max(commitTs.get(), plan.locks().forUpdateTs() + 1), deadline);
      validateReads(ts, deadline);
      while (true) {
        var location = sender.locate(stored, deadline);
        tracker.beforeCommit();
        var attempt = sendCommitOfPrimary(location, ts, deadline);
        tracker.onCommitResult(attempt);
        var response = attempt.response();
        if (response != null) {
          if (!response.hasError()) {
            long finalCommitTs =
                response.getCommitVersion() == 0 ? ts : response.getCommitVersion();
            commitInBackground(finalCommitTs);
            return tracker.endCommitted(finalCommitTs);
          }
          if (!response.getError().hasCommitTsExpired()) {
            tracker.onKeyError(response.getError());
            return tracker.endRefused();
          }
          tracker.onCommitTsExpired();
          ts = sender.timestamp(deadline);
          validateReads(ts, deadline);
          continue;
        }
        heartbeater.heartbeatIfDue(plan.primary(), deadline);
        sender.sleepBeforeRetry(backoff.next(), deadline);
      }
    } catch (CairnException error) {
      return tracker.endWith(error);
    }
  }

  private void validateReads(long ts, CallDeadline deadline) {
    var validator = plan.validator();
    if (validator != null) {
      validator.validate(ts, deadline);
    }
  }

  private Attempt<CommitResponse> sendCommitOfPrimary(
      RegionLocation location, long ts, CallDeadline deadline) {
    return sender.sendOnce(
        location,
        Rpc.COMMIT,
        context -> commitRequest(context, List.of(plan.primary()), ts),
        deadline);
  }

  private CommitRequest commitRequest(Context.Builder context, List<ByteString> keys, long ts) {
    return CommitRequest.newBuilder()
        .setContext(context)
        .setStartVersion(plan.startTs())
        .setCommitVersion(ts)
        .addAllKeys(keys)
        .build();
  }

  /// Commits the remaining locks of a committed transaction, so that readers need not resolve them.
  private void commitInBackground(long ts) {
    regions.cleanUp(
        plan.mutations()::keySet,
        plan.primary(),
        Rpc.COMMIT,
        (context, part) -> commitRequest(context, part, ts),
        config.timeout());
  }

  private void rollBackAsync() {
    // A rollback also writes a record for a key that has no lock.
    boolean locksOnlySentKeys = isLarge && plan.locks().forUpdateTs() == 0;
    regions.cleanUp(
        () ->
            plan.mutations().keySet().stream()
                .filter(key -> !locksOnlySentKeys || sentKeys.contains(key))
                .toList(),
        plan.primary(),
        Rpc.ROLLBACK,
        (context, part) ->
            BatchRollbackRequest.newBuilder()
                .setContext(context.setRequestSource(RequestSources.VERIFIED))
                .setStartVersion(plan.startTs())
                .addAllKeys(part)
                .build(),
        config.timeout());
  }
}

package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.Invariant;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.routing.Attempt;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.txn.RegionGroups.Next;
import dev.cairn.client.txn.RegionGroups.RegionAction;
import dev.cairn.client.txn.TimestampedRequests.RegionAttempt;
import dev.cairn.rpc.txn.LockInfos;
import dev.cairn.rpc.txn.TxnStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteRequest.PessimisticAction;
import kvproto.kvrpcpb.PrewriteResponse;
import org.jspecify.annotations.Nullable;

/// Prewrites the keys of one commit, and waits for the locks that it meets. Every request is
/// retried if its response is lost. Single use.
final class Prewriter {
  private final RegionRequestSender sender;
  private final LockResolver resolver;
  private final TxnHeartbeater heartbeater;
  private final CommitPlan plan;
  private final ProtocolSelector protocols;
  private final CommitTracker tracker;
  private final boolean isLinearizable;
  private final boolean isLarge;

  /// A large transaction has a hashed copy, since a search of the sorted map compares many keys.
  private final Map<ByteString, Mutation> mutations;

  /// The start ts of the transaction that a prewrite of each key has last waited for.
  private final Map<ByteString, Long> awaited = new ConcurrentHashMap<>();

  /// The keys that a large transaction has begun to prewrite.
  private final Set<ByteString> sentKeys = ConcurrentHashMap.newKeySet();

  /// The results of an [InlinePrewrite].
  private List<RegionAttempt<PrewriteResponse>> inlinePrewrites = List.of();

  /// The error that left those results unknown.
  private @Nullable CairnException inlineFailure;

  private long minCommitTs;

  Prewriter(
      RegionRequestSender sender,
      LockResolver resolver,
      TxnConfig config,
      TxnHeartbeater heartbeater,
      CommitPlan plan,
      ProtocolSelector protocols,
      CommitTracker tracker) {
    this.sender = sender;
    this.resolver = resolver;
    this.heartbeater = heartbeater;
    this.plan = plan;
    this.protocols = protocols;
    this.tracker = tracker;
    this.isLinearizable = config.linearizable();
    this.isLarge = plan.isLarge();
    this.mutations = isLarge ? new HashMap<>(plan.mutations()) : plan.mutations();
    // Readers wait for a lock without min_commit_ts instead of pushing it. Each push would cause
    // another validation, so a transaction might never commit a key that is read often.
    this.minCommitTs = plan.validator() == null ? plan.startTs() + 1 : 0;
  }

  PrewriteRequest inlineRequest(Context.Builder context, List<ByteString> keys) {
    var unused = tracker.beforePrewrite(keys.size());
    return request(keys).setContext(context).build();
  }

  void onInlineResults(List<RegionAttempt<PrewriteResponse>> results) {
    results.forEach(part -> tracker.onPrewriteResult(part.keys().size(), part.attempt()));
    inlinePrewrites = results;
  }

  /// Records a failure after which prewrites may be in flight or may still be sent.
  void onInlineFailure(CairnException reason) {
    inlineFailure = reason;
    var unused = tracker.beforePrewrite(plan.mutations().size());
  }

  /// Whether a rollback must cover the key. It writes a record even for a key that has no lock.
  boolean mayHaveLocked(ByteString key) {
    return !isLarge || plan.locks().forUpdateTs() != 0 || sentKeys.contains(key);
  }

  /// Returns when all keys are prewritten, or [CommitTracker#isRefused].
  void prewriteAll(CallDeadline deadline) {
    // A store's commit ts reflects only reads of its own keys, so linearizability needs a ts from
    // PD.
    boolean storesPickCommitTs = protocols.forPrewrite(mutations.size()).commitsAtPrewrite();
    boolean needsTsFromPd =
        (isLinearizable && !plan.startedAtCommit()) || plan.locks().mayBeAheadOfPd();
    if (storesPickCommitTs && needsTsFromPd) {
      minCommitTs = sender.timestampAtLeast(plan.locks().forUpdateTs(), deadline) + 1;
    }
    if (isLarge || plan.validator() != null) {
      heartbeater.expectKeys(plan.mutations().size());
      heartbeater.start(plan.primary());
    }
    var regions = new RegionGroups(sender);
    RegionAction action = (location, keys) -> prewrite(location, keys, deadline);
    var keys = remainingKeys(deadline);
    if (isLarge && !protocols.planned().commitsAtPrewrite()) {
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

  /// The keys still to prewrite.
  private Collection<ByteString> remainingKeys(CallDeadline deadline) {
    if (inlineFailure != null) {
      throw inlineFailure;
    }
    if (inlinePrewrites.isEmpty()) {
      return plan.mutations().keySet();
    }
    var remaining = new ArrayList<ByteString>();
    for (var part : inlinePrewrites) {
      if (onPrewriteAttempt(part.keys(), part.attempt(), deadline) == Next.RETRY) {
        remaining.addAll(part.keys());
      }
    }
    return remaining;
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
    return response == null ? retry(deadline) : onPrewriteResponse(response, keys.size(), deadline);
  }

  private Next retry(CallDeadline deadline) {
    heartbeater.heartbeatIfDue(plan.primary(), deadline);
    return Next.RETRY;
  }

  private PrewriteRequest.Builder request(List<ByteString> keys) {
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
            .setForUpdateTs(plan.locks().forUpdateTs());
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
    protocols.forPrewrite(keys.size()).configure(request, keys);
    return request;
  }

  private Next onPrewriteResponse(PrewriteResponse response, int keys, CallDeadline deadline) {
    for (var error : response.getErrorsList()) {
      if (!error.hasLocked() || (hasQueue(error.getLocked()) && !mayStillCommit())) {
        return fail(error);
      }
    }
    if (response.getErrorsCount() > 0) {
      return onLocked(response.getErrorsList(), deadline);
    }
    protocols.onPrewritten(keys, response);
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
}

package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.txn.RegionGroups.Next;
import dev.cairn.client.txn.RegionGroups.RegionAction;
import dev.cairn.net.txn.LockInfos;
import dev.cairn.net.txn.TxnStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import org.jspecify.annotations.Nullable;

/// Acquires and tracks one transaction's pessimistic locks. Used from the transaction's thread.
final class PessimisticLocker {
  /// The longest time that a store waits for a conflicting lock before the client retries.
  private static final long WAIT_MILLIS_MAX = 1_000;

  private final RegionRequestSender sender;
  private final RegionGroups regions;
  private final LockResolver resolver;
  private final TxnHeartbeater heartbeater;
  private final long startTs;
  private final LockWaitLimit lockWaits;

  /// Whether a reader may raise the commit ts instead of waiting for the commit.
  private final boolean isPushable;

  private final Set<ByteString> held = ConcurrentHashMap.newKeySet();

  /// All keys requested, including those whose response was lost.
  private final Set<ByteString> requested = ConcurrentHashMap.newKeySet();

  private final AtomicLong forUpdateTs = new AtomicLong();
  private @Nullable ByteString primary;

  PessimisticLocker(
      RegionRequestSender sender,
      LockResolver resolver,
      TxnHeartbeater heartbeater,
      long startTs,
      LockWaitLimit lockWaits,
      boolean isPushable) {
    this.sender = sender;
    this.regions = new RegionGroups(sender);
    this.resolver = resolver;
    this.heartbeater = heartbeater;
    this.startTs = startTs;
    this.lockWaits = lockWaits;
    this.isPushable = isPushable;
  }

  Set<ByteString> held() {
    return held;
  }

  /// The highest for_update_ts so far, or 0.
  long forUpdateTs() {
    return forUpdateTs.get();
  }

  /// The primary key, or null before the first lock request.
  @Nullable ByteString primary() {
    return primary;
  }

  /// Returns the latest values of the keys that exist, or throws [CairnException].
  Map<ByteString, ByteString> lock(List<ByteString> keys, CallDeadline deadline) {
    var primaryKey = primary == null ? PrimaryKeys.choose(keys) : primary;
    primary = primaryKey;
    requested.addAll(keys);
    var values = new ConcurrentHashMap<ByteString, ByteString>();
    var failure = new AtomicReference<@Nullable CairnException>();
    try {
      forUpdateTs.set(sender.timestamp(deadline));
      RegionAction action = (location, part) -> lock(location, part, values, failure, deadline);
      var secondaries = new LinkedHashSet<>(keys);
      if (!held.contains(primaryKey)) {
        // Lock the primary first: without its lock, others treat the transaction as dead.
        regions.forEachRegion(List.of(primaryKey), deadline, action);
        secondaries.remove(primaryKey);
      }
      regions.forEachRegion(secondaries, deadline, action);
    } catch (CairnException timeout) {
      failure.compareAndSet(null, timeout);
    }
    var reason = failure.get();
    if (reason != null) {
      throw reason;
    }
    return values;
  }

  private Next lock(
      RegionLocation location,
      List<ByteString> keys,
      Map<ByteString, ByteString> values,
      AtomicReference<@Nullable CairnException> failure,
      CallDeadline deadline) {
    if (failure.get() != null) {
      return Next.DONE;
    }
    var primaryKey = Objects.requireNonNull(primary, "set before the first lock");
    boolean hasConflicted = false;
    while (true) {
      var attempt =
          sender.sendOnce(
              location,
              Rpc.PESSIMISTIC_LOCK,
              context -> request(keys, primaryKey, deadline).setContext(context).build(),
              deadline);
      var response = attempt.response();
      if (response == null) {
        return Next.RETRY;
      }
      if (response.getErrorsCount() == 0) {
        onLocked(keys, response, values);
        heartbeater.start(primaryKey);
        return Next.DONE;
      }
      var error = response.getErrors(0);
      if (!error.hasConflict() || deadline.expired()) {
        return onKeyError(error, failure, deadline);
      }
      // A store ends a wait with a write conflict, so a series of them is one long wait.
      if (hasConflicted) {
        lockWaits.check(error.getConflict().getKey());
      }
      hasConflicted = true;
      // On a write conflict, retry with a new for_update_ts. Backing off would let other writers
      // starve this one.
      forUpdateTs.accumulateAndGet(sender.timestamp(deadline), Math::max);
    }
  }

  private PessimisticLockRequest.Builder request(
      List<ByteString> keys, ByteString primaryKey, CallDeadline deadline) {
    long ts = forUpdateTs.get();
    // The store must respond before the request times out.
    var wait = lockWaits.shorten(sender.attemptTimeout(deadline).dividedBy(2));
    long waitMillis = Math.min(WAIT_MILLIS_MAX, wait.toMillis() + 1);
    var request =
        PessimisticLockRequest.newBuilder()
            .setPrimaryLock(primaryKey)
            .setStartVersion(startTs)
            .setForUpdateTs(ts)
            .setMinCommitTs(isPushable ? ts + 1 : 0)
            .setLockTtl(heartbeater.lockTtlMillis())
            .setWaitTimeout(waitMillis)
            .setReturnValues(true);
    keys.forEach(
        key -> request.addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(key)));
    return request;
  }

  private Next onKeyError(
      KeyError error, AtomicReference<@Nullable CairnException> failure, CallDeadline deadline) {
    if (error.hasLocked()) {
      for (var lock : LockInfos.holders(error.getLocked())) {
        if (resolver.resolve(lock, 0, deadline) instanceof TxnStatus.Alive) {
          lockWaits.check(lock.getKey());
        }
      }
      return Next.RETRY;
    }
    if (error.hasConflict()) {
      deadline.recordError(KeyErrorMapper.format(error));
      return Next.RETRY;
    }
    failure.compareAndSet(null, KeyErrorMapper.toException(error));
    return Next.DONE;
  }

  private void onLocked(
      List<ByteString> keys, PessimisticLockResponse response, Map<ByteString, ByteString> values) {
    for (int i = 0; i < keys.size(); i++) {
      held.add(keys.get(i));
      if (!response.getNotFounds(i)) {
        values.put(keys.get(i), response.getValues(i));
      }
    }
  }

  /// Releases all locks in the background.
  void release(CallDeadline deadline) {
    if (primary == null) {
      return;
    }
    var keys = List.copyOf(requested);
    sender.runInBackground(() ->
        regions.sendToEachRegion(
            keys,
            Rpc.PESSIMISTIC_ROLLBACK,
            (context, part) ->
                PessimisticRollbackRequest.newBuilder()
                    .setContext(context)
                    .setStartVersion(startTs)
                    .setForUpdateTs(forUpdateTs.get())
                    .addAllKeys(part)
                    .build(),
            deadline));
  }
}

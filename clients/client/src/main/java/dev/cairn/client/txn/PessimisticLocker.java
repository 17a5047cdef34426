package dev.cairn.client.txn;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.RegionLocation;
import dev.cairn.client.txn.RegionGroups.Next;
import dev.cairn.client.txn.RegionGroups.RegionAction;
import dev.cairn.rpc.txn.TxnStatus;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.Op;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PessimisticLockWakeUpMode;
import kvproto.kvrpcpb.PessimisticRollbackRequest;
import org.jspecify.annotations.Nullable;

/// Acquires and tracks one transaction's pessimistic locks. Used from the transaction's thread.
///
/// A request for one key uses fair locking: the store grants the lock to a waiter even if the key
/// was committed after its for_update_ts, and gives the lock that commit ts instead.
final class PessimisticLocker {
  /// The longest time that a store waits for a conflicting lock before the client retries.
  private static final long WAIT_MILLIS_MAX = 1_000;

  /// The time that a wait leaves for the response and the commit. Without it, a long queue would
  /// grant each lock to a caller that is about to time out.
  private static final Duration RESERVE = Duration.ofMillis(200);

  /// A lock that changed hands more recently than this needs no check of its holder.
  private static final long HANDOVER_MILLIS_MAX = 300;

  /// A store's time for the for_update_ts constraints of a prewrite is quadratic in their number.
  private static final int FAIR_KEYS_MAX = 256;

  /// A store reports one lock for each wait. A request with this many keys could thus spend its
  /// whole timeout on the locks of one dead transaction, so it removes them together.
  private static final int MANY_KEYS = 4;

  private static final long NO_WAIT = -1;

  private final RegionRequestSender sender;
  private final RegionGroups regions;
  private final LockResolver resolver;
  private final TxnHeartbeater heartbeater;
  private final long startTs;
  private final LockWaitLimit lockWaits;

  /// Whether a reader may raise the commit ts instead of waiting for the commit.
  private final boolean isPushable;

  private final Set<ByteString> held = ConcurrentHashMap.newKeySet();

  /// The keys that may be locked, including those whose response was lost.
  private final Set<ByteString> requested = ConcurrentHashMap.newKeySet();

  private final AtomicLong forUpdateTs = new AtomicLong();

  /// The keys requested with fair locking, and the for_update_ts of their locks, or 0.
  private final Map<ByteString, Long> fairLocks = new ConcurrentHashMap<>();

  private final AtomicLong conflictTs = new AtomicLong();
  private volatile boolean hasLeftQueue;

  /// Whether the latest response named another transaction's lock.
  private volatile boolean isBlocked;

  private volatile @Nullable ByteString primary;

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

  /// Raises [#forUpdateTs] to a new timestamp from PD, which the commit ts will exceed.
  long renewForUpdateTs(CallDeadline deadline) {
    forUpdateTs.set(sender.timestampAtLeast(forUpdateTs(), deadline));
    conflictTs.set(0);
    return forUpdateTs();
  }

  /// Whether [#forUpdateTs] is another transaction's commit ts, which PD may not have reached.
  boolean isForUpdateTsFromStore() {
    return conflictTs.get() != 0 && conflictTs.get() == forUpdateTs.get();
  }

  /// Whether a call has failed because its turn did not come in time.
  boolean hasLeftQueue() {
    return hasLeftQueue;
  }

  CommitPlan.Locks forCommit() {
    return new CommitPlan.Locks(held, fairLocks, forUpdateTs(), isForUpdateTsFromStore());
  }

  /// The primary key, or null before the first lock request.
  @Nullable ByteString primary() {
    return primary;
  }

  /// Returns the latest values of the keys that exist, or throws [CairnException].
  ///
  /// @param isStartTsNew whether the start ts was obtained for this call
  Map<ByteString, ByteString> lock(
      List<ByteString> keys, boolean isStartTsNew, CallDeadline deadline) {
    var primaryKey = primary == null ? PrimaryKeys.choose(keys) : primary;
    primary = primaryKey;
    var values = new ConcurrentHashMap<ByteString, ByteString>();
    var failure = new AtomicReference<@Nullable CairnException>();
    try {
      // A fair lock succeeds with any for_update_ts that PD has reached, which saves a round trip.
      boolean keepsTs = isStartTsNew || (isFair(keys) && !isForUpdateTsFromStore());
      forUpdateTs.set(keepsTs ? Math.max(startTs, forUpdateTs()) : renewForUpdateTs(deadline));
      RegionAction action = (location, part) -> lock(location, part, values, failure, deadline);
      var secondaries = new LinkedHashSet<>(keys);
      if (!held.contains(primaryKey)) {
        // Lock the primary first: without its lock, others treat the transaction as dead.
        regions.forEachRegion(List.of(primaryKey), deadline, action);
        secondaries.remove(primaryKey);
      }
      heartbeater.expectKeys(secondaries.size());
      regions.forEachRegion(secondaries, this::lockBytes, deadline, action);
    } catch (CairnException timeout) {
      hasLeftQueue |= isBlocked && deadline.expired();
      failure.compareAndSet(null, timeout);
    }
    var reason = failure.get();
    if (reason != null) {
      throw reason;
    }
    return values;
  }

  /// Each lock has a copy of the primary key.
  private int lockBytes(ByteString key) {
    return key.size() + Objects.requireNonNull(primary, "set before the first lock").size();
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
    var due = held.isEmpty() ? lockWaits.dueBy(deadline) : deadline;
    boolean isFair = isFair(keys);
    boolean hasConflicted = false;
    while (true) {
      long ts = forUpdateTs();
      var request = request(keys, ts).setWaitTimeout(waitMillis(due)).setReturnValues(true);
      if (isFair) {
        fairLocks.putIfAbsent(keys.get(0), 0L);
        request.setWakeUpMode(PessimisticLockWakeUpMode.WakeUpModeForceLock);
      }
      var response = send(location, keys, request, deadline);
      if (response == null) {
        return Next.RETRY;
      }
      if (response.getErrorsCount() == 0) {
        readValues(keys, response, values);
        deadline.addProgress(response.getSerializedSize());
        return Next.DONE;
      }
      var error = response.getErrors(0);
      if (isQueueMoving(error.getLocked())) {
        checkTimeToQueue(error.getLocked().getKey(), due);
        continue;
      }
      if (error.hasLocked()) {
        if (!resolveHolders(error.getLocked(), keys, deadline)) {
          lockWaits.check(error.getLocked().getKey());
        }
        return Next.RETRY;
      }
      if (keys.size() > 1 && Snapshot.isAbort(error)) {
        return Next.SPLIT;
      }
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

  private boolean isFair(List<ByteString> keys) {
    return keys.size() == 1 && fairLocks.size() < FAIR_KEYS_MAX;
  }

  private static boolean isQueueMoving(LockInfo lock) {
    long millis = lock.getDurationToLastUpdateMs();
    return millis > 0 && millis < HANDOVER_MILLIS_MAX;
  }

  private void checkTimeToQueue(ByteString key, CallDeadline due) {
    lockWaits.check(key);
    if (due.remaining().compareTo(RESERVE) <= 0) {
      hasLeftQueue = true;
      throw new UnavailableException(
          "lock wait timeout exceeded: too many transactions wait for key "
              + KeyErrorMapper.formatKey(key),
          null);
    }
  }

  private long waitMillis(CallDeadline due) {
    var left = sender.attemptTimeout(due);
    var half = left.dividedBy(2);
    var wait = lockWaits.shorten(half.compareTo(RESERVE) < 0 ? half : left.minus(RESERVE));
    // The lock's TTL is fixed before the wait, and must last until the first heartbeat.
    return Math.min(WAIT_MILLIS_MAX, Comparators.min(wait, heartbeater.interval()).toMillis() + 1);
  }

  /// Locks secondary keys without waiting. Returns null, or an error such as for a key that is
  /// locked or was written after `ts`.
  @Nullable KeyError tryLockAt(List<ByteString> keys, long ts, CallDeadline deadline) {
    var failure = new AtomicReference<@Nullable KeyError>();
    regions.forEachRegion(
        keys,
        this::lockBytes,
        deadline,
        (location, part) -> {
          var response = send(location, part, request(part, ts).setWaitTimeout(NO_WAIT), deadline);
          if (response == null) {
            return Next.RETRY;
          }
          for (var error : response.getErrorsList()) {
            if (error.hasLocked() && resolveHolders(error.getLocked(), part, deadline)) {
              return Next.RETRY;
            }
            failure.compareAndSet(null, error);
          }
          return Next.DONE;
        });
    return failure.get();
  }

  /// Removes the locks of finished transactions. Returns false if a holder is still running.
  private boolean resolveHolders(LockInfo lock, List<ByteString> keys, CallDeadline deadline) {
    boolean isFree = true;
    for (var txn : TxnLocks.byTransaction(List.of(lock))) {
      isFree &=
          !(resolver.resolve(txn, keys.size() >= MANY_KEYS, deadline) instanceof TxnStatus.Alive);
    }
    return isFree;
  }

  private PessimisticLockRequest.Builder request(List<ByteString> keys, long ts) {
    var request =
        PessimisticLockRequest.newBuilder()
            .setPrimaryLock(Objects.requireNonNull(primary, "set before the first lock"))
            .setStartVersion(startTs)
            .setForUpdateTs(ts)
            .setIsFirstLock(held.isEmpty())
            .setMinCommitTs(isPushable ? ts + 1 : 0)
            .setLockTtl(heartbeater.lockTtlMillis());
    keys.forEach(
        key -> request.addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(key)));
    return request;
  }

  /// Sends one request and records its locks. Returns null if it was not served.
  private @Nullable PessimisticLockResponse send(
      RegionLocation location,
      List<ByteString> keys,
      PessimisticLockRequest.Builder request,
      CallDeadline deadline) {
    var added = keys.stream().filter(key -> !requested.contains(key)).toList();
    requested.addAll(added);
    var response =
        sender
            .sendOnce(
                location,
                Rpc.PESSIMISTIC_LOCK,
                context -> request.setContext(context).build(),
                deadline)
            .response();
    if (response == null) {
      return null;
    }
    isBlocked = response.getErrorsCount() > 0 && response.getErrors(0).hasLocked();
    if (response.getErrorsCount() > 0) {
      added.forEach(requested::remove);
    } else {
      long conflict =
          response.getResultsCount() == 0 ? 0 : response.getResults(0).getLockedWithConflictTs();
      long lockTs = Math.max(request.getForUpdateTs(), conflict);
      conflictTs.accumulateAndGet(conflict, Math::max);
      forUpdateTs.accumulateAndGet(lockTs, Math::max);
      keys.forEach(key -> fairLocks.replace(key, lockTs));
      held.addAll(keys);
      heartbeater.start(request.getPrimaryLock());
    }
    return response;
  }

  private Next onKeyError(
      KeyError error, AtomicReference<@Nullable CairnException> failure, CallDeadline deadline) {
    if (error.hasConflict()) {
      deadline.recordError(KeyErrorMapper.format(error));
      return Next.RETRY;
    }
    failure.compareAndSet(null, KeyErrorMapper.toException(error));
    return Next.DONE;
  }

  private static void readValues(
      List<ByteString> keys, PessimisticLockResponse response, Map<ByteString, ByteString> values) {
    for (int i = 0; i < keys.size(); i++) {
      if (response.getResultsCount() > 0) {
        if (response.getResults(i).getExistence()) {
          values.put(keys.get(i), response.getResults(i).getValue());
        }
      } else if (!response.getNotFounds(i)) {
        values.put(keys.get(i), response.getValues(i));
      }
    }
  }

  /// Releases all locks in the background.
  void release(Duration timeout) {
    var primaryKey = primary;
    if (primaryKey == null || requested.isEmpty()) {
      return;
    }
    var keys = List.copyOf(requested);
    regions.cleanUp(
        () -> keys,
        primaryKey,
        Rpc.PESSIMISTIC_ROLLBACK,
        (context, part) ->
            PessimisticRollbackRequest.newBuilder()
                .setContext(context)
                .setStartVersion(startTs)
                // A fair lock whose response was lost has an unknown for_update_ts.
                .setForUpdateTs(Long.MAX_VALUE)
                .addAllKeys(part)
                .build(),
        timeout);
  }
}

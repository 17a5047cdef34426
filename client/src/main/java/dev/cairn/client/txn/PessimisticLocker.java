package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.txn.RegionRequestSender.Attempt;
import dev.cairn.client.txn.RegionRequestSender.Next;
import dev.cairn.client.txn.RegionRequestSender.RegionAction;
import dev.cairn.net.channel.Deadline;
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
  /// How long a store waits for a conflicting lock before the client retries.
  private static final long WAIT_MILLIS = 1_000;

  private final RegionRequestSender sender;
  private final LockResolver resolver;
  private final TxnHeartbeater heartbeater;
  private final long startTs;
  private final Set<ByteString> held = ConcurrentHashMap.newKeySet();

  /// All keys requested, including those whose response was lost.
  private final Set<ByteString> requested = ConcurrentHashMap.newKeySet();

  private final AtomicLong forUpdateTs = new AtomicLong();
  private @Nullable ByteString primary;

  PessimisticLocker(
      RegionRequestSender sender, LockResolver resolver, TxnHeartbeater heartbeater, long startTs) {
    this.sender = sender;
    this.resolver = resolver;
    this.heartbeater = heartbeater;
    this.startTs = startTs;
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

  LockOutcome lock(List<ByteString> keys, Deadline deadline) {
    var primaryKey = primary == null ? keys.getFirst() : primary;
    primary = primaryKey;
    requested.addAll(keys);
    var values = new ConcurrentHashMap<ByteString, ByteString>();
    var failure = new AtomicReference<@Nullable String>();
    try {
      forUpdateTs.set(sender.timestamp(deadline));
      RegionAction action = (location, part) -> lock(location, part, values, failure, deadline);
      var secondaries = new LinkedHashSet<>(keys);
      if (!held.contains(primaryKey)) {
        // Lock the primary first: without its lock, others treat the transaction as dead.
        sender.forEachRegion(List.of(primaryKey), deadline, action);
        secondaries.remove(primaryKey);
      }
      sender.forEachRegion(secondaries, deadline, action);
    } catch (CairnException timeout) {
      failure.compareAndSet(null, String.valueOf(timeout.getMessage()));
    }
    var reason = failure.get();
    return reason == null ? new LockOutcome.Locked(values) : new LockOutcome.Refused(reason);
  }

  private Next lock(
      RegionLocation location,
      List<ByteString> keys,
      Map<ByteString, ByteString> values,
      AtomicReference<@Nullable String> failure,
      Deadline deadline) {
    if (failure.get() != null) {
      return Next.DONE;
    }
    var primaryKey = Objects.requireNonNull(primary, "set before the first lock");
    while (true) {
      var attempt =
          sender.sendOnce(
              location,
              Rpc.PESSIMISTIC_LOCK,
              context -> request(keys, primaryKey).setContext(context).build(),
              deadline);
      if (!(attempt instanceof Attempt.Served<PessimisticLockResponse>(var response))) {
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
      // On a write conflict, retry with a new for_update_ts. Backing off would let other writers
      // starve this one.
      forUpdateTs.accumulateAndGet(sender.timestamp(deadline), Math::max);
    }
  }

  private PessimisticLockRequest.Builder request(List<ByteString> keys, ByteString primaryKey) {
    long ts = forUpdateTs.get();
    var request =
        PessimisticLockRequest.newBuilder()
            .setPrimaryLock(primaryKey)
            .setStartVersion(startTs)
            .setForUpdateTs(ts)
            .setMinCommitTs(ts + 1)
            .setLockTtl(heartbeater.lockTtlMillis())
            .setWaitTimeout(WAIT_MILLIS)
            .setReturnValues(true);
    keys.forEach(
        key -> request.addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(key)));
    return request;
  }

  private Next onKeyError(
      KeyError error, AtomicReference<@Nullable String> failure, Deadline deadline) {
    if (error.hasLocked()) {
      var _ = resolver.resolve(error.getLocked(), 0, deadline);
      return Next.RETRY;
    }
    if (error.hasConflict()) {
      return Next.RETRY;
    }
    failure.compareAndSet(null, KeyErrorFormatter.format(error));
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
  void release(Deadline deadline) {
    if (primary == null) {
      return;
    }
    var keys = List.copyOf(requested);
    sender.runInBackground(() ->
        sender.forEachRegion(
            keys,
            deadline,
            (location, part) ->
                sender.sendOnce(
                            location,
                            Rpc.PESSIMISTIC_ROLLBACK,
                            context ->
                                PessimisticRollbackRequest.newBuilder()
                                    .setContext(context)
                                    .setStartVersion(startTs)
                                    .setForUpdateTs(forUpdateTs.get())
                                    .addAllKeys(part)
                                    .build(),
                            deadline)
                        instanceof Attempt.Served<?>
                    ? Next.DONE
                    : Next.RETRY));
  }
}

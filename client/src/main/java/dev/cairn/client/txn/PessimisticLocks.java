package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.base.error.CairnException;
import dev.cairn.client.txn.Regions.Attempt;
import dev.cairn.client.txn.Regions.Next;
import dev.cairn.client.txn.Regions.Visit;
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
final class PessimisticLocks {
  /// How long a store waits for a conflicting lock before the client retries.
  private static final long WAIT_MILLIS = 1_000;

  private final Regions regions;
  private final LockResolver locks;
  private final Pulse pulse;
  private final long startTs;
  private final Set<ByteString> held = ConcurrentHashMap.newKeySet();

  /// All keys requested, including those whose response was lost.
  private final Set<ByteString> wanted = ConcurrentHashMap.newKeySet();

  private final AtomicLong forUpdateTs = new AtomicLong();
  private @Nullable ByteString primary;

  PessimisticLocks(Regions regions, LockResolver locks, Pulse pulse, long startTs) {
    this.regions = regions;
    this.locks = locks;
    this.pulse = pulse;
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
    var first = primary == null ? keys.getFirst() : primary;
    primary = first;
    wanted.addAll(keys);
    var values = new ConcurrentHashMap<ByteString, ByteString>();
    var refusal = new AtomicReference<@Nullable String>();
    try {
      forUpdateTs.set(regions.timestamp(deadline));
      Visit visit = (place, part) -> lock(place, part, values, refusal, deadline);
      var rest = new LinkedHashSet<>(keys);
      if (!held.contains(first)) {
        // Lock the primary first: without its lock, others treat the transaction as dead.
        regions.everywhere(List.of(first), deadline, visit);
        rest.remove(first);
      }
      regions.everywhere(rest, deadline, visit);
    } catch (CairnException late) {
      refusal.compareAndSet(null, String.valueOf(late.getMessage()));
    }
    var why = refusal.get();
    return why == null ? new LockOutcome.Locked(values) : new LockOutcome.Refused(why);
  }

  private Next lock(
      Place place,
      List<ByteString> keys,
      Map<ByteString, ByteString> values,
      AtomicReference<@Nullable String> refusal,
      Deadline deadline) {
    if (refusal.get() != null) {
      return Next.DONE;
    }
    var first = Objects.requireNonNull(primary, "set before the first lock");
    while (true) {
      var attempt =
          regions.ask(
              place,
              Rpc.LOCK,
              context -> request(keys, first).setContext(context).build(),
              deadline);
      if (!(attempt instanceof Attempt.Answered<PessimisticLockResponse>(var answer))) {
        return Next.AGAIN;
      }
      if (answer.getErrorsCount() == 0) {
        take(keys, answer, values);
        pulse.keepUp(first);
        return Next.DONE;
      }
      var error = answer.getErrors(0);
      if (!error.hasConflict() || deadline.expired()) {
        return refused(error, refusal, deadline);
      }
      // On a write conflict, retry with a new for_update_ts. Backing off would let other writers
      // starve this one.
      forUpdateTs.accumulateAndGet(regions.timestamp(deadline), Math::max);
    }
  }

  private PessimisticLockRequest.Builder request(List<ByteString> keys, ByteString first) {
    long at = forUpdateTs.get();
    var request =
        PessimisticLockRequest.newBuilder()
            .setPrimaryLock(first)
            .setStartVersion(startTs)
            .setForUpdateTs(at)
            .setMinCommitTs(at + 1)
            .setLockTtl(pulse.lockMillis())
            .setWaitTimeout(WAIT_MILLIS)
            .setReturnValues(true);
    keys.forEach(
        key -> request.addMutations(Mutation.newBuilder().setOp(Op.PessimisticLock).setKey(key)));
    return request;
  }

  private Next refused(
      KeyError error, AtomicReference<@Nullable String> refusal, Deadline deadline) {
    if (error.hasLocked()) {
      var _ = locks.settle(error.getLocked(), 0, deadline);
      return Next.AGAIN;
    }
    if (error.hasConflict()) {
      return Next.AGAIN;
    }
    refusal.compareAndSet(null, Reasons.text(error));
    return Next.DONE;
  }

  private void take(
      List<ByteString> keys, PessimisticLockResponse answer, Map<ByteString, ByteString> values) {
    for (int i = 0; i < keys.size(); i++) {
      held.add(keys.get(i));
      if (!answer.getNotFounds(i)) {
        values.put(keys.get(i), answer.getValues(i));
      }
    }
  }

  /// Releases all locks in the background.
  void release(Deadline deadline) {
    if (primary == null) {
      return;
    }
    var keys = List.copyOf(wanted);
    regions.later(() ->
        regions.everywhere(
            keys,
            deadline,
            (place, part) ->
                regions.ask(
                            place,
                            Rpc.UNLOCK,
                            context ->
                                PessimisticRollbackRequest.newBuilder()
                                    .setContext(context)
                                    .setStartVersion(startTs)
                                    .setForUpdateTs(forUpdateTs.get())
                                    .addAllKeys(part)
                                    .build(),
                            deadline)
                        instanceof Attempt.Answered<?>
                    ? Next.DONE
                    : Next.AGAIN));
  }
}

package dev.cairn.server.feature.clients;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.cairn.base.env.Clock;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.rpc.txn.LockInfos;
import dev.cairn.server.feature.clients.LockHolder.Place;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import kvproto.cairnpb.DeadlockRecord;
import kvproto.cairnpb.HeldLock;
import kvproto.kvrpcpb.BatchGetRequest;
import kvproto.kvrpcpb.BatchGetResponse;
import kvproto.kvrpcpb.BatchRollbackRequest;
import kvproto.kvrpcpb.BatchRollbackResponse;
import kvproto.kvrpcpb.CommitRequest;
import kvproto.kvrpcpb.CommitResponse;
import kvproto.kvrpcpb.Context;
import kvproto.kvrpcpb.Deadlock;
import kvproto.kvrpcpb.FlushRequest;
import kvproto.kvrpcpb.FlushResponse;
import kvproto.kvrpcpb.GetRequest;
import kvproto.kvrpcpb.GetResponse;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.KvPair;
import kvproto.kvrpcpb.Mutation;
import kvproto.kvrpcpb.PessimisticLockRequest;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PrewriteRequest;
import kvproto.kvrpcpb.PrewriteResponse;
import kvproto.kvrpcpb.ScanRequest;
import kvproto.kvrpcpb.ScanResponse;
import kvproto.kvrpcpb.TxnHeartBeatRequest;
import kvproto.kvrpcpb.TxnHeartBeatResponse;
import org.jspecify.annotations.Nullable;

/// Follows the transactions that hold locks on this store, without scanning for locks. Thread-safe.
///
/// | event | effect |
/// |---|---|
/// | a lock request, a prewrite or a heartbeat succeeds | its transaction holds a lock, and its client is known |
/// | a write meets a lock | the lock's transaction holds it, and has a waiter |
/// | a read meets the same lock again after a second | the same |
/// | a commit or a rollback | its transaction is forgotten |
/// | a [#check] finds that the lock is gone | the same |
final class HeldLocks {
  static final int HOLDERS_MAX = 8192;

  private static final int REPORTED_MAX = 20;
  private static final int DEADLOCKS_MAX = 10;
  private static final int KEY_BYTES_MAX = 128;

  /// Younger locks are neither checked nor reported.
  private static final Duration AGE_MIN = Duration.ofSeconds(1);

  private final Clock clock;
  private final Map<Long, LockHolder> holders = new ConcurrentHashMap<>();

  /// The latest first. Guarded by itself.
  private final ArrayDeque<DeadlockRecord> deadlocks = new ArrayDeque<>();

  /// The sender of a request.
  private record Sender(String client, long startTs, long region) {
    Sender(String client, long startTs, Context context) {
      this(client, startTs, context.getRegionId());
    }
  }

  HeldLocks(Clock clock) {
    this.clock = clock;
  }

  /// A copy of as much of a key as a report has.
  static ByteString head(ByteString key) {
    var head = key.substring(0, Math.min(key.size(), KEY_BYTES_MAX));
    return ByteString.copyFrom(head.asReadOnlyByteBuffer());
  }

  void onResponse(String client, Message request, Message response) {
    switch (response) {
      case PrewriteResponse done
          when request instanceof PrewriteRequest prewrite && !done.hasRegionError() -> {
        var sender = new Sender(client, prewrite.getStartVersion(), prewrite.getContext());
        if (done.getOnePcCommitTs() != 0) {
          holders.remove(sender.startTs);
        } else {
          onWrite(sender, prewrite.getMutationsList(), done.getErrorsList());
        }
      }
      case PessimisticLockResponse done
          when request instanceof PessimisticLockRequest lock && !done.hasRegionError() ->
          onWrite(
              new Sender(client, lock.getStartVersion(), lock.getContext()),
              lock.getMutationsList(),
              done.getErrorsList());
      case FlushResponse done
          when request instanceof FlushRequest flush && !done.hasRegionError() ->
          onWrite(
              new Sender(client, flush.getStartTs(), flush.getContext()),
              flush.getMutationsList(),
              done.getErrorsList());
      case TxnHeartBeatResponse done
          when request instanceof TxnHeartBeatRequest beat && done.getLockTtl() != 0 ->
          onLocked(
              new Sender(client, beat.getStartVersion(), beat.getContext()), beat.getPrimaryLock());
      case CommitResponse done
          when request instanceof CommitRequest commit && !done.hasRegionError() ->
          holders.remove(commit.getStartVersion());
      case BatchRollbackResponse done
          when request instanceof BatchRollbackRequest rollback && !done.hasRegionError() ->
          holders.remove(rollback.getStartVersion());
      case GetResponse done when done.hasError() && request instanceof GetRequest get ->
          onRead(new Sender(client, get.getVersion(), get.getContext()), done.getError());
      case BatchGetResponse done when request instanceof BatchGetRequest get ->
          onRead(
              new Sender(client, get.getVersion(), get.getContext()),
              firstError(done.getError(), done.getPairsList()));
      case ScanResponse done when request instanceof ScanRequest scan ->
          onRead(
              new Sender(client, scan.getVersion(), scan.getContext()),
              firstError(done.getError(), done.getPairsList()));
      default -> {}
    }
  }

  private static KeyError firstError(KeyError ofResponse, List<KvPair> pairs) {
    for (int i = 0; i < pairs.size(); i++) {
      if (pairs.get(i).hasError()) {
        return pairs.get(i).getError();
      }
    }
    return ofResponse;
  }

  /// Reads of the latest version share one timestamp, so they cannot be told apart.
  private void onRead(Sender sender, KeyError error) {
    if (error.hasLocked() && Timestamps.isConcrete(sender.startTs)) {
      var place = new Place(sender.region, error.getLocked().getKey());
      var holder = holder(error.getLocked().getLockVersion(), place);
      if (holder != null) {
        holder.onRead(place, sender.startTs, sender.client, clock.monotonicNanos());
      }
    }
  }

  private void onWrite(Sender sender, List<Mutation> mutations, List<KeyError> errors) {
    if (errors.isEmpty() && !mutations.isEmpty()) {
      onLocked(sender, mutations.getFirst().getKey());
    }
    for (var error : errors) {
      if (error.hasLocked()) {
        var place = new Place(sender.region, error.getLocked().getKey());
        for (var lock : LockInfos.holders(error.getLocked())) {
          var holder = holder(lock.getLockVersion(), place);
          if (holder != null) {
            holder.onBlocked(place, sender.startTs, sender.client, clock.monotonicNanos());
          }
        }
      } else if (error.hasDeadlock()) {
        onDeadlock(sender, error.getDeadlock());
      }
    }
  }

  private void onLocked(Sender sender, ByteString key) {
    var holder = holder(sender.startTs, new Place(sender.region, key));
    if (holder != null) {
      holder.setClient(sender.client);
    }
  }

  /// Null if there is no room for a new one. A lock that lasts is seen again later.
  private @Nullable LockHolder holder(long startTs, Place place) {
    var known = holders.get(startTs);
    return known != null || holders.size() >= HOLDERS_MAX
        ? known
        : holders.computeIfAbsent(
            startTs, _ -> new LockHolder(startTs, place, clock.monotonicNanos()));
  }

  private void onDeadlock(Sender victim, Deadlock deadlock) {
    var holder = holders.get(deadlock.getLockTs());
    var record =
        DeadlockRecord.newBuilder()
            .setUnixMs(clock.wallMillis())
            .setKey(head(deadlock.getLockKey()))
            .setStartTs(victim.startTs)
            .setClient(victim.client)
            .setHolderTs(deadlock.getLockTs())
            .setHolderClient(holder == null ? "" : holder.client())
            .build();
    synchronized (deadlocks) {
      deadlocks.addFirst(record);
      if (deadlocks.size() > DEADLOCKS_MAX) {
        deadlocks.removeLast();
      }
    }
  }

  List<DeadlockRecord> deadlocks() {
    synchronized (deadlocks) {
      return List.copyOf(deadlocks);
    }
  }

  /// Forgets the locks that are gone. Returns those that have blocked others for longest, and then
  /// the oldest.
  ///
  /// @param isLocked whether the transaction with a start ts has a lock at a place; may block
  List<HeldLock> check(BiPredicate<Long, Place> isLocked) {
    long now = clock.monotonicNanos();
    var held = new ArrayList<HeldLock>();
    for (var holder : List.copyOf(holders.values())) {
      if (now - holder.seenNanos() < AGE_MIN.toNanos()) {
        continue;
      }
      if (isLocked.test(holder.startTs(), holder.place())) {
        held.add(holder.report(now));
      } else {
        holders.remove(holder.startTs(), holder);
      }
    }
    return held.stream()
        .sorted(
            Comparator.comparingLong(HeldLock::getBlockingMs)
                .reversed()
                .thenComparingLong(HeldLock::getStartTs))
        .limit(REPORTED_MAX)
        .toList();
  }
}

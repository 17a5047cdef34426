package dev.cairn.pd.service.locks;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.pd.service.safepoint.GcScope;
import dev.cairn.pd.service.safepoint.GcStateManager;
import dev.cairn.rpc.txn.DamagedTxnException;
import dev.cairn.rpc.txn.DecidedTxns;
import dev.cairn.rpc.txn.LockInfos;
import dev.cairn.rpc.txn.RequestSources;
import dev.cairn.rpc.txn.TxnStatus;
import dev.cairn.rpc.txn.TxnStatusResolver;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.ResolveLockRequest;
import kvproto.kvrpcpb.ScanLockRequest;
import kvproto.kvrpcpb.TxnInfo;
import org.jspecify.annotations.Nullable;

/// Scans the Regions of a GC scope once and resolves their locks up to a timestamp.
///
/// This must finish before old versions are collected. A lock's outcome is stored at the
/// transaction's primary key as an ordinary write record, and without that record part of a
/// committed transaction would be rolled back.
///
/// An old transaction may still lock a key in a Region that was already scanned. That is safe,
/// because it can no longer commit at a timestamp before the scan.
///
/// Not thread-safe.
public final class ResolveLocksTask {
  private static final int SCAN_LOCK_LIMIT = 256;

  /// A transaction with this many locks in one response is large.
  private static final int LARGE_TXN_LOCKS = SCAN_LOCK_LIMIT / 8;

  private final LockResolverClient client;
  private final LongSupplier timestamps;
  private final long maxStartTs;
  private final KeyRange range;
  private final Predicate<ByteString> inScope;
  private final DecidedTxns decidedTxns = new DecidedTxns();
  private Key nextKey;
  private boolean finished;
  private long resolvedUpTo;
  private long gcSafePoint;
  private @Nullable LongConsumer damagedTxns;

  /// Creates a task for transactions with a start ts up to `maxStartTs`. It visits the Regions in
  /// `range` and resolves the locks whose key or primary key is `inScope`.
  public ResolveLocksTask(
      LockResolverClient client,
      LongSupplier timestamps,
      long maxStartTs,
      KeyRange range,
      Predicate<ByteString> inScope) {
    this.client = client;
    this.timestamps = timestamps;
    this.maxStartTs = maxStartTs;
    this.range = range;
    this.inScope = inScope;
    this.nextKey = range.start();
    this.resolvedUpTo = maxStartTs;
  }

  /// Creates a task for the locks of one scope.
  public static ResolveLocksTask ofScope(
      LockResolverClient client,
      LongSupplier timestamps,
      long maxStartTs,
      GcStateManager states,
      GcScope scope) {
    var task =
        new ResolveLocksTask(
            client,
            timestamps,
            maxStartTs,
            scope.range(),
            key -> states.scopeOfKey(key.toByteArray()).equals(scope));
    task.releasePessimisticLocksBefore(states.state(scope).gcSafePoint());
    return task;
  }

  /// Lets the scan pass the transactions that a damaged record keeps locked, instead of failing at
  /// them. `sink` receives their start ts.
  public void skipDamaged(LongConsumer sink) {
    damagedTxns = sink;
  }

  /// Also removes the pessimistic locks from before `safePoint`, whose transactions the stores no
  /// longer let commit.
  public void releasePessimisticLocksBefore(long safePoint) {
    gcSafePoint = safePoint;
  }

  /// Once the scan has finished, the timestamp up to which all locks are resolved. A live
  /// transaction keeps it below the target.
  public long resolvedUpTo() {
    return resolvedUpTo;
  }

  /// The key at which the scan resumes.
  public Key nextKey() {
    return nextKey;
  }

  /// Continues the scan for up to `count` Regions while `shouldContinue` returns true. Returns
  /// whether it has finished. Throws [IOException] if a Region's locks cannot be resolved now; the
  /// next call retries that Region.
  public boolean run(int count, BooleanSupplier shouldContinue) throws IOException {
    for (int i = 0; i < count && !finished && shouldContinue.getAsBoolean(); i++) {
      var location = client.locate(nextKey);
      resolveLocks(location);
      nextKey = location.region().region().range().end();
      finished = nextKey.isEmpty() || !range.contains(nextKey);
    }
    return finished;
  }

  private void resolveLocks(LockResolverClient.RegionLocation location) throws IOException {
    var from = ByteString.EMPTY;
    long maxVersion = maxStartTs;
    int found;
    do {
      var request =
          ScanLockRequest.newBuilder()
              .setMaxVersion(maxVersion)
              .setStartKey(from)
              .setLimit(SCAN_LOCK_LIMIT)
              .build();
      var response = client.scanLock(location, request);
      throwOnError(response.hasError(), response.getError());
      var locks =
          response.getLocksList().stream()
              .flatMap(lock -> LockInfos.holders(lock).stream())
              .toList();
      // The result cannot pass a live transaction, so the store may leave out its other locks.
      for (long live : resolveLocks(location, locks)) {
        if (locks.stream().filter(lock -> lock.getLockVersion() == live).count() >= LARGE_TXN_LOCKS
            && Timestamps.isBefore(live - 1, maxVersion)) {
          maxVersion = live - 1;
        }
      }
      found = response.getLocksCount();
      if (found > 0) {
        var last = Key.of(response.getLocks(found - 1).getKey().toByteArray());
        from = ByteString.copyFrom(last.next().bytes());
      }
    } while (found == SCAN_LOCK_LIMIT);
  }

  /// Returns the start ts of the live transactions among the prewritten locks.
  private List<Long> resolveLocks(LockResolverClient.RegionLocation location, List<LockInfo> locks)
      throws IOException {
    var decided = new ArrayList<TxnInfo>();
    var liveTxns = new ArrayList<Long>();
    var checkedTxns = new HashSet<Long>();
    var passedTxns = new TreeSet<Long>();
    for (var lock : locks) {
      if (!inScope.test(lock.getKey()) && !inScope.test(lock.getPrimaryLock())) {
        continue;
      }
      if (LockInfos.isPessimistic(lock)) {
        // It holds no data, so it does not affect reads of old versions.
        if (Timestamps.isBefore(lock.getLockVersion(), gcSafePoint)) {
          passedTxns.add(lock.getLockVersion());
        }
        continue;
      }
      if (!checkedTxns.add(lock.getLockVersion())) {
        continue;
      }
      try {
        if (findStatus(lock) instanceof TxnStatus.Decided(long commitTs)) {
          decided.add(
              TxnInfo.newBuilder().setTxn(lock.getLockVersion()).setStatus(commitTs).build());
        } else {
          leave(lock.getLockVersion());
          liveTxns.add(lock.getLockVersion());
        }
      } catch (DamagedTxnException e) {
        onDamaged(lock.getLockVersion(), e);
      }
    }
    passedTxns.removeAll(checkedTxns);
    if (!decided.isEmpty()) {
      removeLocks(location, decided, RequestSources.VERIFIED);
    }
    if (!passedTxns.isEmpty()) {
      // Not verified: the store checks any prewritten lock that they have.
      var txns = passedTxns.stream().map(startTs -> TxnInfo.newBuilder().setTxn(startTs).build());
      removeLocks(location, txns.toList(), "");
    }
    return liveTxns;
  }

  /// Rolls back only the transaction of an expired lock, since the primary key of another may not
  /// be prewritten yet. That one is checked as of its start ts, when nothing had expired.
  private TxnStatus findStatus(LockInfo lock) throws IOException {
    var known = decidedTxns.get(lock);
    if (known != null) {
      return known;
    }
    long now = timestamps.getAsLong();
    long checkTs = LockInfos.hasExpired(lock, now) ? now : lock.getLockVersion();
    var status = new TxnStatusResolver<>(new TxnStatusRpcs(client), 0, checkTs).resolve(lock);
    decidedTxns.add(lock, status, now);
    return status;
  }

  private void removeLocks(
      LockResolverClient.RegionLocation location, List<TxnInfo> txns, String source)
      throws IOException {
    var request = ResolveLockRequest.newBuilder().addAllTxnInfos(txns);
    request.getContextBuilder().setRequestSource(source);
    var response = client.resolveLock(location, request.build());
    if (!response.getError().getCairnIsDamaged()) {
      throwOnError(response.hasError(), response.getError());
    } else if (txns.size() == 1) {
      onDamaged(txns.getFirst().getTxn(), new DamagedTxnException(response.getError()));
    } else {
      // The error does not name the transaction.
      for (var txn : txns) {
        removeLocks(location, List.of(txn), source);
      }
    }
  }

  private void onDamaged(long startTs, DamagedTxnException cause) throws DamagedTxnException {
    if (damagedTxns == null) {
      throw cause;
    }
    damagedTxns.accept(startTs);
    leave(startTs);
  }

  private void leave(long startTs) {
    resolvedUpTo = Long.compareUnsigned(startTs - 1, resolvedUpTo) < 0 ? startTs - 1 : resolvedUpTo;
  }

  private static void throwOnError(boolean hasError, KeyError error) throws IOException {
    if (hasError) {
      throw new IOException("locks cannot be resolved: " + error.toString().strip());
    }
  }
}

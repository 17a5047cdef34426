package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.RandomSource;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.command.TxnProtoConverter;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.PointGetter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.LockInfo;
import kvproto.kvrpcpb.Op;

/// A seeded random workload on one store: clients that crash, readers at new and old timestamps
/// that resolve leftover locks, replayed requests and leader changes. The
/// [SnapshotIsolationChecker] records everything.
final class RandomTransactions {
  static final List<String> KEYS = List.of("a", "b", "c", "d", "e");
  private static final int CLIENTS = 5;

  final RandomSource random;
  final SingleRegionStore region = new SingleRegionStore();
  final SnapshotIsolationChecker ledger = new SnapshotIsolationChecker();

  /// Requests that may be replayed.
  final List<Runnable> sent = new ArrayList<>();

  private final List<RandomClient> clients = new ArrayList<>();
  private long millis = 1_000;

  RandomTransactions(long seed) {
    var random = new SplittableRandom(seed);
    this.random =
        new RandomSource() {
          @Override
          public long nextLong() {
            return random.nextLong();
          }

          @Override
          public int nextInt(int bound) {
            return random.nextInt(bound);
          }
        };
  }

  boolean oneIn(int odds) {
    return random.nextInt(odds) == 0;
  }

  /// A new PD timestamp.
  long now() {
    millis++;
    return Timestamps.ofMillis(millis);
  }

  void run(int steps) {
    for (int step = 0; step < steps; step++) {
      region.pdTimestamp = now();
      step();
    }
    // All locks have expired.
    millis += 1_000_000;
    region.pdTimestamp = now();
    for (String key : KEYS) {
      assertThat(read(key, now(), true)).as("%s is free in the end", key).isTrue();
    }
    for (long commitTs : ledger.commitTimestamps()) {
      KEYS.forEach(key -> read(key, commitTs, true));
      KEYS.forEach(key -> read(key, commitTs - 1, true));
      scan(commitTs);
    }
    ledger.verify(KEYS);
    assertThat(ledger.commits()).isPositive();
  }

  private void step() {
    if (oneIn(60)) {
      region.failOver();
    } else if (oneIn(12) && !sent.isEmpty()) {
      sent.get(random.nextInt(sent.size())).run();
    } else if (oneIn(4)) {
      long at = oneIn(2) ? now() : Timestamps.ofMillis(millis - random.nextInt(100));
      read(KEYS.get(random.nextInt(KEYS.size())), at, true);
      scan(at);
    } else {
      if (clients.size() < CLIENTS) {
        clients.add(new RandomClient(this));
      }
      var client = clients.get(random.nextInt(clients.size()));
      if (oneIn(25) || !client.step()) {
        clients.remove(client);
      }
    }
  }

  /// Reads, resolving locks until none blocks or one cannot be resolved; true if the read
  /// completed.
  boolean read(String key, long at, boolean resolvesLocks) {
    var resolved = new HashSet<Long>();
    for (int tries = 0; tries < 10; tries++) {
      try (var read =
          new PointGetter(
              region.kv.engine,
              region.memory,
              region.newest,
              new MvccReadOptions(at, MvccReadOptions.Isolation.SNAPSHOT, resolved, Set.of()))) {
        switch (read.get(SingleRegionStore.stored(key))) {
          case GetResult.Value(var bytes, _) -> {
            ledger.recordRead(at, key, new String(bytes, StandardCharsets.UTF_8));
            return true;
          }
          case GetResult.NotFound() -> {
            ledger.recordRead(at, key, SnapshotIsolationChecker.GONE);
            return true;
          }
          case GetResult.Locked(var lock) -> {
            if (!resolvesLocks
                || !resolveLock(
                    TxnProtoConverter.lockInfo(SingleRegionStore.stored(key), lock),
                    at,
                    resolved)) {
              return false;
            }
          }
          case GetResult.NewerVersion _ -> throw new AssertionError("unexpected RcCheckTs result");
        }
      }
    }
    return false;
  }

  private void scan(long at) {
    boolean up = oneIn(2);
    String all = up ? region.readAt(at).scan() : region.readAt(at).scanBackward();
    for (String key : KEYS) {
      int place = (" " + all).indexOf(" " + key + "=");
      String rest = place < 0 ? SnapshotIsolationChecker.GONE : all.substring(place + 2);
      if (!rest.startsWith("locked")) {
        ledger.recordRead(at, key, rest.split(" ", 2)[0]);
      }
    }
  }

  /// Checks a blocking lock's transaction and resolves the lock. False if it is alive and still
  /// blocks.
  boolean resolveLock(LockInfo lock, long reader, Set<Long> resolved) {
    return resolveLock(lock, reader, resolved, false);
  }

  private boolean resolveLock(LockInfo lock, long reader, Set<Long> resolved, boolean asSync) {
    String primary = KeyErrorText.text(lock.getPrimaryLock());
    String key = KeyErrorText.text(lock.getKey());
    long start = lock.getLockVersion();
    var txn = region.txn(start);
    boolean isPessimistic = lock.getLockType() == Op.PessimisticLock;
    var status =
        txn.status(
            primary,
            ask ->
                ask.setCallerStartTs(reader)
                    .setCurrentTs(now())
                    .setRollbackIfNotExist(hasExpired(lock))
                    .setResolvingPessimisticLock(isPessimistic)
                    .setVerifyIsPrimary(true)
                    .setForceSyncCommit(asSync));
    if (status.hasError()) {
      assertThat(KeyErrorText.of(status.getError())).startsWith("nothing known");
      return false;
    }
    if (status.getLockTtl() != 0) {
      if (status.getLockInfo().getUseAsyncCommit() && !asSync) {
        return hasExpired(status.getLockInfo())
            && resolveAsyncCommit(status.getLockInfo(), lock, reader, resolved);
      }
      boolean isPushed = status.getAction() == Action.MinCommitTSPushed;
      if (isPushed) {
        resolved.add(start);
      }
      return isPushed;
    }
    switch (status.getAction()) {
      case TTLExpirePessimisticRollback, LockNotExistDoNothing -> txn.unlocks(-1, key);
      default -> {
        long commitTs = status.getCommitVersion();
        decided(start, commitTs);
        assertThat(txn.resolve(commitTs, key)).isEmpty();
      }
    }
    return true;
  }

  private boolean resolveAsyncCommit(
      LockInfo primary, LockInfo blocking, long reader, Set<Long> resolved) {
    long start = primary.getLockVersion();
    var keys = primary.getSecondariesList().stream().map(KeyErrorText::text).toArray(String[]::new);
    var response = region.txn(start).secondaries(keys);
    long commitTs = response.getCommitTs();
    if (commitTs == 0 && response.getLocksCount() == keys.length) {
      if (!response.getLocksList().stream().allMatch(LockInfo::getUseAsyncCommit)) {
        return resolveLock(blocking, reader, resolved, true);
      }
      commitTs = primary.getMinCommitTs();
      for (var lock : response.getLocksList()) {
        commitTs = Timestamps.max(commitTs, lock.getMinCommitTs());
      }
    }
    decided(start, commitTs);
    assertThat(region.txn(start).resolve(commitTs, KeyErrorText.text(primary.getKey()))).isEmpty();
    assertThat(region.txn(start).resolve(commitTs, keys)).isEmpty();
    return true;
  }

  private void decided(long start, long commitTs) {
    if (commitTs == 0) {
      ledger.rolledBack(start);
    } else {
      ledger.committed(start, commitTs);
    }
  }

  private boolean hasExpired(LockInfo lock) {
    return Timestamps.physicalMillis(lock.getLockVersion()) + lock.getLockTtl() < millis;
  }
}

package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import kvproto.kvrpcpb.KeyError;
import kvproto.kvrpcpb.PessimisticLockResponse;
import kvproto.kvrpcpb.PrewriteRequest.PessimisticAction;
import kvproto.kvrpcpb.PrewriteResponse;
import org.jspecify.annotations.Nullable;

/// Runs one random transaction step by step; it may be abandoned at any step.
final class RandomClient {
  private static final int TTL_MILLIS_MAX = 60;

  private final RandomTransactions world;
  private final long startTs;
  private final Mode mode;
  private final boolean isPessimistic;
  private final long ttlMillis;
  private final Map<String, String> values = new TreeMap<>();
  private final Map<String, Long> checkedAt = new HashMap<>();
  private final Map<String, Long> bounds = new HashMap<>();
  private final List<String> toLock = new ArrayList<>();
  private final List<String> toPrewrite;
  private final String primary;
  private long forUpdateTs;
  private boolean isTwoPhases;
  private long commitTs;

  private enum Mode {
    TWO_PHASES,
    ASYNC,
    ONE_PHASE
  }

  RandomClient(RandomTransactions world) {
    this.world = world;
    this.startTs = world.now();
    this.mode = Mode.values()[world.random.nextInt(3)];
    this.isTwoPhases = mode == Mode.TWO_PHASES;
    this.isPessimistic = world.oneIn(2);
    this.ttlMillis = 1L + world.random.nextInt(TTL_MILLIS_MAX);
    this.forUpdateTs = isPessimistic ? startTs : 0;
    int count = 1 + world.random.nextInt(4);
    while (values.size() < count) {
      String key =
          RandomTransactions.KEYS.get(world.random.nextInt(RandomTransactions.KEYS.size()));
      values.put(key, value(key));
    }
    this.toPrewrite = new ArrayList<>(values.keySet());
    this.primary = toPrewrite.get(world.random.nextInt(count));
    for (String key : toPrewrite) {
      if (!isPessimistic) {
        checkedAt.put(key, startTs);
      } else if (key.equals(primary) || !world.oneIn(4)) {
        toLock.add(key);
      }
    }
    world.ledger.recordStart(startTs, new SnapshotIsolationChecker.WriteSet(values, checkedAt));
  }

  private String value(String key) {
    return switch (world.random.nextInt(8)) {
      case 0 -> SnapshotIsolationChecker.GONE;
      case 1 -> SnapshotIsolationChecker.UNCHANGED;
      case 2 -> key + startTs + "x".repeat(300);
      default -> key + startTs;
    };
  }

  /// Takes one step; false if the transaction is finished.
  boolean step() {
    if (world.ledger.isRolledBack(startTs)) {
      return false;
    }
    if (!toLock.isEmpty()) {
      return lock(toLock.getFirst());
    }
    if (!toPrewrite.isEmpty()) {
      return prewrite();
    }
    Long committed = world.ledger.commitOf(startTs);
    return committed == null ? commit() : commitRest(committed);
  }

  private boolean lock(String key) {
    long at = forUpdateTs;
    Supplier<PessimisticLockResponse> request =
        () ->
            txn(at).lockForUpdate(lock -> lock.setLockTtl(ttlMillis).setWaitTimeout(-1), key).get();
    saveForReplay(() -> assertThat(request.get()).isNotNull());
    var response = request.get();
    if (response.getErrorsCount() == 0) {
      checkedAt.put(key, at);
      toLock.removeFirst();
      return true;
    }
    forUpdateTs = world.now();
    return canRetry(response.getErrors(0));
  }

  /// Whether a retry can succeed.
  private boolean canRetry(KeyError error) {
    if (error.hasLocked()) {
      world.resolveLock(error.getLocked(), world.now(), new HashSet<>());
      return true;
    }
    boolean triesAgain = isPessimistic && error.hasConflict() && !toLock.isEmpty();
    if (!triesAgain && !world.oneIn(4)) {
      rollBack();
    }
    return triesAgain;
  }

  private void rollBack() {
    if (txn(forUpdateTs).rollBack(primary).isEmpty()) {
      world.ledger.rolledBack(startTs);
      txn(forUpdateTs).rollBack(values.keySet().toArray(String[]::new));
    }
  }

  private TestTxn txn(long at) {
    return world.region.txn(startTs).primary(primary).forUpdate(isPessimistic ? at : 0);
  }

  private boolean prewrite() {
    int count =
        mode == Mode.ONE_PHASE ? toPrewrite.size() : 1 + world.random.nextInt(toPrewrite.size());
    var keys = List.copyOf(toPrewrite.subList(0, count));
    boolean isSync = isTwoPhases;
    long at = forUpdateTs;
    // A much later replay is checked by its effects.
    saveForReplay(() -> take(keys, request(keys, isSync, at).prewrite()));
    boolean isSlow = world.oneIn(3);
    if (isSlow) {
      world.region.kv.holdWrites();
    }
    var pending = request(keys, isSync, at).sendPrewrite();
    if (isSlow) {
      long reader = world.now();
      RandomTransactions.KEYS.forEach(key -> world.read(key, reader, false));
      world.region.applyWrites();
    }
    var response = pending.get();
    var error = take(keys, response);
    if (error != null) {
      return canRetry(error);
    }
    toPrewrite.removeAll(keys);
    return true;
  }

  private TestTxn request(List<String> keys, boolean isSync, long at) {
    var txn = txn(at).with(one -> one.setLockTtl(ttlMillis).setMinCommitTs(startTs + 1));
    if (!isSync && mode == Mode.ASYNC) {
      txn.async(
          values.keySet().stream().filter(key -> !key.equals(primary)).toArray(String[]::new));
    } else if (!isSync) {
      txn.inOnePhase();
    }
    if (!isSync && startTs % 5 == 0) {
      txn.with(one -> one.setMaxCommitTs(startTs + Timestamps.ofMillis(30)));
    }
    for (String key : keys) {
      switch (values.getOrDefault(key, SnapshotIsolationChecker.UNCHANGED)) {
        case SnapshotIsolationChecker.GONE -> txn.delete(key);
        case SnapshotIsolationChecker.UNCHANGED -> txn.lock(key);
        case String value -> txn.put(key, value);
      }
      if (isPessimistic && checkedAt.containsKey(key)) {
        txn.withAction(PessimisticAction.DO_PESSIMISTIC_CHECK);
      }
    }
    return txn;
  }

  private @Nullable KeyError take(List<String> keys, PrewriteResponse response) {
    if (response.getErrorsCount() > 0) {
      return response.getErrors(0);
    }
    if (response.getOnePcCommitTs() != 0) {
      world.ledger.committed(startTs, response.getOnePcCommitTs());
    } else if (response.getMinCommitTs() == 0) {
      isTwoPhases = true;
    } else {
      keys.forEach(key -> bounds.merge(key, response.getMinCommitTs(), Timestamps::max));
      if (!isTwoPhases && bounds.size() == values.size()) {
        world.ledger.committed(startTs, bounds.values().stream().reduce(0L, Timestamps::max));
      }
    }
    return null;
  }

  /// Gets the commit ts in one step and commits in a later one, so that reads can interleave.
  private boolean commit() {
    if (commitTs == 0) {
      commitTs = world.now();
      return true;
    }
    String wrong = txn(forUpdateTs).commit(commitTs, primary);
    if (wrong.isEmpty()) {
      world.ledger.committed(startTs, commitTs);
    }
    commitTs = 0;
    return wrong.isEmpty() || wrong.startsWith("not before");
  }

  private boolean commitRest(long at) {
    saveForReplay(() -> txn(forUpdateTs).commit(at, primary));
    for (String key : values.keySet()) {
      if (!world.oneIn(4)) {
        txn(forUpdateTs).commitsAt(at, key);
      }
    }
    return false;
  }

  private void saveForReplay(Runnable request) {
    if (world.oneIn(3)) {
      world.sent.add(request);
    }
  }
}

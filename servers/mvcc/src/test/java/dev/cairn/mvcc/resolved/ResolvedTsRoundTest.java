package dev.cairn.mvcc.resolved;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.RawFormat;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.PairClassifier;
import dev.cairn.mvcc.record.SharedLock;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResolvedTsRoundTest {
  private static final long NOW = 100;
  private static final PairClassifier CLASSIFIER = new PairClassifier(RawFormat.V1);

  @AutoClose
  private final Engine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);

  private final ConcurrencyManager memory = new ConcurrencyManager();

  private static Key key(String key) {
    return StoredKeys.of(Key.of(key).bytes());
  }

  private static Lock lock(Lock.Kind kind, long startTs) {
    return Lock.of(kind, Key.of("a"), startTs).build();
  }

  private void store(Key key, byte[] value) {
    try (var batch = engine.batch()) {
      batch.put(ColumnFamily.LOCK, key.bytes(), value);
      engine.write(batch);
    }
  }

  private ResolvedTsRound.MemoryLocks readMemoryLocks(LockFilter filter) {
    return ResolvedTsRound.begin(memory, NOW, filter).readMemoryLocks(KeyRange.ALL);
  }

  private long resolve(LockFilter filter) {
    return readMemoryLocks(filter).resolve(KeyRange.ALL, engine, CLASSIFIER, Set.of());
  }

  @ParameterizedTest
  @CsvSource({"PUT, 70, 70", "DELETE, 70, 70", "LOCK, 70, 100", "PESSIMISTIC, 100, 100"})
  void aLockCountsByItsKindInMemoryAndInTheEngine(Lock.Kind kind, long prewrites, long changes) {
    try (var guard = memory.newLockGuard()) {
      guard.put(key("a"), 70, _ -> lock(kind, 70));
      assertThat(resolve(LockFilter.PREWRITES)).isEqualTo(prewrites);
      assertThat(resolve(LockFilter.CHANGES)).isEqualTo(changes);
    }
    store(key("a"), lock(kind, 70).encode());
    assertThat(resolve(LockFilter.PREWRITES)).isEqualTo(prewrites);
    assertThat(resolve(LockFilter.CHANGES)).isEqualTo(changes);
  }

  @Test
  void theHoldersOfASharedLockCountSeparately() {
    var shared = SharedLock.EMPTY.with(lock(Lock.Kind.PESSIMISTIC, 50));
    store(key("a"), shared.with(lock(Lock.Kind.LOCK, 70)).toLock().encode());

    assertThat(resolve(LockFilter.PREWRITES)).isEqualTo(70);
    assertThat(resolve(LockFilter.CHANGES)).isEqualTo(NOW);
  }

  @Test
  void aTransactionThatLocksAfterTheBeginningCommitsAboveTheResolvedTs() {
    var memoryLocks = readMemoryLocks(LockFilter.PREWRITES);
    try (var guard = memory.newLockGuard()) {
      var late =
          guard.put(
              key("a"),
              70,
              earliest -> lock(Lock.Kind.PUT, 70).toBuilder().minCommitTs(earliest).build());

      assertThat(memoryLocks.resolve(KeyRange.ALL, engine, CLASSIFIER, Set.of()))
          .isEqualTo(NOW)
          .isLessThan(late.minCommitTs());
    }
  }

  @Test
  void aLockThatLeavesMemoryDuringTheRoundStillCounts() {
    ResolvedTsRound.MemoryLocks memoryLocks;
    try (var guard = memory.newLockGuard()) {
      guard.put(key("a"), 70, _ -> lock(Lock.Kind.PUT, 70));
      memoryLocks = readMemoryLocks(LockFilter.PREWRITES);
    }

    assertThat(memoryLocks.resolve(KeyRange.ALL, Timestamps.MAX)).isEqualTo(70);
  }

  @Test
  void eachPartOfARangeIsHeldBackByItsOwnLocks() {
    store(key("x"), lock(Lock.Kind.PUT, 60).encode());
    store(key("n"), lock(Lock.Kind.PUT, NOW + 1).encode());
    try (var guard = memory.newLockGuard()) {
      guard.put(key("a"), 70, _ -> lock(Lock.Kind.PUT, 70));
      var memoryLocks = readMemoryLocks(LockFilter.PREWRITES);

      assertThat(
              memoryLocks.resolve(new KeyRange(Key.EMPTY, key("m")), engine, CLASSIFIER, Set.of()))
          .isEqualTo(70);
      assertThat(
              memoryLocks.resolve(new KeyRange(key("m"), key("x")), engine, CLASSIFIER, Set.of()))
          .isEqualTo(NOW);
      assertThat(
              memoryLocks.resolve(new KeyRange(key("x"), Key.EMPTY), engine, CLASSIFIER, Set.of()))
          .isEqualTo(60);
    }
  }

  @Test
  void aRoundWithoutATimestampResolvesNothing() {
    var round = ResolvedTsRound.begin(memory, 0, LockFilter.CHANGES);

    assertThat(round.readMemoryLocks(KeyRange.ALL).resolve(KeyRange.ALL, 70)).isZero();
  }

  @Test
  void aRawPairAndACorruptLockAreIgnored() {
    store(Key.of("raw"), Key.of("?").bytes());
    assertThat(resolve(LockFilter.PREWRITES)).isEqualTo(NOW);

    store(key("a"), Key.of("?").bytes());
    assertThat(resolve(LockFilter.PREWRITES)).isEqualTo(NOW);
  }
}

package dev.cairn.mvcc.resolved;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualClock;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.ForwardingEngine;
import dev.cairn.engine.Reads;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.engine.replicated.RegionView;
import dev.cairn.mvcc.concurrency.PessimisticLockTable;
import dev.cairn.mvcc.read.ConcurrencyManager;
import dev.cairn.mvcc.record.Lock;
import dev.cairn.mvcc.record.SharedLock;
import dev.cairn.mvcc.record.StoredKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Runs on a store that leads the keys below `m` and from `t` on.
final class ResolvedTsAdvancerTest {
  @AutoClose
  private final Engine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);

  private final ConcurrencyManager memory = new ConcurrencyManager();
  private final ManualClock clock = new ManualClock(0, 0);
  private final ManualLoop loop = new ManualLoop();
  private final List<Long> reported = new ArrayList<>();
  private final Map<Key, Long> told = new HashMap<>();
  private long now = 100;
  private long flashback;
  private long replicaSafeTs;
  private Supplier<List<RegionView>> leaders =
      () ->
          List.of(
              new View(engine, new KeyRange(Key.EMPTY, stored("m")), 0),
              new View(engine, new KeyRange(stored("t"), Key.EMPTY), flashback));
  private final ResolvedTsAdvancer watch =
      new ResolvedTsAdvancer(
          new ResolvedTsAdvancer.Dependencies(
              () -> leaders.get(),
              () -> replicaSafeTs,
              memory,
              new PessimisticLockTable(
                  SystemEnv.create().clock(), PessimisticLockTable.Limits.DEFAULT),
              () -> CompletableFuture.completedFuture(now),
              regions -> regions.forEach((view, at) -> told.put(view.region().range().start(), at)),
              reported::add,
              clock,
              loop));

  ResolvedTsAdvancerTest() {
    watch.start();
    put(ColumnFamily.WRITE, Key.of("committed long ago"), new byte[0]);
  }

  private record View(Reads reads, KeyRange range, long flashback) implements RegionView {
    @Override
    public Region region() {
      return new Region(1, range, new Epoch(1, 1), List.of(), flashback);
    }

    @Override
    public long term() {
      return 6;
    }

    @Override
    public Snapshot snapshot() {
      throw new UnsupportedOperationException("a look needs no snapshot");
    }

    @Override
    public @Nullable RegionError confirm() {
      return null;
    }
  }

  private static Key stored(String key) {
    return StoredKeys.of(Key.of(key).bytes());
  }

  private static Lock lock(Lock.Kind kind, long startTs) {
    return Lock.of(kind, Key.of("a"), startTs).build();
  }

  private void put(Key key, byte[] value) {
    put(ColumnFamily.LOCK, key, value);
  }

  private void put(ColumnFamily family, Key key, byte[] value) {
    try (var batch = engine.batch()) {
      batch.put(family, key.bytes(), value);
      engine.write(batch);
    }
  }

  private void unlock(String key) {
    try (var batch = engine.batch()) {
      batch.delete(ColumnFamily.LOCK, stored(key).bytes());
      engine.write(batch);
    }
  }

  private long advance() {
    loop.runTimer();
    return watch.resolvedTs();
  }

  private void removeTransactionalData() {
    try (var batch = engine.batch()) {
      batch.delete(ColumnFamily.WRITE, Key.of("committed long ago").bytes());
      engine.write(batch);
    }
  }

  @Test
  void aStoreWithoutLocksIsNotScannedUntilItGetsOne() {
    var scans = new AtomicInteger();
    var counting =
        new ForwardingEngine(engine) {
          @Override
          public Cursor cursor(ColumnFamily family, KeyRange range) {
            scans.incrementAndGet();
            return super.cursor(family, range);
          }
        };
    leaders = () -> List.of(new View(counting, KeyRange.ALL, 0));
    engine.onPut(ColumnFamily.LOCK, memory.lockedKeyFilter().listeners(Key::of));
    advance();
    advance();
    scans.set(0);
    now = 200;
    assertThat(advance()).isEqualTo(200);
    assertThat(scans).hasValue(0);

    put(stored("a"), lock(Lock.Kind.PUT, 250).encode());
    now = 300;
    assertThat(advance()).isLessThanOrEqualTo(250);
    assertThat(scans).hasValue(1);
  }

  @Test
  void storeWithoutTransactionsAdvancesAndStaysBelowItsFirstCommit() {
    removeTransactionalData();
    assertThat(advance()).isEqualTo(100);
    assertThat(told).isEqualTo(Map.of(Key.EMPTY, 100L, stored("t"), 100L));
    assertThat(memory.maxTs()).isEqualTo(100);
    now = 120;
    try (var held = memory.newLockGuard()) {
      held.put(stored("a"), 110, _ -> lock(Lock.Kind.PUT, 110));
      assertThat(advance()).isEqualTo(110);
    }
    assertThat(reported).containsExactly(100L, 110L);
  }

  @Test
  void storeWithManyRegionsAndNoTransactionsAdvancesLessOften() {
    removeTransactionalData();
    leaders =
        () ->
            IntStream.range(1_000, 1_500)
                .mapToObj(i -> new KeyRange(stored("k" + i), stored("k" + (i + 1))))
                .<RegionView>map(range -> new View(engine, range, 0))
                .toList();
    assertThat(advance()).isEqualTo(100);
    assertThat(loop.timerDelay()).isEqualTo(Duration.ofSeconds(5));
    put(stored("k1000"), lock(Lock.Kind.PUT, 110).encode());
    advance();
    assertThat(loop.timerDelay()).isEqualTo(Duration.ofSeconds(1));
  }

  @Test
  void storeWithoutLeadersFollowsTheSafeTsOfItsReplicas() {
    leaders = List::of;
    assertThat(advance()).isZero();
    replicaSafeTs = 70;
    assertThat(advance()).isEqualTo(70);
    replicaSafeTs = Timestamps.MAX;
    assertThat(advance()).isEqualTo(100);
    assertThat(reported).containsExactly(70L, 100L);
  }

  @Test
  void flashbackHoldsBackResolvedTs() {
    flashback = 90;
    assertThat(advance()).isEqualTo(90);
    flashback = 0;
    assertThat(advance()).isEqualTo(100);
  }

  @Test
  void withoutLocksResolvedTsIsPdsTimestamp() {
    assertThat(advance()).isEqualTo(100);
    now = 110;
    assertThat(advance()).isEqualTo(110);
    assertThat(reported).containsExactly(100L, 110L);
  }

  @Test
  void lockHoldsResolvedTsAtItsStartTs() {
    put(stored("a"), lock(Lock.Kind.PUT, 70).encode());
    put(stored("x"), lock(Lock.Kind.DELETE, 60).encode());
    assertThat(advance()).isEqualTo(60);
    unlock("x");
    assertThat(advance()).isEqualTo(70);
    unlock("a");
    assertThat(advance()).isEqualTo(100);
  }

  @Test
  void eachRegionHasItsOwnResolvedTs() {
    put(stored("a"), lock(Lock.Kind.PUT, 70).encode());
    advance();
    assertThat(told).isEqualTo(Map.of(Key.EMPTY, 70L, stored("t"), 100L));
  }

  @Test
  void aRegionWithVeryManyLocksDoesNotDelayTheOthers() {
    for (int i = 0; i <= ResolvedTsAdvancer.CROWDED_LOCKS; i++) {
      put(stored("a" + i), lock(Lock.Kind.PUT, 70).encode());
    }
    put(stored("b"), lock(Lock.Kind.PUT, 60).encode());
    put(stored("x"), lock(Lock.Kind.PUT, 90).encode());
    var views = leaders.get();
    leaders =
        () -> {
          clock.advance(Duration.ofSeconds(1));
          return views;
        };
    assertThat(advance()).isEqualTo(60);
    assertThat(loop.timerDelay()).isEqualTo(Duration.ofSeconds(1));

    leaders = () -> views;
    assertThat(advance()).isEqualTo(60);
    assertThat(told).isEqualTo(Map.of(Key.EMPTY, 0L, stored("t"), 90L));
    unlock("x");
    unlock("b");
    advance();
    assertThat(told).containsEntry(stored("t"), 100L);

    clock.advance(Duration.ofSeconds(50));
    assertThat(advance()).isEqualTo(70);
  }

  @Test
  void inMemoryLockHoldsBackResolvedTs() {
    try (var held = memory.newLockGuard()) {
      held.put(stored("a"), 80, _ -> lock(Lock.Kind.PUT, 80));
      assertThat(advance()).isEqualTo(80);
    }
    assertThat(advance()).isEqualTo(100);
  }

  @Test
  void advancingUpdatesMaxTs() {
    advance();
    assertThat(memory.maxTs()).isEqualTo(100);
  }

  @Test
  void pessimisticLocksAndThoseOfOtherLeadersDoNotCount() {
    put(stored("a"), lock(Lock.Kind.PESSIMISTIC, 50).encode());
    put(stored("n"), lock(Lock.Kind.PUT, 40).encode());
    put(Key.of("raw"), Key.of("pair").bytes());
    assertThat(advance()).isEqualTo(100);
  }

  @Test
  void onlyPrewrittenHoldersOfASharedLockCount() {
    var shared = SharedLock.EMPTY.with(lock(Lock.Kind.PESSIMISTIC, 50));
    put(stored("a"), shared.with(lock(Lock.Kind.LOCK, 70)).toLock().encode());
    assertThat(advance()).isEqualTo(70);
  }

  @Test
  void resolvedTsNeverDecreases() {
    advance();
    put(stored("a"), lock(Lock.Kind.PUT, 70).encode());
    now = 110;
    assertThat(advance()).isEqualTo(100);
    assertThat(reported).containsExactly(100L);
  }

  @Test
  void corruptLockStopsResolvedTs() {
    advance();
    put(stored("a"), Key.of("?").bytes());
    now = 110;
    assertThat(advance()).isEqualTo(100);
    unlock("a");
    assertThat(advance()).isEqualTo(110);
  }
}

package dev.cairn.engine.rocks;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static dev.cairn.engine.ColumnFamily.LOCK;
import static dev.cairn.engine.ColumnFamily.RAFT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import dev.cairn.engine.Reads;
import dev.cairn.engine.WriteBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What reads cost after many deletes, in entries and key comparisons.
final class PiledUpDeletesTest {
  /// Too few for RocksDB to mark a file for compaction by itself, next to the live keys.
  private static final int DELETED = 8_000;

  private static final int KEYS = 40_000;
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);

  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  @TempDir Path directory;
  private RocksEngine engine;

  @BeforeEach
  void open() {
    engine = RocksEngine.open(directory, RocksOptions.withoutWal());
  }

  @AfterEach
  void close() {
    engine.close();
    assertThat(failures).isEmpty();
  }

  @Test
  void aMemtableHoldsFewOverlappingRangeDeletions() {
    assertThat(mostInAMemtable(600, i -> range(0, i + 1))).isBetween(100L, 200L);
  }

  @Test
  void aMemtableHoldsFewNestedRangeDeletions() {
    assertThat(mostInAMemtable(600, i -> range(i, 2_000 - i))).isBetween(100L, 200L);
  }

  @Test
  void disjointRangeDeletionsCauseFewerFlushes() {
    assertThat(mostInAMemtable(2_500, i -> range(2 * i, 2 * i + 1))).isBetween(1_000L, 1_024L);
  }

  @Test
  void aBatchJoinsItsOverlappingRangeDeletions() {
    write(batch -> {
      for (int i = 0; i < 5_000; i++) {
        batch.deleteRange(DEFAULT, range(0, i + 1));
      }
    });
    assertThat(statistic("memtable_entries.default")).isEqualTo(1);
  }

  @Test
  void theFlushForRangeDeletionsKeepsColumnFamiliesAndSnapshotsConsistent() {
    put(DEFAULT, 0, 500);
    try (var before = engine.snapshot()) {
      for (int i = 1; i <= 200; i++) {
        int position = i;
        write(batch -> {
          batch.deleteRange(DEFAULT, range(0, position));
          batch.put(RAFT, key(0), key(position));
        });
      }
      await().atMost(WAIT_TIMEOUT).until(() -> engine.getDurable(RAFT, key(0)) != null);
      int durable = number(Objects.requireNonNull(engine.getDurable(RAFT, key(0))));
      assertThat(engine.getDurable(DEFAULT, key(durable - 1))).isNull();
      assertThat(engine.getDurable(DEFAULT, key(durable))).isNotNull();
      assertThat(firstKey(before, DEFAULT, true)).isZero();
      assertThat(firstKey(engine, DEFAULT, true)).isEqualTo(200);
    }
  }

  @Test
  void scansOfLiveDataAreNotReported() {
    for (int round = 0; round < 3; round++) {
      engine.flush();
      put(DEFAULT, round * 5_000, (round + 1) * 5_000);
    }
    try (var cursor = engine.cursor(DEFAULT, KeyRange.ALL)) {
      int count = 0;
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        count++;
      }
      for (boolean more = cursor.seekToLast(); more; more = cursor.previous()) {
        count++;
      }
      assertThat(count).isEqualTo(30_000);
    }
    assertThat(engine.slowScans().worst()).isNull();
  }

  @Test
  void onlyTheDeletedPartOfAScannedRangeIsReported() {
    put(DEFAULT, 0, 20_000);
    delete(DEFAULT, 5_000, 15_000);
    try (var cursor = engine.cursor(DEFAULT, KeyRange.ALL)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        assertThat(cursor.key()).isNotEmpty();
      }
    }
    assertThat(Objects.requireNonNull(engine.slowScans().worst()).keys())
        .isEqualTo(new KeyRange(Key.of(key(4_999)), Key.of(key(15_000)).next()));
  }

  @Test
  void deletedKeysInAMemtableAreRemovedOnceAScanMeetsThem() {
    put(DEFAULT, 0, KEYS);
    delete(DEFAULT, 0, DELETED);
    assertScansRecover(DEFAULT, true, DELETED);
  }

  @Test
  void periodicScansOfDeletedLocksAskForNoCompaction() {
    put(LOCK, 0, DELETED + 1);
    delete(LOCK, 0, DELETED);
    for (int second = 0; second < 60; second++) {
      assertThat(wastedByAScan(LOCK, true, DELETED)).isPositive();
    }
    assertThat(engine.slowScans().worst()).isNull();
  }

  @Test
  void deletedLocksAreCompactedWhenTheyHaveCostMuchSinceTheLastFlush() {
    var half = new SlowScans.Range(LOCK, range(0, KEYS), SlowScans.LOCK_WASTE_MIN / 2);
    put(LOCK, 0, 1);
    engine.slowScans().add(half);
    engine.slowScans().add(half);
    assertThat(engine.slowScans().worst()).isNotNull();
    engine.flush();
    await().atMost(WAIT_TIMEOUT).until(() -> engine.slowScans().worst() == null);

    put(LOCK, 0, KEYS);
    delete(LOCK, 0, DELETED);
    engine.slowScans().add(half);
    engine.slowScans().add(half);
    assertScansRecover(LOCK, true, DELETED);
  }

  @Test
  void deletedKeysInFilesAreRemovedOnceABackwardScanMeetsThem() {
    put(DEFAULT, 0, KEYS);
    engine.flush();
    delete(DEFAULT, KEYS - DELETED, KEYS);
    put(DEFAULT, 0, KEYS - DELETED);
    engine.flush();
    assertScansRecover(DEFAULT, false, KEYS - DELETED - 1);
  }

  @Test
  void keysUnderARangeDeletionAreRemovedOnceAScanMeetsThem() {
    put(DEFAULT, 0, KEYS);
    write(batch -> batch.deleteRange(DEFAULT, range(0, KEYS - 1)));
    assertScansRecover(DEFAULT, true, KEYS - 1);
  }

  @Test
  void deletedKeysStayWhileASnapshotSeesThemAndGoAfterwards() {
    put(DEFAULT, 0, KEYS);
    try (var before = engine.snapshot()) {
      delete(DEFAULT, 0, DELETED);
      assertThat(engine.compaction(DEFAULT, KeyRange.ALL, Compaction.Options.DEFAULT).run())
          .isTrue();
      assertThat(firstKey(before, DEFAULT, true)).isZero();
      assertThat(wastedByAScan(DEFAULT, true, DELETED)).isPositive();
    }
    try (var _ = startCompactor()) {
      await().atMost(WAIT_TIMEOUT).until(() -> wastedByAScan(DEFAULT, true, DELETED) == 0);
    }
  }

  @Test
  void aCompactionFreesOnlyItsColumnFamily() {
    for (var family : List.of(DEFAULT, LOCK)) {
      put(family, 0, KEYS);
    }
    engine.flush();
    long full = statistic("sst_bytes.lock");
    write(batch ->
        List.of(DEFAULT, LOCK).forEach(family -> batch.deleteRange(family, range(0, KEYS / 10))));
    assertThat(engine.compaction(LOCK, range(0, KEYS), Compaction.Options.DEFAULT).run()).isTrue();
    assertThat(statistic("sst_bytes.lock")).isLessThan(full * 95 / 100);
    assertThat(statistic("sst_bytes.default")).isGreaterThan(full * 99 / 100);
  }

  @Test
  void aRunningCompactionCanBeCancelledAndTheEngineStillWrites() {
    put(DEFAULT, 0, KEYS);
    engine.flush();
    put(DEFAULT, 0, KEYS);
    engine.close();
    // At this rate the compaction takes about a minute.
    var slow =
        ConfigRecords.with(RocksdbSettings.DEFAULT, "rate-bytes-per-sec=64KiB,max-open-files=64");
    engine =
        RocksEngine.open(
            directory, new RocksOptions(false, 8 << 20, 8 << 20, slow, StallTriggers.DEFAULT));
    var compaction = engine.compaction(DEFAULT, KeyRange.ALL, Compaction.Options.DEFAULT);
    var completed = CompletableFuture.supplyAsync(compaction::run);
    await()
        .atMost(WAIT_TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(() -> statistic("running_compactions") > 0);
    compaction.cancel();
    assertThat(completed.join()).isFalse();
    put(DEFAULT, 0, 1);
    engine.flush();
    assertThat(firstKey(engine, DEFAULT, false)).isEqualTo(KEYS - 1);
  }

  private void assertScansRecover(ColumnFamily family, boolean forward, int expectedKey) {
    assertThat(wastedByAScan(family, forward, expectedKey)).isPositive();
    try (var _ = startCompactor()) {
      await().atMost(WAIT_TIMEOUT).until(() -> wastedByAScan(family, forward, expectedKey) == 0);
    }
  }

  private SlowScanCompactor startCompactor() {
    var env = SystemEnv.create();
    return SlowScanCompactor.start(
        engine, env.clock(), env.loops().open("compactor", failures::add));
  }

  private long wastedByAScan(ColumnFamily family, boolean forward, int expectedKey) {
    long before = statistic("wasted_scan_comparisons");
    assertThat(firstKey(engine, family, forward)).isEqualTo(expectedKey);
    return statistic("wasted_scan_comparisons") - before;
  }

  private static int firstKey(Reads reads, ColumnFamily family, boolean forward) {
    try (var cursor = reads.cursor(family, KeyRange.ALL)) {
      assertThat(forward ? cursor.seekToFirst() : cursor.seekToLast()).isTrue();
      return number(cursor.key());
    }
  }

  private long mostInAMemtable(int deletions, IntFunction<KeyRange> ranges) {
    long most = 0;
    for (int i = 0; i < deletions; i++) {
      var range = ranges.apply(i);
      write(batch -> batch.deleteRange(DEFAULT, range));
      most = Math.max(most, statistic("memtable_entries.default"));
    }
    return most;
  }

  private long statistic(String name) {
    return Objects.requireNonNull(engine.statistics().get(name));
  }

  private void put(ColumnFamily family, int from, int to) {
    var random = new Random(from);
    var value = new byte[64];
    write(batch -> {
      for (int i = from; i < to; i++) {
        random.nextBytes(value);
        batch.put(family, key(i), value);
      }
    });
  }

  private void delete(ColumnFamily family, int from, int to) {
    write(batch -> {
      for (int i = from; i < to; i++) {
        batch.delete(family, key(i));
      }
    });
  }

  private void write(Consumer<WriteBatch> changes) {
    try (var batch = engine.batch()) {
      changes.accept(batch);
      engine.write(batch);
    }
  }

  private static KeyRange range(int from, int to) {
    return new KeyRange(Key.of(key(from)), Key.of(key(to)));
  }

  private static byte[] key(int number) {
    return Integer.toString(1_000_000 + number).getBytes(US_ASCII);
  }

  private static int number(byte[] key) {
    return Integer.parseInt(new String(key, US_ASCII)) - 1_000_000;
  }
}

package dev.cairn.mvcc.gc;

import static dev.cairn.mvcc.gc.GcTestRegion.stored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.GcSafePoints;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which records a round reads, and that skipping the others leaves no garbage.
final class GcCostTest {
  private static final int KEYS = 2_000;
  private static final int SPAN = 20;

  /// A span is read twice, the second time under a confirmed read.
  private static final long ONE_SPAN_MAX = 2 * (SPAN + 2);

  @AutoClose private final GcTestRegion data = new GcTestRegion();
  private final GcTestStore store =
      new GcTestStore(data, data.follow(new GarbageIndex(SPAN, 1 << 20)));

  private static String key(int number) {
    return "key-%05d".formatted(number);
  }

  private static List<Key> every(int step) {
    return IntStream.range(1, KEYS / step).mapToObj(i -> stored(key(i * step))).toList();
  }

  private static WriteRecord put(long commitTs) {
    return WriteRecord.of(WriteRecord.Kind.PUT, commitTs - 1, new byte[] {'v'});
  }

  private void fill(long commitTs) {
    IntStream.range(0, KEYS).forEach(i -> data.put(key(i), commitTs, "v"));
  }

  private void fillAndScan() {
    fill(10);
    store.splitAt(every(200));
    assertThat(store.round(100)).isEqualTo(KEYS);
  }

  @Test
  void aRoundWithoutNewWritesReadsNothing() {
    fillAndScan();
    assertThat(store.round(200)).isZero();
  }

  @Test
  void onlyTheSpanWithGarbageIsRead() {
    fillAndScan();
    data.put(key(777), 150, "new");
    assertThat(store.round(200)).isBetween(2L, ONE_SPAN_MAX);
    assertThat(store.reclaimed()).isEqualTo(1);
    assertThat(store.round(300)).isZero();
  }

  @Test
  void aWriteIsNotReadUntilTheSafePointReachesIt() {
    fillAndScan();
    data.delete(key(777), 300);
    assertThat(store.round(299)).isZero();
    assertThat(store.round(300)).isBetween(2L, ONE_SPAN_MAX);
    assertThat(store.reclaimed()).isEqualTo(2);
  }

  @Test
  void aVersionThatAScanKeptIsCollectedWhenTheSafePointReachesItsSuccessor() {
    fill(10);
    data.put(key(777), 300, "new");
    store.round(100);
    assertThat(store.round(299)).isZero();
    assertThat(store.round(300)).isBetween(2L, ONE_SPAN_MAX);
    assertThat(store.reclaimed()).isEqualTo(1);
  }

  @Test
  void aFencedPutIsCollectedWhenTheSafePointReachesItsFence() {
    data.put("k", 10, put(10).withOverlappedRollback(300L));
    store.round(100);
    assertThat(store.round(299)).isZero();
    store.round(300);
    assertThat(data.versions()).isEmpty();
  }

  @Test
  void splitsAndMergesCauseNoReads() {
    fillAndScan();
    store.splitAt(every(7));
    assertThat(store.round(200)).isZero();
    store.splitAt(List.of());
    assertThat(store.round(300)).isZero();
  }

  @Test
  void garbageWrittenWhileFollowingIsCollectedAfterBecomingLeader() {
    fillAndScan();
    store.stopLeading(3);
    data.put(key(777), 150, "new");
    assertThat(store.round(200)).isZero();
    store.splitAt(every(200));
    assertThat(store.round(201)).isBetween(2L, ONE_SPAN_MAX);
    assertThat(store.reclaimed()).isEqualTo(1);
  }

  @Test
  void garbageFromBeforeARestartIsCollected() {
    fill(10);
    fill(20);
    new GcTestStore(data, data.follow(new GarbageIndex())).round(100);
    assertThat(data.versions()).hasSize(KEYS);
  }

  @Test
  void ingestedGarbageBelowTheSafePointIsCollected(@TempDir Path directory) {
    fillAndScan();
    var file = directory.resolve("write.sst");
    try (var writer = data.engine().sstWriter(file)) {
      writer.put(StoredKeys.version(stored(key(5)), 5), put(5).encode());
      writer.put(StoredKeys.version(stored(key(1_500)), 5), put(5).encode());
      writer.finish();
    }
    data.engine().ingest(ColumnFamily.WRITE, List.of(file));
    assertThat(store.round(101)).isBetween(2L, 2 * ONE_SPAN_MAX);
    assertThat(store.reclaimed()).isEqualTo(2);
  }

  @Test
  void aWriteThatBecomesReadableAfterAScanIsCollected() {
    fill(10);
    try (var batch = data.engine().batch()) {
      batch.put(ColumnFamily.WRITE, StoredKeys.version(stored(key(777)), 20), put(20).encode());
      store.round(100);
      data.engine().write(batch);
    }
    store.round(101);
    assertThat(store.reclaimed()).isEqualTo(1);
  }

  @Test
  void aWriteDuringAScanKeepsItsSpanDue() {
    var index = data.follow(new GarbageIndex());
    var safePoints = GcSafePoints.of(100);
    assertThat(index.beginScan(KeyRange.ALL, safePoints)).isEqualTo(KeyRange.ALL);
    data.put("k", 20, "v");
    index.finishScan(List.of(new GarbageIndex.Scanned(KeyRange.ALL, GarbageIndex.NEVER, 0, 0)));
    assertThat(index.beginScan(KeyRange.ALL, safePoints)).isEqualTo(KeyRange.ALL);
  }

  @Test
  void aKeyspaceWhoseSafePointStaysIsNotReadAgain() {
    IntStream.range(0, KEYS)
        .forEach(i -> {
          data.put("x\0\0\1" + key(i), 10, "a");
          data.put("x\0\0\1" + key(i), 20, "b");
        });
    store.round(new GcSafePoints(100, Map.of(1, 5L)));
    // The first and the last span reach into the cluster's scope.
    assertThat(store.round(new GcSafePoints(200, Map.of(1, 5L)))).isLessThan(4 * SPAN);
    store.round(new GcSafePoints(200, Map.of(1, 20L)));
    assertThat(store.reclaimed()).isEqualTo(KEYS);
  }

  @Test
  void aFormerRegionBoundDoesNotSeparateTheVersionsOfAKey() {
    data.put("k", 10, "a");
    data.delete("k", 150);
    store.splitAt(List.of(Key.of(StoredKeys.version(stored("k"), 50))));
    store.round(100);
    store.splitAt(List.of());
    store.round(200);
    assertThat(data.versions()).isEmpty();
  }

  @Test
  void severalWritesAreInFlightAndARejectedOneIsRepeatedInTheNextRound() {
    fill(10);
    fill(20);
    var writes = new AtomicInteger();
    store.rejectIf(() -> writes.incrementAndGet() == 2);
    store.round(100);
    assertThat(store.mostInFlight()).isEqualTo(GcRunner.WRITES_IN_FLIGHT_MAX);
    assertThat(store.reclaimed()).isLessThan(KEYS);
    store.round(101);
    assertThat(store.reclaimed()).isEqualTo(KEYS);
  }

  @Test
  void aDeleteStaysIfAWriteWithItsOlderVersionsIsRejected() {
    IntStream.rangeClosed(1, 1_200).forEach(i -> data.put("k", i, "v"));
    data.delete("k", 1_500);
    var writes = new AtomicInteger();
    store.rejectIf(() -> writes.incrementAndGet() == 2);
    store.round(2_000);
    assertThat(data.read("k", 2_000)).isNull();
    store.round(2_001);
    assertThat(data.versions()).isEmpty();
  }

  @Test
  void aSmallIndexLeavesWhatAFullScanLeaves() {
    for (int seed = 0; seed < 20; seed++) {
      try (var skipped = new GcTestRegion();
          var scanned = new GcTestRegion()) {
        compareWithFullScans(new Random(seed), skipped, scanned);
      }
    }
  }

  private static void compareWithFullScans(
      Random random, GcTestRegion skipped, GcTestRegion scanned) {
    long bytesMax = 1_000L + random.nextInt(10_000);
    var index = skipped.follow(new GarbageIndex(1 + random.nextInt(8), bytesMax));
    var store = new GcTestStore(skipped, index);
    for (long now = 100; now <= 3_000; now += 100) {
      for (int writes = random.nextInt(now == 100 ? 300 : 20); writes > 0; writes--) {
        String key = "k" + random.nextInt(200);
        long commitTs = now + random.nextInt(300);
        int kind = random.nextInt(8);
        for (var region : List.of(skipped, scanned)) {
          switch (kind) {
            case 0 -> region.delete(key, commitTs);
            case 1 -> region.rollback(key, commitTs);
            default -> region.put(key, commitTs, "v");
          }
        }
      }
      store.splitAt(
          random.ints(3, 0, 200).mapToObj(i -> stored("k" + i)).distinct().sorted().toList());
      boolean isDisturbed = random.nextBoolean();
      store.rejectIf(() -> isDisturbed && random.nextBoolean());
      store.stopLeading(isDisturbed ? random.nextInt(4) : -1);
      store.round(now - 1);
      new GcTestStore(scanned, new GarbageIndex()).round(now - 1);
      assertThat(index.bytes()).isLessThanOrEqualTo(bytesMax);
      if (!isDisturbed) {
        assertThat(skipped.versions()).isEqualTo(scanned.versions());
      }
    }
  }

  @Test
  void aRestoredIndexReadsOnlyWhatWasDue() {
    var index = data.follow(new GarbageIndex(SPAN, 1 << 20));
    fill(10);
    new GcTestStore(data, index).round(100);
    data.put(key(777), 150, "new");

    var restored = new GarbageIndex(SPAN, 1 << 20);
    restored.restore(index.save());

    assertThat(new GcTestStore(data, restored).round(200)).isBetween(2L, ONE_SPAN_MAX);
    assertThat(data.versions()).hasSize(KEYS);
  }
}

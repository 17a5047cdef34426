package dev.cairn.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Snapshot;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.MvccScanner;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The chunks and long values of forward scans, and the engine calls that they need.
final class ForwardScanTest {
  private static final String LONG = "-".repeat(300);

  private final SingleRegionStore region = new SingleRegionStore();
  private final List<KeyRange> lockRanges = new ArrayList<>();
  private int lookups;

  private static String key(int number) {
    return "k%03d".formatted(number);
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      region.txn(10).prewrites(key(i), i + LONG).commitsAt(20);
    }
  }

  @Test
  void onlyTheFirstLongValueIsLookedUp() {
    fill(100);
    assertThat(scan(30, 100, 100)).hasSize(100).endsWith("k099=99" + LONG);
    assertThat(lookups).isEqualTo(1);
  }

  @Test
  void valuesAreLookedUpWhereKeysHaveManyVersions() {
    for (int i = 0; i < 100; i++) {
      for (int ts = 10; ts <= 60; ts += 10) {
        region.txn(ts).prewrites(key(i), ts + LONG).commitsAt(ts + 1);
      }
    }
    assertThat(scan(70, 100, 100)).hasSize(100).allMatch(row -> row.endsWith("=60" + LONG));
    assertThat(lookups).isGreaterThan(90);
  }

  @Test
  void aValueAfterTheEndOfTheRangeIsLookedUp() {
    fill(2);
    // After the write record, but before the value, whose timestamp is lower.
    var end = Key.of(StoredKeys.version(SingleRegionStore.stored(key(1)), 15));
    var values = new ArrayList<String>();
    try (var snapshot = region.kv.engine.snapshot()) {
      var at = MvccReadOptions.snapshot(30);
      var range = new KeyRange(Key.EMPTY, end);
      new MvccScanner(snapshot, range, new TreeMap<>(), region.newest, at, false)
          .scanVersions(0, (_, _, value) -> values.add(new String(value, UTF_8)));
    }
    assertThat(values).containsExactly(0 + LONG, 1 + LONG);
  }

  @Test
  void locksAreReadOnlyUpToTheLastResult() {
    fill(100);
    assertThat(scan(30, 10, 10)).hasSize(10);
    assertThat(lockRanges)
        .containsExactly(new KeyRange(Key.EMPTY, SingleRegionStore.stored(key(9)).next()));
  }

  @Test
  void aMissingValueIsAnErrorAndNotItsNeighbor() {
    fill(5);
    try (var batch = region.kv.engine.batch()) {
      batch.delete(ColumnFamily.DEFAULT, StoredKeys.version(SingleRegionStore.stored(key(3)), 10));
      region.kv.engine.write(batch);
    }
    assertThatThrownBy(() -> scan(30, 5, 5))
        .isInstanceOf(RecordException.class)
        .hasMessageContaining("missing from the default column family");
  }

  @Test
  void everyChunkSizeGivesTheResultsOfPointReads() {
    var random = new Random(1);
    int keys = 60;
    for (int i = 0; i < keys; i++) {
      int versions = random.nextInt(3) * random.nextInt(6);
      for (int ts = 10; ts <= 10 * versions; ts += 10) {
        String value =
            i + "@" + ts + "-".repeat(List.of(0, 300, 300, 5_000).get(random.nextInt(4)));
        var txn = region.txn(ts);
        (random.nextInt(5) == 0 ? txn.delete(key(i)).prewrites() : txn.prewrites(key(i), value))
            .commitsAt(ts + 1);
      }
      if (random.nextInt(3) == 0) {
        region.txn(200).prewrites(key(i), LONG);
      }
    }
    for (long timestamp : List.of(15L, 45L, 150L, 300L)) {
      var expected = new ArrayList<String>();
      for (int i = 0; i < keys; i++) {
        String found = region.readAt(timestamp).get(key(i));
        if (!found.equals("-")) {
          expected.add(key(i) + "=" + found);
        }
      }
      for (int chunk = 1; chunk <= keys; chunk++) {
        assertThat(scan(timestamp, chunk, Integer.MAX_VALUE)).isEqualTo(expected);
      }
    }
  }

  private List<String> scan(long timestamp, int expected, int limit) {
    var found = new ArrayList<String>();
    try (var snapshot = new CountingSnapshot(region.kv.engine.snapshot())) {
      var at = MvccReadOptions.snapshot(timestamp);
      new MvccScanner(snapshot, KeyRange.ALL, new TreeMap<>(), region.newest, at, false)
          .scanForward(
              expected,
              (key, result) -> {
                String text =
                    result instanceof GetResult.Value(var bytes, _)
                        ? new String(bytes, UTF_8)
                        : "locked by " + ((GetResult.Locked) result).lock().startTs();
                found.add(new String(StoredKeys.clientKey(key), UTF_8) + "=" + text);
                return found.size() < limit;
              });
    }
    return found;
  }

  private final class CountingSnapshot implements Snapshot {
    private final Snapshot snapshot;

    CountingSnapshot(Snapshot snapshot) {
      this.snapshot = snapshot;
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
      lookups++;
      return snapshot.get(family, key);
    }

    @Override
    public byte[] @Nullable [] getAll(ColumnFamily family, List<byte[]> keys) {
      lookups += keys.size();
      return snapshot.getAll(family, keys);
    }

    @Override
    public Cursor cursor(ColumnFamily family, KeyRange range) {
      if (family == ColumnFamily.LOCK) {
        lockRanges.add(range);
      }
      return snapshot.cursor(family, range);
    }

    @Override
    public void close() {
      snapshot.close();
    }
  }
}

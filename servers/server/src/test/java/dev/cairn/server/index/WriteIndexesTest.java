package dev.cairn.server.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.mvcc.gc.GarbageIndex;
import dev.cairn.mvcc.gc.GarbageIndex.SavedSpan;
import dev.cairn.mvcc.read.LatestWriteCache;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.store.region.DataKeys;
import dev.cairn.store.region.LocalKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a start reads, and that the latest-write cache never misses a record.
final class WriteIndexesTest {
  private static final int KEYS = 20_000;
  private static final int CACHE_BYTES = 16 << 10;

  @TempDir private Path directory;
  private RocksEngine engine;
  private ManualLoop loop;
  private LatestWriteCache cache;
  private GarbageIndex garbage;
  private WriteIndexes indexes;
  private int batches;
  private int speed = 1;

  @BeforeEach
  void saveASummary() {
    openEngine();
    start(CACHE_BYTES);
    IntStream.range(0, KEYS).forEach(i -> put("old" + i, 100));
    engine.flush();
    loop.advance(WriteSummarySaver.INTERVAL.multipliedBy(2));
    assertThat(engine.getDurable(ColumnFamily.RAFT, LocalKeys.WRITE_SUMMARY.bytes())).isNotNull();
    stop();
    openEngine();
  }

  @AfterEach
  void stop() {
    loop.close();
    indexes.close();
    engine.close();
  }

  private void openEngine() {
    engine = RocksEngine.open(directory.resolve("db"), RocksOptions.withoutWal());
  }

  private void start(long cacheBytes) {
    loop = new ManualLoop();
    cache = new LatestWriteCache(0, cacheBytes);
    garbage = new GarbageIndex();
    batches = 0;
    indexes = new WriteIndexes(engine, cache, garbage, 0);
    indexes.start(
        loop,
        () -> {
          batches++;
          return speed;
        },
        () -> 0);
  }

  private void finishLoading() {
    loop.advance(Duration.ofSeconds(5));
  }

  private static Key stored(String key) {
    return StoredKeys.of(key.getBytes(UTF_8));
  }

  private static byte[] version(String key, long timestamp) {
    return DataKeys.encode(StoredKeys.version(stored(key), timestamp));
  }

  private void put(String key, long timestamp) {
    write(ColumnFamily.WRITE, version(key, timestamp), new byte[1]);
  }

  private void write(ColumnFamily family, byte[] key, byte[] value) {
    try (var batch = engine.batch()) {
      batch.put(family, key, value);
      engine.write(batch);
    }
  }

  private void assertLatestWrite(String key, long timestamp) {
    assertThat(cache.hasNoWriteSince(stored(key), timestamp)).isFalse();
    assertThat(cache.hasNoWriteSince(stored(key), timestamp + 1)).isTrue();
  }

  @Test
  void aStartReadsOnlyWhatWasWrittenWithoutTheIndexes() {
    put("flushed", 200);
    engine.flush();
    var file = directory.resolve("new.sst");
    try (var writer = engine.sstWriter(file)) {
      writer.put(version("a", 300), new byte[1]);
      writer.finish();
    }
    engine.ingest(ColumnFamily.WRITE, List.of(file));
    put("unflushed", 400);

    start(CACHE_BYTES);
    assertThat(cache.hasNoWriteSince(stored("old1"), 999)).isFalse();
    finishLoading();

    assertThat(batches).isOne();
    assertLatestWrite("old1", 100);
    assertLatestWrite("flushed", 200);
    assertLatestWrite("a", 300);
    assertLatestWrite("unflushed", 400);
    assertThat(cache.highestTs()).hasValue(400);
  }

  @Test
  void newFilesThatTakeLongToReadDoNotKeepCompactionsFromFreeingSpace() throws IOException {
    put("old1", 200);
    engine.flush();
    speed = 0;
    start(CACHE_BYTES);
    finishLoading();
    engine.compaction(ColumnFamily.WRITE, KeyRange.ALL, Compaction.Options.DEFAULT).run();
    long pinned = dataFiles();

    loop.advance(Duration.ofMinutes(11));
    assertThat(dataFiles()).isLessThan(pinned);

    speed = 1;
    finishLoading();
    assertLatestWrite("old1", 200);
  }

  private long dataFiles() throws IOException {
    try (var files = Files.list(directory.resolve("db"))) {
      return files.filter(file -> file.toString().endsWith(".sst")).count();
    }
  }

  @Test
  void anOlderRecordDoesNotPassForTheLatestOfAKeyThatWasNotRead() {
    start(CACHE_BYTES);
    finishLoading();
    put("old1", 50);

    assertThat(cache.latestWriteTs(stored("old1"))).isZero();
    assertLatestWrite("old1", 100);
    assertThat(cache.highestTs()).hasValue(100);
  }

  @Test
  void newFilesAreReadAlthoughACompactionReplacesThemMeanwhile() {
    for (var prefix : List.of("a", "b")) {
      IntStream.range(0, 5_000).forEach(i -> put("old" + i + prefix, 200));
      engine.flush();
    }
    start(CACHE_BYTES);
    loop.runReady();
    assertThat(
            engine.compaction(ColumnFamily.WRITE, KeyRange.ALL, Compaction.Options.DEFAULT).run())
        .isTrue();
    finishLoading();

    assertThat(batches).isEqualTo(3);
    assertLatestWrite("old999a", 200);
    assertLatestWrite("old999b", 200);
  }

  @Test
  void newFilesMakeTheirSpansDue() {
    var spans = List.of(new SavedSpan(Key.EMPTY, 999, 0, 0), new SavedSpan(Key.of("p"), 999, 0, 0));
    var summary =
        new WriteSummary(engine.tableFiles(ColumnFamily.WRITE).newestNumber(), 100, spans);
    write(ColumnFamily.RAFT, LocalKeys.WRITE_SUMMARY.bytes(), summary.encode());
    put("q", 200);

    start(CACHE_BYTES);
    finishLoading();

    assertThat(garbage.save()).extracting(SavedSpan::dueTs).containsExactly(999L, 200L);
  }

  @Test
  void aStoreWhoseKeysFitIntoTheCacheReadsThemAll() {
    start(512 << 10);
    finishLoading();

    assertThat(cache.latestWriteTs(stored("old1"))).isEqualTo(100);
  }

  /// Only a store with many records saves one, so the release's data directories have none.
  @Test
  void aSummaryOfRelease05IsRead() {
    var recorded =
        "01000000000000000700000000000000640000000200000000000000"
            + "000000000100000000000000020000000000000003000000016d0000"
            + "00000000000400000000000000050000000000000006";
    assertThat(WriteSummary.decode(HexFormat.of().parseHex(recorded)))
        .isEqualTo(
            new WriteSummary(
                7,
                100,
                List.of(
                    new GarbageIndex.SavedSpan(Key.EMPTY, 1, 2, 3),
                    new GarbageIndex.SavedSpan(Key.of("m"), 4, 5, 6))));
  }

  @Test
  void aDamagedSummaryIsReplacedByAFullScan() {
    byte[] saved = engine.get(ColumnFamily.RAFT, LocalKeys.WRITE_SUMMARY.bytes());
    for (int length = 0; length < saved.length; length++) {
      byte[] cut = Arrays.copyOf(saved, length);
      assertThatThrownBy(() -> WriteSummary.decode(cut)).hasMessageContaining("corrupt summary");
    }
    write(ColumnFamily.RAFT, LocalKeys.WRITE_SUMMARY.bytes(), new byte[] {2});

    start(CACHE_BYTES);
    finishLoading();

    assertThat(batches).isEqualTo(5);
    assertLatestWrite("old1", 100);
  }
}

package dev.cairn.store.region;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.MemComparable;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.engine.rocks.RocksEngine;
import dev.cairn.engine.rocks.RocksOptions;
import dev.cairn.store.config.CoprocessorSettings;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RegionSizeTest {
  private static final int VERSIONS = 50;

  private static byte[] encoded(String key) {
    return MemComparable.encode(Key.of(key).bytes());
  }

  private static void write(MemoryEngine engine, String key, long timestamp) {
    byte[] user = encoded(key);
    byte[] versioned =
        ByteBuffer.allocate(user.length + Long.BYTES).put(user).putLong(~timestamp).array();
    try (var batch = engine.batch()) {
      batch.put(ColumnFamily.WRITE, DataKeys.encode(versioned), new byte[100]);
      engine.write(batch);
    }
  }

  @Test
  void noSplitKeyLiesBetweenTwoVersionsOfAKey() {
    try (var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL)) {
      for (int version = 1; version <= VERSIONS; version++) {
        write(engine, "a", version);
        write(engine, "b", version);
        write(engine, "c", version);
      }
      List<Key> splitKeys = RegionSize.splitKeys(engine, KeyRange.ALL, 6);
      assertThat(splitKeys)
          .isNotEmpty()
          .isSubsetOf(Key.of(encoded("a")), Key.of(encoded("b")), Key.of(encoded("c")))
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void onlyTransactionalVersionsCountTowardsTheKeyLimit() {
    var limits =
        ConfigRecords.with(
            CoprocessorSettings.DEFAULT,
            "region-split-size=1GiB,region-max-size=2GiB,"
                + "region-split-keys=7,region-max-keys=10,batch-split-limit=100");
    try (var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL)) {
      try (var batch = engine.batch()) {
        for (int i = 0; i < 1_000; i++) {
          batch.put(ColumnFamily.DEFAULT, DataKeys.encode(encoded("r" + i)), new byte[100]);
        }
        engine.write(batch);
      }
      assertThat(RegionSize.measure(engine, KeyRange.ALL).parts(limits)).isEqualTo(1);

      for (int i = 10; i < 31; i++) {
        write(engine, "x" + i, 1);
      }
      var size = RegionSize.measure(engine, KeyRange.ALL);
      assertThat(size.parts(limits)).isEqualTo(3);
      assertThat(size.isSplitByVersions(limits)).isTrue();
      assertThat(RegionSize.splitKeys(engine, ColumnFamily.WRITE, KeyRange.ALL, 3))
          .hasSize(2)
          .allMatch(key -> key.bytes()[0] == 'x');
    }
  }

  @Test
  void aSingleKeyWithManyVersionsIsNotSplit() {
    try (var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL)) {
      for (int version = 1; version <= VERSIONS; version++) {
        write(engine, "a", version);
      }
      assertThat(
              RegionSize.splitKeys(
                  engine, new KeyRange(Key.of(encoded("a")), Key.of(encoded("b"))), 4))
          .isEmpty();
    }
  }

  private static MemoryEngine withRawKeys(List<Key> keys) {
    var engine = new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);
    try (var batch = engine.batch()) {
      keys.forEach(
          key -> batch.put(ColumnFamily.DEFAULT, DataKeys.encode(key.bytes()), new byte[100]));
      engine.write(batch);
    }
    return engine;
  }

  private static List<Key> keys(String format) {
    return IntStream.range(0, 1_000).mapToObj(i -> Key.of(format.formatted(i))).toList();
  }

  private static boolean decodes(@Nullable Key bound) {
    return bound == null || bound.isEmpty() || MemComparable.isEncoded(bound.bytes());
  }

  @ParameterizedTest
  @CsvSource({"k%03d, 3", "user/%04d/name, 3", "user/%016d, 5"})
  void rawKeysSplitEvenlyAndTransactionalKeysKeepDecodableBounds(String format, int count) {
    var raw = keys(format);
    try (var engine = withRawKeys(raw)) {
      var splitKeys = new TreeSet<>(RegionSize.splitKeys(engine, KeyRange.ALL, 4));
      for (var key : List.of("", "a", "user/", "user/00", format.formatted(500), "z")) {
        var stored = Key.of(encoded(key));
        assertThat(decodes(splitKeys.floor(stored))).as("start of the Region of %s", key).isTrue();
        assertThat(decodes(splitKeys.higher(stored))).as("end of the Region of %s", key).isTrue();
      }
      assertThat(splitKeys).hasSize(count);
      var sizes =
          raw.stream().collect(groupingBy(key -> splitKeys.headSet(key, true).size(), counting()));
      assertThat(sizes.values())
          .hasSize(4)
          .allSatisfy(size -> assertThat(size).isBetween(230L, 270L));
    }
  }

  @Test
  void twoRawKeysAreSeparated() {
    try (var engine = withRawKeys(List.of(Key.of("a"), Key.of("b")))) {
      assertThat(RegionSize.splitKeys(engine, KeyRange.ALL, 2))
          .containsExactly(Key.of(encoded("a")));
    }
  }

  @Test
  void bucketKeysAreDecodableWhereTheRegionsBoundsAre() {
    try (var engine = withRawKeys(keys("user/%05d"))) {
      var size = new RegionSize(4_000, 1_000, 0);
      assertThat(RegionSize.buckets(engine, KeyRange.ALL, size, 100))
          .hasSizeGreaterThan(8)
          .allMatch(RegionSizeTest::decodes);
      var rawOnly = new KeyRange(Key.of("user/00100"), Key.of("user/00199"));
      assertThat(RegionSize.buckets(engine, rawOnly, size, 1_000)).hasSize(5);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 400})
  void sizesAndKeysAreThoseBeforeCompression(int randomBytes, @TempDir Path directory) {
    try (var engine = RocksEngine.open(directory.resolve("db"), RocksOptions.withoutWal())) {
      var file = directory.resolve("pairs.sst");
      var random = new Random(1);
      try (var writer = engine.sstWriter(file)) {
        byte[] value = new byte[randomBytes];
        for (int i = 100_000; i < 130_000; i++) {
          random.nextBytes(value);
          writer.put(DataKeys.encode(encoded("k" + i)), Arrays.copyOf(value, 400));
        }
        writer.finish();
      }
      engine.ingest(ColumnFamily.WRITE, List.of(file));

      var size = RegionSize.measure(engine, KeyRange.ALL);
      assertThat(size.bytes()).isBetween(30_000 * 350L, 30_000 * 470L);
      assertThat(size.versions()).isBetween(26_000L, 34_000L);
    }
  }
}

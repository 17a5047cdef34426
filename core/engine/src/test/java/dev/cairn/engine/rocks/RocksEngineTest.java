package dev.cairn.engine.rocks;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Cursor;
import dev.cairn.engine.Engine;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.WriteBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests specific to the RocksDB engine. The shared engine contract covers the rest.
final class RocksEngineTest {
  private static final RocksOptions WITH_WAL = new RocksOptions(true, 8 << 20, 8 << 20, 128, 2);
  @TempDir Path directory;

  @Test
  void aDirectoryCannotBeOpenedTwice() {
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      assertThatThrownBy(() -> RocksEngine.open(directory, RocksOptions.withoutWal()))
          .isInstanceOfSatisfying(
              CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DATA_DIR_IN_USE))
          .hasMessageContaining(directory.toString());
      assertThat(engine.get(DEFAULT, bytes("k"))).isNull();
    }
  }

  @Test
  void writesFlushesAndCompactionsAreCounted() {
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      assertThat(engine.statistics())
          .containsEntry("flushes.default", 0L)
          .containsEntry("compactions.default", 0L)
          .containsEntry("write_stall_micros", 0L);
      fill(engine);
      engine.flush();
      try (WriteBatch batch = engine.batch()) {
        batch.deleteRange(DEFAULT, KeyRange.ALL);
        engine.write(batch);
      }
      engine.reclaim();
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            assertThat(engine.statistics().get("flushes.default")).isEqualTo(2);
            assertThat(engine.statistics().get("compactions.default")).isPositive();
          });
      var before = engine.statistics();
      try (WriteBatch batch = engine.batch()) {
        batch.put(DEFAULT, new byte[1], new byte[1000]);
        engine.write(batch);
      }
      assertThat(engine.statistics())
          .hasEntrySatisfying(
              "keys_written", keys -> assertThat(keys - 1).isEqualTo(before.get("keys_written")))
          .hasEntrySatisfying(
              "bytes_written",
              bytes ->
                  assertThat(bytes - before.getOrDefault("bytes_written", 0L))
                      .isBetween(1001L, 1100L));
    }
  }

  @Test
  void reclaimFreesTheSpaceOfDeletedData() {
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      fill(engine);
      engine.flush();
      long full = engine.statistics().getOrDefault("sst_bytes", 0L);
      // RocksDB may compact at any time, but must keep what a snapshot sees.
      try (Snapshot before = engine.snapshot();
          WriteBatch batch = engine.batch()) {
        batch.deleteRange(DEFAULT, KeyRange.ALL);
        engine.write(batch);
        engine.flush();
        assertThat(before.get(DEFAULT, bytes("key 1"))).isNotNull();
        assertThat(engine.statistics().getOrDefault("sst_bytes", 0L)).isGreaterThan(full / 2);
      }
      engine.reclaim();
      assertThat(engine.statistics().getOrDefault("sst_bytes", 0L)).isLessThan(full / 10);
      assertThat(engine.get(DEFAULT, bytes("key 1"))).isNull();
    }
  }

  /// If the ingest itself flushes an overlapping memtable, RocksDB fails or hangs during concurrent
  /// flushes.
  @Test
  void filesAreIngestedDuringConcurrentWritesAndFlushes() throws InterruptedException {
    var done = new AtomicBoolean();
    var others = new ArrayList<Thread>();
    try (var engine = RocksEngine.open(directory.resolve("db"), RocksOptions.withoutWal())) {
      others.add(Thread.ofPlatform().start(() -> putUntil(done, engine)));
      others.add(Thread.ofPlatform().start(() -> flushUntil(done, engine)));
      others.add(Thread.ofPlatform().start(() -> flushUntil(done, engine)));
      try {
        for (int i = 0; i < 100; i++) {
          ingest(engine, "value " + i);
        }
      } finally {
        done.set(true);
        for (var other : others) {
          other.join();
        }
      }
    }
  }

  private void ingest(Engine engine, String value) {
    try (WriteBatch batch = engine.batch()) {
      batch.deleteRange(DEFAULT, new KeyRange(Key.of("taken"), Key.of("taken over")));
      engine.write(batch);
    }
    var file = directory.resolve(value + ".sst");
    try (var writer = engine.sstWriter(file)) {
      writer.put(bytes("taken"), bytes(value));
      writer.finish();
    }
    engine.ingest(DEFAULT, List.of(file));
    assertThat(engine.get(DEFAULT, bytes("taken"))).isEqualTo(bytes(value));
  }

  private static void putUntil(AtomicBoolean done, Engine engine) {
    var families = ColumnFamily.values();
    for (int i = 0; !done.get(); i++) {
      try (WriteBatch batch = engine.batch()) {
        batch.put(families[i % families.length], bytes("other " + i % 1_000), bytes("value"));
        engine.write(batch);
      }
    }
  }

  private static void flushUntil(AtomicBoolean done, Engine engine) {
    while (!done.get()) {
      engine.flush();
    }
  }

  @Test
  void pointDeletionsAreCompactedAutomatically() {
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      fill(engine);
      engine.flush();
      long full = engine.approximateSize(DEFAULT, KeyRange.ALL);
      var keys = new ArrayList<byte[]>();
      try (Cursor cursor = engine.cursor(DEFAULT, KeyRange.ALL)) {
        for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
          keys.add(cursor.key());
        }
      }
      try (WriteBatch batch = engine.batch()) {
        keys.subList(1, keys.size()).forEach(key -> batch.delete(DEFAULT, key));
        engine.write(batch);
      }
      engine.flush();
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(engine.approximateSize(DEFAULT, KeyRange.ALL)).isLessThan(full / 10));
    }
  }

  @Test
  void aFlippedByteIsReportedWithItsFile() throws IOException {
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      fill(engine);
      engine.flush();
    }
    Path file = onlyFileEndingIn(".sst");
    flip(file, Files.size(file) / 2);
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      assertThatThrownBy(() -> readAll(engine)).satisfies(e -> assertCorrupt(e, file));
      assertThatThrownBy(() -> getAll(engine)).satisfies(e -> assertCorrupt(e, file));
    }
  }

  @Test
  void aTruncatedFileIsReportedWhenTheEngineIsOpened() throws IOException {
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      fill(engine);
      engine.flush();
    }
    Path file = onlyFileEndingIn(".sst");
    byte[] content = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(content, content.length - 1));
    assertThatThrownBy(() -> RocksEngine.open(directory, RocksOptions.withoutWal()))
        .satisfies(e -> assertCorrupt(e, file));
  }

  @Test
  void aMissingFileIsReportedWhenTheEngineIsOpened() throws IOException {
    try (var engine = RocksEngine.open(directory, RocksOptions.withoutWal())) {
      fill(engine);
      engine.flush();
    }
    Path file = onlyFileEndingIn(".sst");
    Files.delete(file);
    assertThatThrownBy(() -> RocksEngine.open(directory, RocksOptions.withoutWal()))
        .satisfies(e -> assertCorrupt(e, file));
  }

  @Test
  void aFlippedByteInTheWalIsRejected() throws IOException {
    Path copy = directory.resolve("copy");
    try (var engine = RocksEngine.open(directory.resolve("home"), WITH_WAL)) {
      fill(engine);
      copy(directory.resolve("home"), copy);
    }
    Path log = fileEndingIn(copy, ".log");
    flip(log, Files.size(log) / 2);
    assertThatThrownBy(() -> RocksEngine.open(copy, WITH_WAL))
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FILE_CORRUPT));
  }

  @Test
  void aTruncatedWalLosesOnlyTheLastWrite() throws IOException {
    Path copy = directory.resolve("copy");
    try (var engine = RocksEngine.open(directory.resolve("home"), WITH_WAL)) {
      fill(engine);
      put(engine, "last", "1");
      copy(directory.resolve("home"), copy);
    }
    Path log = fileEndingIn(copy, ".log");
    byte[] content = Files.readAllBytes(log);
    Files.write(log, Arrays.copyOf(content, content.length - 3));
    try (var engine = RocksEngine.open(copy, WITH_WAL)) {
      assertThat(engine.get(DEFAULT, bytes("last"))).isNull();
      assertThat(engine.get(DEFAULT, bytes("key 999"))).isNotNull();
    }
  }

  @Test
  void allWritesFailAfterTheFirstFailure() throws IOException {
    Path home = directory.resolve("home");
    try (var engine = RocksEngine.open(home, RocksOptions.withoutWal())) {
      put(engine, "a", "1");
      // Without its directory RocksDB cannot create the file that a flush needs.
      Files.move(home, directory.resolve("elsewhere"));
      assertThatThrownBy(engine::flush).satisfies(RocksEngineTest::assertDiskFailed);
      Files.move(directory.resolve("elsewhere"), home);
      assertThatThrownBy(() -> put(engine, "b", "2"))
          .satisfies(RocksEngineTest::assertDiskFailed)
          .hasMessageContaining("rejects writes")
          .cause()
          .satisfies(RocksEngineTest::assertDiskFailed);
      assertThatThrownBy(engine::flush).satisfies(RocksEngineTest::assertDiskFailed);
      assertThat(engine.get(DEFAULT, bytes("a"))).isEqualTo(bytes("1"));
    }
  }

  private static void fill(Engine engine) {
    for (int i = 0; i < 1_000; i++) {
      put(engine, "key " + i, "value " + "x".repeat(i % 100) + i);
    }
  }

  private static void readAll(Engine engine) {
    try (Cursor cursor = engine.cursor(DEFAULT, KeyRange.ALL)) {
      boolean more = cursor.seekToFirst();
      while (more) {
        more = cursor.next();
      }
    }
  }

  private static void getAll(Engine engine) {
    for (int i = 0; i < 1_000; i++) {
      assertThat(engine.get(DEFAULT, bytes("key " + i))).isNotNull();
    }
  }

  private static void put(Engine engine, String key, String value) {
    try (WriteBatch batch = engine.batch()) {
      batch.put(DEFAULT, bytes(key), bytes(value));
      engine.write(batch);
    }
  }

  private static void assertCorrupt(Throwable error, Path file) {
    assertThat(error)
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FILE_CORRUPT))
        .hasMessageContaining(file.getFileName().toString());
  }

  private static void assertDiskFailed(Throwable error) {
    assertThat(error)
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DISK_FAILED));
  }

  private Path onlyFileEndingIn(String suffix) throws IOException {
    return fileEndingIn(directory, suffix);
  }

  private static Path fileEndingIn(Path home, String suffix) throws IOException {
    try (var files = Files.list(home)) {
      List<Path> found = files.filter(file -> file.toString().endsWith(suffix)).toList();
      assertThat(found).hasSize(1);
      return found.getFirst();
    }
  }

  private static void flip(Path file, long offset) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[(int) offset] ^= 0x10;
    Files.write(file, content);
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    try (var files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}

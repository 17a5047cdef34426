package dev.cairn.testkit.contract;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static dev.cairn.engine.ColumnFamily.LOCK;
import static dev.cairn.engine.ColumnFamily.RAFT;
import static dev.cairn.engine.ColumnFamily.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.PutListener;
import dev.cairn.engine.Snapshot;
import dev.cairn.engine.SstWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/// Contract tests for an engine's flushes, crashes, SST files and size estimates.
abstract class EngineDurabilityContract extends EngineFixture {
  private static final int MANY = 20_000;
  private static final int VALUE_BYTES = 400;

  @Test
  void onlyWhatWasFlushedIsDurable() {
    put(DEFAULT, "a", "1");
    assertThat(getDurable(DEFAULT, "a")).isNull();
    engine.flush();
    assertThat(getDurable(DEFAULT, "a")).isEqualTo("1");
    put(DEFAULT, "a", "2");
    assertThat(get(DEFAULT, "a")).isEqualTo("2");
    assertThat(getDurable(DEFAULT, "a")).isEqualTo("1");
    write(batch -> batch.deleteRange(DEFAULT, KeyRange.ALL));
    assertThat(getDurable(DEFAULT, "a")).isEqualTo("1");
    engine.flush();
    assertThat(getDurable(DEFAULT, "a")).isNull();
  }

  @Test
  void aFlushCoversAllColumnFamilies() {
    for (ColumnFamily family : ColumnFamily.values()) {
      put(family, "k", family.familyName());
    }
    engine.flush();
    for (ColumnFamily family : ColumnFamily.values()) {
      assertThat(getDurable(family, "k")).isEqualTo(family.familyName());
    }
  }

  @Test
  void aCrashLeavesWhatWasFlushed() {
    putAll(DEFAULT, "a", "b");
    put(RAFT, "applied", "1");
    engine.flush();
    putAll(DEFAULT, "c");
    put(RAFT, "applied", "2");
    write(batch -> batch.delete(DEFAULT, bytes("a")));
    engine = crash(engine);
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).containsExactly("a", "b");
    assertThat(get(RAFT, "applied")).isEqualTo("1");
    assertThat(getDurable(RAFT, "applied")).isEqualTo("1");
    put(RAFT, "applied", "3");
    assertThat(get(RAFT, "applied")).isEqualTo("3");
  }

  @Test
  void aCrashBeforeTheFirstFlushLeavesNothing() {
    putAll(DEFAULT, "a", "b");
    engine = crash(engine);
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).isEmpty();
  }

  @Test
  void closingLosesNothing() {
    putAll(DEFAULT, "a");
    putAll(WRITE, "b");
    engine = restart(engine);
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).containsExactly("a");
    assertThat(keys(engine, WRITE, KeyRange.ALL)).containsExactly("b");
  }

  @Test
  void withAWalEveryWriteIsDurable() {
    engine.close();
    engine = open(directory.resolve("hasWal"), true);
    putAll(DEFAULT, "a");
    putAll(RAFT, "b");
    write(batch -> batch.deleteRange(DEFAULT, range("b", "")));
    assertThat(getDurable(DEFAULT, "a")).isEqualTo("value of a");
    engine = crash(engine);
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).containsExactly("a");
    assertThat(keys(engine, RAFT, KeyRange.ALL)).containsExactly("b");
    put(DEFAULT, "c", "1");
    engine.flush();
    put(DEFAULT, "d", "1");
    engine = crash(engine);
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).containsExactly("a", "c", "d");
  }

  @Test
  void theFlushListenerRunsOnceTheDataIsDurable() {
    var notified = new AtomicReference<>("nothing");
    engine.onFlushed(() -> notified.set(String.valueOf(getDurable(RAFT, "applied"))));
    put(DEFAULT, "a", "1");
    put(RAFT, "applied", "7");
    assertThat(notified.get()).isEqualTo("nothing");
    engine.flush();
    // The listener may run on another thread, shortly after the flush returns.
    while (notified.get().equals("nothing")) {
      Thread.onSpinWait();
    }
    assertThat(notified.get()).isEqualTo("7");
  }

  @Test
  void putListenersSeeEachKeyBeforeItIsVisible() {
    var events = new ArrayList<String>();
    engine.onPut(
        WRITE,
        () ->
            new PutListener() {
              @Override
              public void comes(byte[] key) {
                events.add(new String(key, StandardCharsets.UTF_8) + (isVisible(key) ? "!" : ""));
              }

              @Override
              public void over() {
                events.add(
                    isVisible(events.getLast().getBytes(StandardCharsets.UTF_8)) ? "there" : "-");
              }
            });
    write(batch -> {
      batch.put(WRITE, bytes("a"), bytes("1"));
      batch.put(DEFAULT, bytes("b"), bytes("1"));
      batch.delete(WRITE, bytes("c"));
    });
    try (var dropped = engine.batch()) {
      dropped.put(WRITE, bytes("g"), bytes("1"));
    }
    engine.ingest(DEFAULT, List.of(sstFile("other.sst", "d", "1")));
    engine.ingest(WRITE, List.of(sstFile("one.sst", "e", "1", "f", "2")));
    assertThat(events).containsExactly("a", "there", "g", "-", "e", "f", "there");
  }

  private boolean isVisible(byte[] key) {
    return engine.get(WRITE, key) != null;
  }

  @Test
  void deletedFilesDisappearFromOpenSnapshotsButNotFromOpenCursors() {
    engine.ingest(DEFAULT, List.of(sstFile("one.sst", "b", "1", "c", "2")));
    try (Snapshot snapshot = engine.snapshot();
        var cursor = snapshot.cursor(DEFAULT, KeyRange.ALL)) {
      engine.deleteFilesIn(DEFAULT, new KeyRange(Key.of("a"), Key.of("d")));
      assertThat(snapshot.get(DEFAULT, bytes("b"))).isNull();
      assertThat(cursor.seekToFirst()).isTrue();
    }
  }

  @Test
  void anIngestedFileOverwritesExistingKeys() {
    putAll(DEFAULT, "a", "b", "c");
    Path file = sstFile("one.sst", "b", "from file", "bb", "from file");
    try (Snapshot before = engine.snapshot()) {
      engine.ingest(DEFAULT, List.of(file));
      assertThat(before.get(DEFAULT, bytes("b"))).isEqualTo(bytes("value of b"));
      assertThat(before.get(DEFAULT, bytes("bb"))).isNull();
    }
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).containsExactly("a", "b", "bb", "c");
    assertThat(get(DEFAULT, "b")).isEqualTo("from file");
    assertThat(engine.get(LOCK, bytes("b"))).isNull();
    put(DEFAULT, "b", "newer");
    assertThat(get(DEFAULT, "b")).isEqualTo("newer");
    assertThat(SystemEnv.create().disk().exists(file)).isFalse();
  }

  @Test
  void aFileIngestedAfterADeleteRangeIsVisible() {
    putAll(DEFAULT, "a", "b", "c");
    Path file = sstFile("one.sst", "b", "from file");
    write(batch -> batch.deleteRange(DEFAULT, range("b", "")));
    engine.ingest(DEFAULT, List.of(file));
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).containsExactly("a", "b");
    engine.flush();
    engine = crash(engine);
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).containsExactly("a", "b");
    assertThat(get(DEFAULT, "b")).isEqualTo("from file");
  }

  @Test
  void ingestedFilesAreDurable() {
    List<Path> files =
        List.of(sstFile("one.sst", "a", "1", "b", "2"), sstFile("two.sst", "c", "3"));
    engine.ingest(WRITE, files);
    assertThat(getDurable(WRITE, "c")).isEqualTo("3");
    engine = crash(engine);
    assertThat(keys(engine, WRITE, KeyRange.ALL)).containsExactly("a", "b", "c");
    assertThat(get(WRITE, "b")).isEqualTo("2");
  }

  @Test
  void aDamagedFileIsRefusedAndChangesNothing() throws IOException {
    putAll(DEFAULT, "a");
    Path file = directory.resolve("damaged.sst");
    try (SstWriter writer = engine.sstWriter(file)) {
      for (int i = 0; i < 200; i++) {
        writer.put(bytes("%04d".formatted(i)), randomBytes(100, i));
      }
      writer.finish();
      assertThat(writer.sizeBytes()).isBetween(200L * 100, 200L * 200);
    }
    flipAByteInTheMiddle(file);
    assertThatThrownBy(() -> engine.ingest(DEFAULT, List.of(file)))
        .isInstanceOfSatisfying(
            CairnException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FILE_CORRUPT))
        .hasMessageContaining("damaged.sst");
    putAll(DEFAULT, "b");
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).containsExactly("a", "b");
  }

  @Test
  void keysOfAFileMustAscend() {
    try (SstWriter writer = engine.sstWriter(directory.resolve("unordered.sst"))) {
      writer.put(bytes("b"), NO_BYTES);
      assertThatThrownBy(() -> writer.put(bytes("a"), NO_BYTES)).isInstanceOf(CairnException.class);
    }
    try (SstWriter writer = engine.sstWriter(directory.resolve("empty.sst"))) {
      assertThatThrownBy(writer::finish).isInstanceOf(CairnException.class);
    }
  }

  @Test
  void sizesGrowWithWhatIsWritten() {
    assertThat(engine.approximateSize(DEFAULT, KeyRange.ALL)).isZero();
    fill();
    long exact = (long) MANY * (VALUE_BYTES + 6);
    assertThat(engine.approximateSize(DEFAULT, KeyRange.ALL)).isBetween(exact / 2, exact * 2);
    engine.flush();
    assertThat(engine.approximateSize(DEFAULT, KeyRange.ALL)).isBetween(exact / 2, exact * 2);
    assertThat(engine.approximateSize(DEFAULT, range("005000", "015000")))
        .isBetween(exact / 4, exact);
    assertThat(engine.approximateSize(DEFAULT, range("x", ""))).isLessThan(exact / 100);
    assertThat(engine.approximateSize(LOCK, KeyRange.ALL)).isZero();
    assertThat(engine.statistics().keySet()).contains("estimated_keys.default", "memtable_bytes");
  }

  @Test
  void splitKeysGivePartsOfSimilarSize() {
    fill();
    // An engine may only roughly estimate unflushed data.
    List<String> guesses = splitKeys(KeyRange.ALL, 10);
    assertThat(guesses).hasSizeBetween(1, 9).isSorted().doesNotHaveDuplicates();
    assertThat(guesses.getFirst()).isGreaterThan("000000");
    engine.flush();
    checkSplitKeys(KeyRange.ALL, 0, MANY, 10);
    checkSplitKeys(range("004000", "014000"), 4_000, 14_000, 5);
    checkSplitKeys(range("004000", "014000"), 4_000, 14_000, 2);
    checkSplitKeys(range("004000", "004100"), 4_000, 4_100, 4);
  }

  @Test
  void splitKeysFindTheDataUnderALongPrefix() {
    String prefix = "p".repeat(200);
    putAll(DEFAULT, "a", "z");
    write(batch -> {
      for (int i = 0; i < MANY; i++) {
        batch.put(DEFAULT, bytes(prefix + "%06d".formatted(i)), randomBytes(VALUE_BYTES, i));
      }
    });
    engine.flush();
    List<byte[]> cuts = engine.splitKeys(DEFAULT, KeyRange.ALL, 2);
    assertThat(cuts).hasSize(1);
    assertThat(text(cuts.getFirst())).startsWith(prefix);
    assertThat(Integer.parseInt(text(cuts.getFirst()).substring(200)))
        .isBetween(MANY / 4, MANY * 3 / 4);
  }

  @Test
  void littleDataHasFewSplitKeys() {
    assertThat(engine.splitKeys(DEFAULT, KeyRange.ALL, 4)).isEmpty();
    putAll(DEFAULT, "a");
    assertThat(engine.splitKeys(DEFAULT, KeyRange.ALL, 4)).isEmpty();
    putAll(DEFAULT, "b");
    assertThat(engine.splitKeys(DEFAULT, KeyRange.ALL, 4)).containsExactly(bytes("b"));
    assertThat(engine.splitKeys(DEFAULT, KeyRange.ALL, 1)).isEmpty();
    assertThat(engine.splitKeys(DEFAULT, range("b", ""), 2)).isEmpty();
  }

  @Test
  void deletingTheFilesOfARangeTouchesNothingElse() {
    fill();
    putAll(LOCK, "005000");
    engine.flush();
    KeyRange middle = range("005000", "015000");
    engine.deleteFilesIn(DEFAULT, middle);
    write(batch -> batch.deleteRange(DEFAULT, middle));
    List<String> left = keys(engine, DEFAULT, KeyRange.ALL);
    assertThat(left).hasSize(MANY - 10_000).contains("004999", "015000");
    assertThat(keys(engine, LOCK, KeyRange.ALL)).containsExactly("005000");
    engine.flush();
    engine = crash(engine);
    assertThat(keys(engine, DEFAULT, KeyRange.ALL)).isEqualTo(left);
  }

  private void fill() {
    for (int from = 0; from < MANY; from += 1_000) {
      int first = from;
      write(batch -> {
        for (int i = first; i < first + 1_000; i++) {
          batch.put(DEFAULT, bytes("%06d".formatted(i)), randomBytes(VALUE_BYTES, i));
        }
      });
    }
  }

  private void checkSplitKeys(KeyRange range, int from, int to, int parts) {
    List<String> cuts = splitKeys(range, parts);
    assertThat(cuts).hasSize(parts - 1);
    var ends = new ArrayList<Integer>();
    cuts.forEach(cut -> ends.add(Integer.parseInt(cut)));
    ends.add(to);
    int start = from;
    int fair = (to - from) / parts;
    for (int end : ends) {
      assertThat(end - start)
          .as("parts of %s end at %s", range, ends)
          .isBetween(fair / 2, fair * 2);
      start = end;
    }
  }

  private List<String> splitKeys(KeyRange range, int parts) {
    var cuts = new ArrayList<String>();
    for (byte[] cut : engine.splitKeys(DEFAULT, range, parts)) {
      assertThat(range.contains(Key.of(cut))).isTrue();
      cuts.add(text(cut).substring(0, 6));
    }
    return cuts;
  }

  private static void flipAByteInTheMiddle(Path path) throws IOException {
    Disk disk = SystemEnv.create().disk();
    try (Disk.File file = disk.openForWrite(path)) {
      long middle = file.size() / 2;
      ByteBuffer one = ByteBuffer.allocate(1);
      file.read(one, middle);
      file.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 0x10)}), middle);
    }
  }
}

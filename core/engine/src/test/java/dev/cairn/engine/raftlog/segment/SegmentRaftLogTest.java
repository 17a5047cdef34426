package dev.cairn.engine.raftlog.segment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.Disk;
import dev.cairn.base.env.Loop;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentRaftLogTest {
  private final Disk disk = SystemEnv.create().disk();

  @TempDir Path directory;

  private SegmentRaftLog open(SegmentRaftLogConfig config) {
    return SegmentRaftLog.open(disk, directory.resolve("log"), config);
  }

  private static List<LogEntry> entries(long from, long to, long term) {
    var list = new ArrayList<LogEntry>();
    for (long i = from; i < to; i++) {
      byte[] data = ("entry " + i + " of term " + term).getBytes(StandardCharsets.UTF_8);
      list.add(new LogEntry(i, term, (byte) 1, data));
    }
    return list;
  }

  private static List<String> texts(List<LogEntry> entries) {
    return entries.stream().map(e -> new String(e.data(), StandardCharsets.UTF_8)).toList();
  }

  @Test
  void writesSurviveReopening() {
    var config = SegmentRaftLogConfig.defaults();
    try (var log = open(config)) {
      var batch = log.batch();
      batch.append(1, entries(1, 11, 1));
      batch.hardState(1, new HardStateRecord(1, 2, 3));
      batch.append(1, entries(8, 13, 2));
      batch.truncate(1, 4, 1);
      batch.note(2, new byte[] {1, 2});
      log.write(batch);
    }
    try (var log = open(config)) {
      assertThat(log.groups()).containsExactly(1L, 2L);
      assertThat(log.truncatedIndex(1)).isEqualTo(4);
      assertThat(log.lastIndex(1)).isEqualTo(12);
      assertThat(log.hardState(1)).isEqualTo(new HardStateRecord(1, 2, 3));
      assertThat(texts(log.entries(1, 5, 13, Long.MAX_VALUE)))
          .startsWith("entry 5 of term 1")
          .endsWith("entry 12 of term 2")
          .hasSize(8);
      assertThat(log.note(2)).containsExactly(1, 2);
    }
  }

  private static List<ByteBuffer> dataOf(List<LogEntry> entries) {
    return entries.stream().map(entry -> ByteBuffer.wrap(entry.data())).toList();
  }

  private static LogEntry randomEntry(long index, int length) {
    byte[] data = new byte[length];
    new SplittableRandom(index).nextBytes(data);
    return new LogEntry(index, 1, (byte) 1, data);
  }

  @Test
  void recordsBetweenLargeEntriesAreReadFromTheRightOffsets() {
    var config = SegmentRaftLogConfig.defaults().withCacheBytes(0);
    int[] lengths = {5000, 0, 1023, 1024, 1024, 7, 600_000, 256 << 10, 3};
    var entries =
        IntStream.range(0, lengths.length).mapToObj(i -> randomEntry(i + 1, lengths[i])).toList();
    Consumer<SegmentRaftLog> check =
        log -> {
          assertThat(log.truncatedIndex(1)).isEqualTo(2);
          assertThat(log.hardState(1)).isEqualTo(new HardStateRecord(1, 2, 3));
          assertThat(dataOf(log.entries(1, 3, 10, Long.MAX_VALUE)))
              .isEqualTo(dataOf(entries.subList(2, 9)));
          assertThat(dataOf(log.entries(2, 1, 10, Long.MAX_VALUE))).isEqualTo(dataOf(entries));
        };
    try (var log = open(config)) {
      var batch = log.batch();
      batch.append(1, entries);
      batch.truncate(1, 2, 1);
      batch.append(2, entries);
      batch.hardState(1, new HardStateRecord(1, 2, 3));
      log.write(batch);
      check.accept(log);
    }
    try (var log = open(config)) {
      check.accept(log);
    }
  }

  @Test
  void spaceIsPreallocatedOnlyWhileBatchesAreSmall() throws IOException {
    var file = directory.resolve("log").resolve(SegmentFormat.fileName(1));
    try (var log = open(SegmentRaftLogConfig.defaults())) {
      assertThat(growthsOf(file, log, 100_000).subList(20, 60))
          .allMatch(bytes -> bytes > 100_000 && bytes < 101_000);
      assertThat(growthsOf(file, log, 100)).anyMatch(bytes -> bytes >= 512 << 10).endsWith(0L);
    }
  }

  /// Writes 60 batches of one entry, and returns how much the file grows with each.
  private static List<Long> growthsOf(Path file, SegmentRaftLog log, int entryBytes)
      throws IOException {
    var growths = new ArrayList<Long>();
    for (int i = 0; i < 60; i++) {
      long before = Files.size(file);
      var batch = log.batch();
      batch.append(1, List.of(randomEntry(log.lastIndex(1) + 1, entryBytes)));
      log.write(batch);
      growths.add(Files.size(file) - before);
    }
    return growths;
  }

  @Test
  void gcDeletesDeadSegmentsAndRewritesALaggingGroup() {
    var config = SegmentRaftLogConfig.defaults().withSegmentBytes(4096).withCacheBytes(0);
    var disk = new CrashingDisk();
    try (var log = SegmentRaftLog.open(disk, directory, config)) {
      var first = log.batch();
      first.append(7, entries(1, 4, 1));
      log.write(first);
      for (long i = 1; i < 2000; i++) {
        var batch = log.batch();
        batch.append(1, entries(i, i + 1, 1));
        if (i > 10) {
          batch.truncate(1, i - 10, 1);
        }
        log.write(batch);
      }
      assertThat(log.entriesOlderThan(log.diskBytes() / 2)).isEqualTo(Map.of(7L, 3L));
      assertThat(log.entriesOlderThan(0)).isEqualTo(Map.of(7L, 3L, 1L, log.lastIndex(1)));
      assertThat(log.entriesOlderThan(log.diskBytes())).isEmpty();
      int lastBytes = log.entries(7, 3, 4, 0).getFirst().data().length;
      assertThat(log.indexBeforeTail(7, 3, lastBytes - 1)).isEqualTo(2);
      assertThat(log.indexBeforeTail(7, 3, lastBytes)).isEqualTo(1);
      assertThat(log.indexBeforeTail(7, 3, Long.MAX_VALUE)).isZero();
      while (log.collectGarbage()) {
        assertThat(texts(log.entries(7, 1, 4, Long.MAX_VALUE))).hasSize(3);
      }
      assertThat(log.diskBytes()).isLessThan(10_000);
    }
    try (var log = SegmentRaftLog.open(disk, directory, config)) {
      assertThat(texts(log.entries(7, 1, 4, Long.MAX_VALUE))).contains("entry 2 of term 1");
      assertThat(log.entries(1, 1990, 2000, Long.MAX_VALUE)).hasSize(10);
    }
  }

  @Test
  void theCacheStaysWithinItsBoundAndKeepsTheNewest() {
    var config = SegmentRaftLogConfig.defaults().withSegmentBytes(50_000).withCacheBytes(20_000);
    try (var log = SegmentRaftLog.open(new CrashingDisk(), directory, config)) {
      for (long i = 1; i < 3000; i++) {
        long group = i % 7;
        var batch = log.batch();
        batch.append(group, entries(log.lastIndex(group) + 1, log.lastIndex(group) + 3, 1));
        if (i % 50 == 0) {
          batch.append(group, entries(log.lastIndex(group) - 1, log.lastIndex(group) + 1, 2));
        }
        log.write(batch);
        assertThat(log.cachedBytes()).isLessThanOrEqualTo(20_000);
      }
      assertThat(log.cachedBytes()).isGreaterThan(8_000);
      var batch = log.batch();
      log.groups().forEach(batch::delete);
      log.write(batch);
      assertThat(log.cachedBytes()).isZero();
    }
  }

  @Test
  void releasedEntriesLeaveTheCacheAndAreReadFromTheDisk() {
    var config = SegmentRaftLogConfig.defaults();
    try (var log = SegmentRaftLog.open(new CrashingDisk(), directory, config)) {
      var batch = log.batch();
      batch.append(7, entries(1, 21, 1));
      log.write(batch);
      long last = log.lastIndex(7);
      var before = log.entries(7, 1, last + 1, Long.MAX_VALUE);
      log.releaseCached(7, 10);
      assertThat(log.isCached(7, 10)).isFalse();
      assertThat(log.isCached(7, 11)).isTrue();
      assertThat(log.entries(7, 1, last + 1, Long.MAX_VALUE))
          .usingRecursiveComparison()
          .isEqualTo(before);
      // The hint may be ahead of the disk; it does not apply to entries that are written later.
      log.releaseCached(7, last + 5);
      assertThat(log.cachedBytes()).isZero();
      var later = log.batch();
      later.append(7, entries(last + 1, last + 3, 1));
      log.write(later);
      assertThat(log.isCached(7, last + 1)).isTrue();
      log.releaseCached(7, last + 5);
      assertThat(log.cachedBytes()).isZero();
    }
  }

  @Test
  void readersSeeWholeEntriesWhileOneThreadWritesAndAnotherCollectsGarbage() {
    var config = new SegmentRaftLogConfig(4096, 512, 5_000, 512, 0.4);
    var failures = new ConcurrentLinkedQueue<Throwable>();
    var loops = SystemEnv.create().loops();
    var running = new AtomicBoolean(true);
    try (var log = SegmentRaftLog.open(new CrashingDisk(), directory, config)) {
      var first = log.batch();
      first.append(7, entries(1, 40, 1));
      log.write(first);
      var threads = new ArrayList<Loop>();
      threads.add(loops.open("collector", failures::add));
      threads.getLast().execute(() -> repeat(running, log::collectGarbage));
      for (int i = 0; i < 2; i++) {
        threads.add(loops.open("reader-" + i, failures::add));
        threads.getLast().execute(() -> repeat(running, () -> readAll(log)));
      }
      for (long i = 1; i < 4000; i++) {
        var batch = log.batch();
        batch.append(1, entries(i, i + 1, 1));
        if (i > 200) {
          batch.truncate(1, i - 200, 1);
        }
        log.write(batch);
      }
      running.set(false);
      threads.forEach(Loop::close);
    }
    assertThat(failures).isEmpty();
  }

  private static void repeat(AtomicBoolean running, Runnable task) {
    while (running.get()) {
      task.run();
    }
  }

  private static void readAll(SegmentRaftLog log) {
    assertThat(texts(log.entries(7, 1, 40, Long.MAX_VALUE))).isEqualTo(texts(entries(1, 40, 1)));
    long last = log.lastIndex(1);
    long from = Math.max(1, last - 100);
    if (from < last) {
      try {
        assertThat(texts(log.entries(1, from, last, Long.MAX_VALUE)))
            .isEqualTo(texts(entries(from, last, 1)));
      } catch (CairnException thrown) {
        // The writer may have truncated them since.
        assertThat(thrown.code()).isEqualTo(ErrorCode.BUG);
        assertThat(log.truncatedIndex(1)).isGreaterThanOrEqualTo(from);
      }
    }
  }
}

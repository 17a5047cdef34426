package dev.cairn.engine.raftlog.segment;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.Crc32c;
import dev.cairn.base.error.CorruptionException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Replays records whose indexes are far apart, as they are after the segments between them were
/// collected.
final class BatchReplayerTest {
  private static final Path DIRECTORY = Path.of("/raft");
  private static final long GROUP = 1;
  private static final int INDEXES = 300;

  /// A segment with one record per batch, and the log that it should give.
  private static final class Script {
    private final ByteArrayOutputStream file = new ByteArrayOutputStream();
    private final TreeMap<Long, Long> terms = new TreeMap<>();
    private long sequence = 1;
    private long truncated;

    Script() {
      file.writeBytes(SegmentFormat.fileHeader(new SegmentFormat.FileHeader(1, 1, 1)));
    }

    /// Adds one empty entry with a unique term.
    void entry(byte kind, long index) {
      if (kind == SegmentFormat.APPEND) {
        terms.tailMap(index).clear();
      }
      terms.put(index, sequence);
      var record = record(kind).putLong(index).putInt(1);
      batch(record.putInt(0).putInt(0).putLong(sequence).put((byte) 0));
    }

    void truncate(byte mode, long index) {
      terms.headMap(mode == SegmentFormat.TRUNCATE_ALL ? Long.MAX_VALUE : index, true).clear();
      truncated = index;
      batch(record(SegmentFormat.TRUNCATE).put(mode).putLong(index).putLong(1));
    }

    void delete() {
      terms.clear();
      truncated = 0;
      batch(record(SegmentFormat.DELETE));
    }

    private static ByteBuffer record(byte kind) {
      return ByteBuffer.allocate(64).order(LITTLE_ENDIAN).put(kind).putLong(GROUP);
    }

    private void batch(ByteBuffer record) {
      int length = record.position();
      byte[] body = new byte[length];
      record.get(0, body);
      int check = Crc32c.of(body, 0, length);
      byte[] header = new byte[SegmentFormat.BATCH_HEADER];
      SegmentFormat.putBatchHeader(
          header, new SegmentFormat.BatchHeader(sequence++, length, check, 1), 1, file.size());
      file.writeBytes(header);
      file.writeBytes(body);
    }

    SegmentRaftLog open() throws IOException {
      var disk = new CrashingDisk();
      disk.createDirectories(DIRECTORY);
      try (var segment = disk.openForWrite(DIRECTORY.resolve(SegmentFormat.fileName(1)))) {
        segment.write(ByteBuffer.wrap(file.toByteArray()), 0);
      }
      return SegmentRaftLog.open(disk, DIRECTORY, SegmentRaftLogConfig.defaults());
    }
  }

  @Test
  void gapsThatLaterRecordsFillOrTruncateAreValid() throws IOException {
    for (int seed = 0; seed < 300; seed++) {
      var script = randomScript(new SplittableRandom(seed));
      try (var log = script.open()) {
        assertThat(log.lastIndex(GROUP)).as("seed %d", seed).isEqualTo(INDEXES);
        var terms = new TreeMap<Long, Long>();
        for (long index = log.truncatedIndex(GROUP) + 1; index <= INDEXES; index++) {
          terms.put(index, log.term(GROUP, index));
        }
        assertThat(terms).as("seed %d", seed).isEqualTo(script.terms);
      }
    }
  }

  private static Script randomScript(SplittableRandom random) {
    var script = new Script();
    for (int i = 0; i < 12; i++) {
      long index = random.nextLong(script.truncated, INDEXES);
      switch (random.nextInt(16)) {
        case 0 -> script.delete();
        case 1 -> script.truncate(SegmentFormat.TRUNCATE_ALL, index);
        case 2, 3 -> script.truncate(SegmentFormat.TRUNCATE_PREFIX, index);
        case 4, 5, 6 -> script.entry(SegmentFormat.APPEND, index + 1);
        default -> script.entry(SegmentFormat.REWRITTEN, index + 1);
      }
    }
    for (long index = script.truncated + 1; index <= INDEXES; index++) {
      if (!script.terms.containsKey(index) || random.nextInt(4) == 0) {
        script.entry(SegmentFormat.REWRITTEN, index);
      }
    }
    return script;
  }

  @Test
  void aGapThatRemainsIsCorruptionHoweverWide() {
    var script = new Script();
    script.entry(SegmentFormat.APPEND, 1);
    script.entry(SegmentFormat.APPEND, 1L << 40);
    assertThatThrownBy(script::open)
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining("entry 2 of group 1 is missing");
  }
}

package dev.cairn.engine.raftlog.segment;

import dev.cairn.base.bytes.Crc32c;
import dev.cairn.base.config.ConfigRecords;
import dev.cairn.base.env.MemoryDisk;
import dev.cairn.engine.raftlog.HardStateRecord;
import dev.cairn.engine.raftlog.LogEntry;
import dev.cairn.fuzz.Decoder;
import dev.cairn.fuzz.Samples;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Raft log segments, through recovery and the reading of every entry.
public final class RaftLogDecoders {
  private static final Path DIRECTORY = Path.of("raft");
  private static final Path FIRST = DIRECTORY.resolve(SegmentFormat.fileName(1));
  private static final Path SECOND = DIRECTORY.resolve(SegmentFormat.fileName(2));
  private static final SegmentRaftLogConfig CONFIG =
      ConfigRecords.copy(SegmentRaftLogConfig.defaults(), Map.of("prewriteBytes", 0));
  private static final int BODY = SegmentFormat.FILE_HEADER + SegmentFormat.BATCH_HEADER;

  private RaftLogDecoders() {}

  /// A whole file, and the body of a batch in a second segment, where lengths need not agree with a
  /// header.
  public static List<Decoder> all() {
    byte[] file = sampleFile();
    var batches = batchOffsets(file);
    var bodies = batches.stream().map(at -> bodyOf(file, at)).toList();
    return List.of(
        new Decoder(
            "raft-log-file", List.of(file), input -> readLog(Map.of(FIRST, repair(input, 1)))),
        new Decoder(
            "raft-log-batch",
            bodies,
            input ->
                readLog(
                    Map.of(
                        FIRST, file.clone(), SECOND, secondSegment(input, batches.size() + 1)))));
  }

  private static byte[] sampleFile() {
    var disk = new MemoryDisk();
    try (var log = SegmentRaftLog.open(disk, DIRECTORY, CONFIG)) {
      var batch = log.batch();
      batch.append(1, List.of(entry(1), entry(2), entry(3)));
      batch.hardState(1, new HardStateRecord(1, 5, 2));
      log.write(batch);
      batch.truncate(2, 5, 5);
      batch.append(2, List.of(entry(6), entry(7)));
      batch.note(2, Samples.bytes("note"));
      batch.truncate(2, 6, 5);
      log.write(batch);
      batch.hardState(3, new HardStateRecord(1, 0, 0));
      batch.delete(3);
      log.write(batch);
    }
    try (var file = disk.openForRead(FIRST)) {
      var content = ByteBuffer.allocate((int) file.size());
      file.read(content, 0);
      return content.array();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static LogEntry entry(long index) {
    return new LogEntry(index, 5, (byte) 0, Samples.bytes("data"));
  }

  private static void readLog(Map<Path, byte[]> files) {
    var disk = new MemoryDisk();
    files.forEach((path, content) -> {
      try (var file = disk.openForWrite(path)) {
        file.write(ByteBuffer.wrap(content), 0);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
    try (var log = SegmentRaftLog.open(disk, DIRECTORY, CONFIG)) {
      for (long group : log.groups()) {
        var _ = log.lastTerm(group);
        if (log.lastIndex(group) != log.truncatedIndex(group)) {
          var _ =
              log.entries(
                  group, log.truncatedIndex(group) + 1, log.lastIndex(group) + 1, Long.MAX_VALUE);
        }
      }
    }
  }

  private static byte[] secondSegment(byte[] body, long sequence) {
    byte[] file =
        Arrays.copyOf(
            SegmentFormat.fileHeader(new SegmentFormat.FileHeader(2, sequence, 1)),
            BODY + body.length);
    System.arraycopy(body, 0, file, BODY, body.length);
    SegmentFormat.putLong(file, SegmentFormat.FILE_HEADER + 8, sequence);
    SegmentFormat.putInt(file, SegmentFormat.FILE_HEADER + 16, body.length);
    return repair(file, 2);
  }

  /// Follows the body lengths as far as they fit the file.
  private static List<Integer> batchOffsets(byte[] file) {
    var offsets = new ArrayList<Integer>();
    int at = SegmentFormat.FILE_HEADER;
    while (at + SegmentFormat.BATCH_HEADER <= file.length) {
      offsets.add(at);
      at += SegmentFormat.BATCH_HEADER + bodyOf(file, at).length;
    }
    return offsets;
  }

  private static byte[] bodyOf(byte[] file, int batch) {
    int from = batch + SegmentFormat.BATCH_HEADER;
    return Arrays.copyOfRange(
        file,
        from,
        from + Math.clamp(SegmentFormat.getInt(file, batch + 16), 0, file.length - from));
  }

  private static byte[] repair(byte[] file, int segment) {
    int check = SegmentFormat.FILE_HEADER - Integer.BYTES;
    if (file.length >= SegmentFormat.FILE_HEADER) {
      SegmentFormat.putInt(file, check, Crc32c.of(file, 0, check));
    }
    for (int at : batchOffsets(file)) {
      byte[] body = bodyOf(file, at);
      repairEntries(body);
      var header =
          new SegmentFormat.BatchHeader(
              SegmentFormat.getLong(file, at + 8),
              SegmentFormat.getInt(file, at + 16),
              Crc32c.of(body, 0, body.length),
              SegmentFormat.getInt(file, at + 24));
      byte[] encoded = new byte[SegmentFormat.BATCH_HEADER];
      SegmentFormat.putBatchHeader(encoded, header, segment, at);
      ByteBuffer.wrap(file).position(at).put(encoded).put(body);
    }
    return file;
  }

  private static void repairEntries(byte[] body) {
    long at = 0;
    while (at + SegmentFormat.ENTRIES_HEADER <= body.length) {
      int record = (int) at;
      at +=
          switch (body[record]) {
            case SegmentFormat.APPEND, SegmentFormat.REWRITTEN -> repairRecord(body, record) - at;
            case SegmentFormat.HARD_STATE -> SegmentFormat.HARD_STATE_BYTES;
            case SegmentFormat.TRUNCATE -> SegmentFormat.TRUNCATE_BYTES;
            case SegmentFormat.NOTE ->
                SegmentFormat.NOTE_HEADER
                    + Integer.toUnsignedLong(SegmentFormat.getInt(body, record + 9));
            default -> SegmentFormat.DELETE_BYTES;
          };
    }
  }

  /// Returns where the record's complete entries end.
  private static int repairRecord(byte[] body, int record) {
    long group = SegmentFormat.getLong(body, record + 1);
    long first = SegmentFormat.getLong(body, record + 9);
    int count = SegmentFormat.getInt(body, record + 17);
    int at = record + SegmentFormat.ENTRIES_HEADER;
    for (int i = 0; i < count && at + SegmentFormat.ENTRY_HEADER <= body.length; i++) {
      int length = SegmentFormat.getInt(body, at);
      if (length < 0 || length > body.length - at - SegmentFormat.ENTRY_HEADER) {
        break;
      }
      SegmentFormat.putInt(
          body, at + 4, SegmentFormat.entryChecksum(group, first + i, body, at, length));
      at += SegmentFormat.ENTRY_HEADER + length;
    }
    return at;
  }
}

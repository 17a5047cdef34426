package dev.cairn.backup.scan;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.LogDataFile;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.ExternalStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// Writes the records of one snapshot into data files of bounded size. Not thread-safe.
public final class SnapshotWriter implements Consumer<BackupRecord> {
  /// The heap that a record takes besides its key and value.
  public static final int RECORD_OVERHEAD_BYTES = 96;

  private final BiFunction<String, List<RecordBatch>, FileRef> fileWriter;
  private final String namePrefix;
  private final Position position;
  private final long stamp;
  private final int fileBytes;
  private final List<FileRef> files = new ArrayList<>();
  private List<BackupRecord> records = new ArrayList<>();
  private long bytes;

  /// @param namePrefix unique to this snapshot; a file's number is appended
  /// @param fileBytes a file exceeds this by less than one record
  public SnapshotWriter(
      ExternalStorage storage, String namePrefix, Position position, long stamp, int fileBytes) {
    this(
        (name, batches) -> RecordFile.write(storage, name, batches),
        namePrefix,
        position,
        stamp,
        fileBytes);
  }

  private SnapshotWriter(
      BiFunction<String, List<RecordBatch>, FileRef> fileWriter,
      String namePrefix,
      Position position,
      long stamp,
      int fileBytes) {
    this.fileWriter = fileWriter;
    this.namePrefix = namePrefix;
    this.position = position;
    this.stamp = stamp;
    this.fileBytes = fileBytes;
  }

  /// Like the constructor, but the files are [LogDataFile]s.
  public static SnapshotWriter forLog(
      ExternalStorage log, String namePrefix, Position position, long stamp, int fileBytes) {
    return new SnapshotWriter(
        (name, batches) -> LogDataFile.write(log, name, batches),
        namePrefix,
        position,
        stamp,
        fileBytes);
  }

  /// The heap that a record takes.
  public static long heapBytes(BackupRecord record) {
    return (long) record.size() + RECORD_OVERHEAD_BYTES;
  }

  @Override
  public void accept(BackupRecord record) {
    records.add(record);
    bytes += heapBytes(record);
    if (bytes >= fileBytes) {
      writeFile();
    }
  }

  /// Writes the remaining records and returns all files.
  public List<FileRef> finish() {
    if (!records.isEmpty()) {
      writeFile();
    }
    return List.copyOf(files);
  }

  private void writeFile() {
    var batch = new RecordBatch(position, stamp, records);
    files.add(fileWriter.apply(namePrefix + "-" + files.size(), List.of(batch)));
    records = new ArrayList<>();
    bytes = 0;
  }
}

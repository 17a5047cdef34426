package dev.cairn.backup.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.base.bytes.Key;
import dev.cairn.engine.ColumnFamily;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SnapshotWriterTest {
  private static final Position POSITION = Position.ofSnapshot(2, 9);

  private final MemoryStorage storage = new MemoryStorage();
  private final SnapshotWriter writer =
      new SnapshotWriter(storage, "data/s", POSITION, 77, RecordFile.TARGET_BYTES);

  @Test
  void anEmptySnapshotHasNoFiles() {
    assertThat(writer.finish()).isEmpty();
    assertThat(storage.list("")).isEmpty();
  }

  @Test
  void aFileIsWrittenAsSoonAsItIsFullAndAllShareThePositionAndStamp() {
    for (var key : List.of("a", "b", "c")) {
      writer.accept(
          new BackupRecord.Raw(
              ColumnFamily.DEFAULT, Key.of(key), new byte[RecordFile.TARGET_BYTES / 2]));
    }
    assertThat(storage.list("")).containsExactly("data/s-0");

    var files = writer.finish();

    assertThat(files).extracting(FileRef::records).containsExactly(2L, 1L);
    assertThat(files.stream().flatMap(file -> RecordFile.read(storage, file).stream()))
        .hasSize(2)
        .allMatch(batch -> batch.position().equals(POSITION) && batch.stamp() == 77);
  }

  @Test
  void tinyRecordsCountWithTheirHeapOverhead() {
    var record = new BackupRecord.Raw(ColumnFamily.DEFAULT, Key.of("a"), new byte[0]);
    for (int i = 0; i < RecordFile.TARGET_BYTES / SnapshotWriter.RECORD_OVERHEAD_BYTES; i++) {
      writer.accept(record);
    }

    assertThat(writer.finish()).hasSize(2);
  }
}

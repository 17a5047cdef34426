package dev.cairn.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RecordFileTest {
  private static final KeyRange RANGE = new KeyRange(Key.of("a"), Key.of("b"));
  private static final List<RecordBatch> BATCHES =
      List.of(
          new RecordBatch(
              new Position(1, 2, 3),
              4,
              List.of(
                  new BackupRecord.Version(Key.of("k"), 5, new byte[] {9}, false),
                  new BackupRecord.Version(Key.of("l"), 6, null, true),
                  new BackupRecord.VersionsDeleted(RANGE),
                  new BackupRecord.Raw(ColumnFamily.DEFAULT, Key.of("m"), new byte[0]),
                  new BackupRecord.Raw(ColumnFamily.LOCK, Key.of("n"), null),
                  new BackupRecord.RawDeleted(ColumnFamily.WRITE, KeyRange.ALL))),
          new RecordBatch(Position.ofSnapshot(7, 8), 9, List.of()));

  /// [#BATCHES] in format version 1.
  private static final String PAYLOAD =
      """
      0000000000000001 0000000000000002 00000003 0000000000000004 00000006
      01 00000001 6b 0000000000000005 00 00000001 09
      01 00000001 6c 0000000000000006 01 ffffffff
      02 00000001 61 00000001 62
      03 00 00000001 6d 00000000
      03 01 00000001 6e ffffffff
      04 02 00000000 00000000
      0000000000000007 0000000000000008 7fffffff 0000000000000009 00000000
      """;

  private final MemoryStorage storage = new MemoryStorage();

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replaceAll("\\s", ""));
  }

  private FileRef store(byte[] payload) {
    byte[] file = Envelope.seal(Envelope.Kind.DATA, payload, payload.length);
    storage.write("f", file);
    return new FileRef("f", file.length, Envelope.checksum(file), 0, 0, false);
  }

  private void assertRefused(FileRef ref, String reason) {
    assertThatThrownBy(() -> RecordFile.read(storage, ref))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void everyKindOfRecordIsWrittenAndReadInVersionOne() {
    var ref = RecordFile.write(storage, "f", BATCHES);
    assertThat(Envelope.open(Envelope.Kind.DATA, storage.read("f"), "")).isEqualTo(hex(PAYLOAD));
    assertThat(RecordFile.read(storage, ref)).usingRecursiveComparison().isEqualTo(BATCHES);
  }

  @Test
  void theReferenceDescribesTheFile() {
    var ref = RecordFile.write(storage, "f", BATCHES);
    byte[] file = storage.read("f");
    assertThat(ref).isEqualTo(new FileRef("f", file.length, Envelope.checksum(file), 6, 7, true));
  }

  @Test
  void aFileMayBeEmpty() {
    var ref = RecordFile.write(storage, "f", List.of());
    assertThat(RecordFile.read(storage, ref)).isEmpty();
    assertThat(ref.hasRangeDeletions()).isFalse();
  }

  @Test
  void everyTruncationAndAFlippedBitInEveryByteAreReported() {
    var ref = RecordFile.write(storage, "f", BATCHES);
    byte[] intact = storage.read("f");
    for (int i = 0; i < intact.length; i++) {
      byte[] flipped = intact.clone();
      flipped[i] ^= (byte) (1 << (i % 8));
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, i))) {
        storage.write("f", damaged);
        assertRefused(ref, "backup file f in memory");
      }
    }
  }

  @Test
  void aMissingOrReplacedFileIsReported() {
    var ref = RecordFile.write(storage, "f", BATCHES);
    RecordFile.write(storage, "f", BATCHES.subList(0, 1));
    assertRefused(ref, "not the file that the manifest lists");
    storage.delete("f");
    assertRefused(ref, "is missing");
  }

  @Test
  void aNameThatLeavesTheBackupIsRefused() {
    assertRefused(new FileRef("../f", 0, 0, 0, 0, false), "invalid backup file name");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "00000001",
        "ffffffff",
        "00000001 05",
        "00000001 03 03 00000000 00000000",
        "00000001 03 00 ffffffff 00000000",
        "00000001 03 00 00000000 7fffffff",
        "00000001 02 00000001 62 00000001 61"
      })
  void invalidRecordsWithAValidChecksumAreReported(String countAndRecords) {
    assertRefused(store(hex("00".repeat(28) + countAndRecords)), "invalid record");
  }
}

package dev.cairn.engine.rocks;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static dev.cairn.engine.ColumnFamily.RAFT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.env.Disk;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Compaction;
import dev.cairn.engine.CorruptDataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.RocksDBException;

@Tag("full")
class RepairableEngineTest {
  private static final int KEYS = 500;

  @TempDir private Path directory;
  private RepairableEngine opened;

  enum Damage {
    FLIPPED_DATA,
    FLIPPED_FOOTER,
    UNSORTED_PROPERTIES,
    TRUNCATED,
    /// These two damage the encryption header, if there is one.
    FLIPPED_START,
    ONLY_START,
    EMPTY,
    MISSING;

    void apply(Disk view, Path file) throws IOException {
      var disk = this == FLIPPED_START || this == ONLY_START ? SystemEnv.create().disk() : view;
      var bytes = WholeFiles.read(disk, file);
      switch (this) {
        case FLIPPED_DATA -> bytes[bytes.length / 3] ^= 1;
        case FLIPPED_FOOTER -> bytes[bytes.length - 1] ^= 1;
        case UNSORTED_PROPERTIES ->
            bytes[new String(bytes, ISO_8859_1).indexOf("reating.db")] = '!';
        case TRUNCATED -> bytes = Arrays.copyOf(bytes, bytes.length / 2);
        case FLIPPED_START -> bytes[20] ^= 1;
        case ONLY_START -> bytes = Arrays.copyOf(bytes, 100);
        case EMPTY, MISSING -> bytes = new byte[0];
      }
      WholeFiles.write(disk, file, bytes);
      if (this == MISSING) {
        Files.delete(file);
      }
    }
  }

  Disk disk() {
    return SystemEnv.create().disk();
  }

  @BeforeEach
  void create() {
    open(true);
  }

  @AfterEach
  void close() {
    opened.close();
  }

  private void open(boolean inUse) {
    opened = RepairableEngine.open(disk(), directory, RocksOptions.withoutWal(), (_, _) -> inUse);
  }

  private void reopen(boolean inUse) {
    opened.close();
    open(inUse);
  }

  private static byte[] key(String prefix, int i) {
    return "%s%04d".formatted(prefix, i).getBytes(UTF_8);
  }

  private static byte[] value(int i, int version) {
    var value = new byte[200];
    new Random(i + 1000L * version).nextBytes(value);
    return value;
  }

  private DataFile writeFile(ColumnFamily family, String prefix, int version) {
    try (var batch = opened.engine().batch()) {
      for (int i = 0; i < KEYS; i++) {
        batch.put(family, key(prefix, i), value(i, version));
      }
      opened.engine().write(batch);
    }
    opened.engine().flush();
    return opened.files().all().getLast();
  }

  private void damage(DataFile file, Damage damage) throws IOException {
    opened.close();
    damage.apply(disk(), directory.resolve(file.name()));
    open(true);
  }

  /// Asserts that each read is right or fails, and returns the number of failures.
  private int failedReads(String prefix, int version) {
    int failed = 0;
    for (int i = 0; i < KEYS; i++) {
      try {
        assertThat(opened.engine().get(DEFAULT, key(prefix, i))).isEqualTo(value(i, version));
      } catch (CorruptDataException _) {
        failed++;
      }
    }
    return failed;
  }

  private int countKeys() {
    int count = 0;
    try (var cursor = opened.engine().cursor(DEFAULT, KeyRange.ALL)) {
      for (boolean more = cursor.seekToFirst(); more; more = cursor.next()) {
        count++;
      }
    }
    return count;
  }

  @ParameterizedTest
  @EnumSource
  void aCorruptFileFailsItsReadsAndIsRemovedOnlyOnceUnused(Damage damage)
      throws IOException, RocksDBException {
    writeFile(DEFAULT, "a", 1);
    writeFile(DEFAULT, "b", 1);
    // With only a few files, all in level 0, RocksDB opens each for every read.
    opened.engine().db().compactRange();
    var file = writeFile(DEFAULT, "b", 2);
    damage(file, damage);

    assertThat(failedReads("a", 1)).isZero();
    assertThat(failedReads("b", 2)).isPositive();
    opened.files().verifySuspects();
    assertThat(opened.files().corrupt()).containsExactly(file);

    reopen(true);
    assertThat(opened.files().corrupt()).containsExactly(file);
    assertThat(opened.files().removedCount()).isZero();

    reopen(false);
    assertThat(opened.files().corrupt()).isEmpty();
    assertThat(opened.files().all()).doesNotContain(file);
    assertThat(opened.files().removedCount()).isOne();
    assertThat(failedReads("a", 1)).isZero();
    assertThat(countKeys()).as("the overwritten values must not return").isEqualTo(KEYS);
  }

  @Test
  void aFileBelowLevelZeroIsRemovedWhileOpen() throws IOException, RocksDBException {
    writeFile(DEFAULT, "b", 1);
    opened.engine().db().compactRange();
    var file = opened.files().all().getFirst();
    assertThat(file.level()).isPositive();
    writeFile(DEFAULT, "a", 1);
    Damage.FLIPPED_DATA.apply(disk(), directory.resolve(file.name()));

    opened.files().all().forEach(each -> opened.files().verify(each.name()));

    assertThat(opened.files().corrupt()).containsExactly(file);
    assertThat(opened.files().tryRemove(file)).isTrue();
    assertThat(opened.files().corrupt()).isEmpty();
    opened.engine().db().compactRange();
    assertThat(countKeys()).isEqualTo(KEYS);
  }

  @Test
  void aFileThatWasDeletedWithItsRegionCountsAsRemoved() throws IOException, RocksDBException {
    writeFile(DEFAULT, "a", 1);
    opened.engine().db().compactRange();
    var file = opened.files().all().getFirst();
    damage(file, Damage.TRUNCATED);
    opened.engine().deleteFilesIn(DEFAULT, file.range());

    reopen(false);

    assertThat(opened.files().corrupt()).isEmpty();
    assertThat(opened.files().removedCount()).isOne();
  }

  @Test
  void aRestoredFileIsUsedAgain() throws IOException {
    var file = writeFile(DEFAULT, "a", 1);
    damage(file, Damage.FLIPPED_DATA);
    opened.files().verify(file.name());
    assertThat(opened.files().corrupt()).hasSize(1);

    damage(file, Damage.FLIPPED_DATA);

    assertThat(opened.files().corrupt()).isEmpty();
    assertThat(failedReads("a", 1)).isZero();
  }

  @Test
  @Timeout(60)
  void afterACompactionMeetsTheFileTheReopenedEngineAcceptsWrites() throws IOException {
    var file = writeFile(DEFAULT, "a", 1);
    damage(file, Damage.FLIPPED_DATA);
    assertThatThrownBy(
            () -> {
              while (true) {
                writeFile(DEFAULT, "a", 2);
              }
            })
        .isExactlyInstanceOf(CairnException.class)
        .hasCauseInstanceOf(CorruptDataException.class);

    reopen(true);

    assertThat(opened.files().corrupt()).containsExactly(file);
    for (int version = 3; version < 10; version++) {
      writeFile(DEFAULT, "a", version);
    }
    try (var batch = opened.engine().batch()) {
      batch.delete(DEFAULT, key("a", KEYS));
      batch.delete(DEFAULT, key("a", -1));
      opened.engine().write(batch);
    }
    opened.engine().reclaim();
    writeFile(DEFAULT, "a", 10);
    assertThat(failedReads("a", 10)).isZero();
  }

  @Test
  void noColumnFamilyIsCompactedUntilAllMarkedFilesAreVerified() throws IOException {
    var first = writeFile(DEFAULT, "a", 1);
    var second = writeFile(ColumnFamily.WRITE, "a", 1);
    for (var file : List.of(first, second)) {
      Damage.FLIPPED_DATA.apply(disk(), directory.resolve(file.name()));
      opened.files().verify(file.name());
    }

    // A compaction of the second file is due from the third round on.
    for (int version = 2; version < 10; version++) {
      writeFile(ColumnFamily.WRITE, "a", version);
      reopen(true);
    }

    assertThat(opened.files().corrupt()).containsExactly(first, second);
  }

  @Test
  void corruptMetadataIsFatal() throws IOException {
    var file = writeFile(RAFT, "a", 1);
    Damage.FLIPPED_DATA.apply(disk(), directory.resolve(file.name()));

    assertThatThrownBy(() -> opened.files().verify(file.name()))
        .isExactlyInstanceOf(CairnException.class)
        .hasMessageContaining(file.name() + " holds the store's metadata and is corrupt");
  }

  /// Writes a file with metadata, under `a`, and receipts, under `z`, over an older one.
  private DataFile writeMetadataAndReceipts() {
    for (int version = 1; version <= 2; version++) {
      try (var batch = opened.engine().batch()) {
        batch.put(RAFT, key("a", 0), value(0, version));
        batch.put(RAFT, key("a", version), value(0, version));
        batch.delete(RAFT, key("a", 3 - version));
        opened.engine().write(batch);
      }
      writeFile(RAFT, "z", version);
    }
    return opened.files().all().getLast();
  }

  private void assertOnlyTheCurrentMetadataIsLeft() {
    assertThat(opened.files().corrupt()).isEmpty();
    assertThat(opened.files().removedCount()).isOne();
    try (var cursor = opened.engine().cursor(RAFT, KeyRange.ALL)) {
      assertThat(cursor.seekToFirst()).isTrue();
      assertThat(cursor.key()).isEqualTo(key("a", 0));
      assertThat(cursor.value()).isEqualTo(value(0, 2));
      assertThat(cursor.next()).isTrue();
      assertThat(cursor.key()).isEqualTo(key("a", 2));
      assertThat(cursor.next()).isFalse();
    }
  }

  private void assertReceiptsAreRightOrUnreadable() {
    int failed = 0;
    for (int i = 0; i < KEYS; i++) {
      try {
        assertThat(opened.engine().get(RAFT, key("z", i))).isEqualTo(value(i, 2));
      } catch (CorruptDataException _) {
        failed++;
      }
    }
    assertThat(failed).isPositive();
  }

  @Test
  void theMetadataOfAFileWithCorruptReceiptsSurvivesItsRemoval() throws IOException {
    var file = writeMetadataAndReceipts();
    damage(file, Damage.FLIPPED_DATA);

    assertReceiptsAreRightOrUnreadable();
    opened.files().verifySuspects();
    assertThat(opened.files().corrupt()).containsExactly(file);
    assertThat(opened.files().tryRemove(file)).isFalse();

    reopen(false);
    assertOnlyTheCurrentMetadataIsLeft();
  }

  @Test
  void corruptMetadataIsFatalAlsoInAFileWithReceipts() throws IOException {
    var file = writeMetadataAndReceipts();
    opened.close();
    var bytes = WholeFiles.read(disk(), directory.resolve(file.name()));
    bytes[20] ^= 1;
    WholeFiles.write(disk(), directory.resolve(file.name()), bytes);
    open(true);

    assertThatThrownBy(() -> opened.files().verify(file.name()))
        .hasMessageContaining(file.name() + " holds the store's metadata and is corrupt");
  }

  @ParameterizedTest
  @EnumSource
  void compactedReceiptsHaveFilesOfTheirOwnThatMayHaveAnyDamage(Damage damage) throws IOException {
    writeMetadataAndReceipts();
    assertThat(opened.engine().compaction(RAFT, KeyRange.ALL, Compaction.Options.DEFAULT).run())
        .isTrue();
    var file = opened.files().all().getLast();
    damage(file, damage);

    assertReceiptsAreRightOrUnreadable();
    opened.files().verifySuspects();
    assertThat(opened.files().corrupt()).containsExactly(file);

    reopen(false);
    assertOnlyTheCurrentMetadataIsLeft();
  }

  /// Padding with edits that change nothing moves the removal across a block boundary.
  @Test
  void theManifestEditIsValidAtEveryPositionNearABlockBoundary() throws IOException {
    int block = 32 << 10;
    for (int left = 0; left <= 16; left++) {
      var file = writeFile(ColumnFamily.WRITE, "a", 1);
      int familyId = opened.engine().familyId(file.family());
      opened.close();
      var manifest =
          directory.resolve(
              new String(WholeFiles.read(disk(), directory.resolve("CURRENT")), UTF_8).strip());
      var bytes = WholeFiles.read(disk(), manifest);
      WholeFiles.write(
          disk(),
          manifest,
          ManifestEditor.append(bytes, ignorableEdit(block - left - bytes.length - 7)));
      assertThat(WholeFiles.read(disk(), manifest)).hasSize(block - left);

      ManifestEditor.removeFile(disk(), directory, file, familyId);

      open(true);
      assertThat(opened.files().all()).as("%d bytes left", left).isEmpty();
    }
  }

  /// RocksDB skips an unknown tag with bit 13 set, and the length-prefixed field after it.
  private static byte[] ignorableEdit(int bytes) {
    int length = bytes - 5;
    var edit = new byte[bytes];
    edit[0] = (byte) 0xff;
    edit[1] = 0x7f;
    edit[2] = (byte) (length | 0x80);
    edit[3] = (byte) (length >> 7 | 0x80);
    edit[4] = (byte) (length >> 14);
    return edit;
  }
}

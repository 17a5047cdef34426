package dev.cairn.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.backup.format.FullManifest.Segment;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.ManifestPart;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.full.BackupCatalog;
import dev.cairn.backup.full.BackupVerifier;
import dev.cairn.backup.full.ManifestBuilder;
import dev.cairn.backup.full.ProgressFile;
import dev.cairn.backup.restore.RestoreSource;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Backups whose manifests have parts. Long bounds make five or six segments fill one.
final class ManifestPartsTest {
  private static final int SEGMENTS = 17;
  private static final long TS = 100;
  private static final String FIRST_PART = "manifest/100-0";
  private static final String SECOND_PART = "manifest/100-1";

  private final MemoryStorage storage = new MemoryStorage();
  private final BackupLocation location = new BackupLocation(storage);
  private ManifestBuilder builder = new ManifestBuilder(1, TS, TS);
  private int files;

  record ReleasedManifest(
      long clusterId,
      RawFormat rawFormat,
      long backupTs,
      long finishedTs,
      List<Keyspace> keyspaces,
      List<Segment> segments) {}

  @BeforeEach
  void claim() {
    location.claim(builder.progress());
  }

  private static Key bound(int index) {
    return index % SEGMENTS == 0 ? Key.EMPTY : Key.of("%02d".formatted(index) + "a".repeat(27_000));
  }

  private static Key key(int index) {
    return Key.of("%02dk".formatted(index));
  }

  private Segment segment(int index) {
    var pair = new BackupRecord.Raw(ColumnFamily.DEFAULT, key(index), new byte[1]);
    var file =
        RecordFile.write(
            storage,
            "data/1/%d-%016x-0".formatted(index, files++),
            List.of(new RecordBatch(Position.ZERO, TS, List.of(pair))));
    return new Segment(
        new KeyRange(bound(index), bound(index + 1)), Position.ZERO, 1, List.of(file), List.of());
  }

  /// Fills the gaps out of key order, and returns how many segments that took.
  private int cover() {
    int before = files;
    for (int step = 1; step <= SEGMENTS; step++) {
      int index = step * 7 % SEGMENTS;
      if (!builder.covers(key(index))) {
        assertThat(builder.add(segment(index), RawFormat.V2)).isTrue();
      }
    }
    assertThat(builder.gaps()).isEmpty();
    location.save(builder);
    return files - before;
  }

  private void resume(long run) {
    builder = location.resume(location.inspect(), run);
    location.claim(builder.progress());
  }

  private FullManifest finish() {
    return location.finish(builder, 500, List.of());
  }

  private BackupCatalog.Entry listed() {
    return BackupCatalog.list(_ -> storage).getFirst();
  }

  private void assertFinishesIntact() {
    var manifest = finish();
    assertThat(manifest.parts()).hasSizeGreaterThan(1);
    assertThat(manifest.rawFormat()).isEqualTo(RawFormat.V2);
    assertThat(manifest.totals().rawPairs()).isEqualTo(SEGMENTS);
    assertThat(storage.list("")).hasSize(1 + manifest.parts().size() + SEGMENTS);
    assertThat(new BackupVerifier(storage).verify(_ -> {})).isEmpty();
    var source = RestoreSource.full(storage);
    var records = new ArrayList<BackupRecord>();
    source.parts().forEach(part -> source.read(part, records::addAll));
    assertThat(records.stream().map(record -> ((BackupRecord.Raw) record).key()))
        .containsExactlyElementsOf(
            IntStream.range(0, SEGMENTS).mapToObj(ManifestPartsTest::key).toList());
  }

  @Test
  void anUnfinishedBackupKnowsItsServerSideEncryptionAndAFinishedOneHasNoFileForIt() {
    var sse =
        new StorageConfig("s3://bucket/a?sse-kms-key-id=1&region=r&sse=aws:kms", "")
            .serverSideEncryption();
    assertThat(location.hasServerSideEncryption(sse)).isFalse();
    location.recordServerSideEncryption(sse);
    cover();
    resume(200);

    assertThat(location.hasServerSideEncryption("sse-kms-key-id=1&sse=aws:kms")).isTrue();
    assertThat(location.hasServerSideEncryption("sse=aws:kms")).isFalse();
    assertThat(location.hasServerSideEncryption("")).isFalse();
    assertFinishesIntact();
  }

  @Test
  void theProgressFileHoldsLessThanOnePart() {
    for (int index = 0; index < SEGMENTS; index++) {
      builder.add(segment(index), RawFormat.V2);
      assertThat(location.save(builder)).isTrue();
      assertThat(location.save(builder)).isFalse();
      assertThat(ProgressFile.read(storage).segments().size()).isLessThan(6);
    }
    assertThat(listed().totals().segments()).isEqualTo(SEGMENTS);
    assertFinishesIntact();
    assertThatThrownBy(() -> JsonFile.read(storage, FullManifest.NAME, ReleasedManifest.class))
        .hasMessageContaining("not a valid");
  }

  @Test
  void aSmallBackupKeepsTheReleasedFormat() {
    builder.add(new Segment(KeyRange.ALL, Position.ZERO, 0, List.of(), List.of()), RawFormat.V1);
    finish();
    assertThat(JsonFile.read(storage, FullManifest.NAME, ReleasedManifest.class).segments())
        .hasSize(1);
  }

  @Test
  void theLargeProgressFileOfAnEarlierReleaseResumesAlsoAfterACrashWhileItIsDivided() {
    location.claim(
        new ProgressFile(
            1, TS, TS, RawFormat.V2, IntStream.range(0, 14).mapToObj(this::segment).toList()));
    resume(200);
    assertThat(builder.writeFullParts(storage, () -> {})).isTrue();
    resume(300);
    assertThat(builder.progress().backupTs()).isEqualTo(TS);
    assertThat(cover()).isEqualTo(3);
    assertFinishesIntact();
  }

  @Test
  void aResumedBackupRepeatsOnlyWhatIsLost() {
    cover();
    storage.delete("data/1/7-0000000000000000-0");
    storage.write(SECOND_PART, new byte[3]);
    resume(200);
    assertThat(cover()).isEqualTo(1 + 5);
    resume(300);
    assertThat(cover()).isZero();
    assertFinishesIntact();
  }

  @Test
  void thePartsOfAnotherTimestampAreNotResumed() {
    cover();
    location.claim(new ManifestBuilder(1, 200, 200).progress());
    resume(300);
    assertThat(builder.isEmpty()).isTrue();
  }

  @Test
  void aCommandThatHasLostItsLocationWritesNoPart() {
    new BackupLocation(storage).claim(new ManifestBuilder(1, 200, 200).progress());
    assertThatThrownBy(this::cover).hasMessageContaining("taken over");
    assertThat(storage.list(ManifestPart.DIRECTORY)).isEmpty();
  }

  @Test
  void aBackupThatHasLostAPartDoesNotFinish() {
    cover();
    storage.delete(FIRST_PART);
    assertThatThrownBy(this::finish).hasMessageContainingAll(FIRST_PART, "missing");
    assertThat(storage.read(FullManifest.NAME)).isNull();
  }

  @Test
  void damagedKeysAndMissingFilesAreFoundInAPart() {
    var first = segment(3);
    builder.add(
        new Segment(first.range(), Position.ZERO, 1, first.files(), List.of(Key.of("03lost"))),
        RawFormat.V2);
    cover();
    assertThat(finish().incompleteness().orElseThrow()).contains("03lost");
    storage.delete(first.files().getFirst().name());
    assertThat(listed().state()).isEqualTo(BackupCatalog.State.DAMAGED);
    assertThatThrownBy(RestoreSource.full(storage)::checkFilesExist)
        .hasMessageContaining("missing");
  }

  @Test
  void aBadPartIsNamedBeforeAnythingIsRestored() {
    cover();
    var segments = finish().parts().getFirst().read(storage);
    storage.write(FIRST_PART, Arrays.copyOf(storage.read(FIRST_PART), 50));
    assertRefused("truncated");
    storage.write(FIRST_PART, storage.read(SECOND_PART));
    assertRefused("is not the part");
    new ManifestPart(2, TS, RawFormat.V2, segments).write(storage, TS, 0);
    assertRefused("another backup");
    storage.delete(FIRST_PART);
    assertRefused("is missing");
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(() -> RestoreSource.full(storage))
        .hasMessageContainingAll(FIRST_PART, reason);
    assertThat(new BackupVerifier(storage).verify(_ -> {}))
        .singleElement()
        .asString()
        .contains(FIRST_PART, reason);
    assertThat(listed().error()).contains(FIRST_PART, reason);
  }
}

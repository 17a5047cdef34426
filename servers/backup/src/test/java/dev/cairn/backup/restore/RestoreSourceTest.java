package dev.cairn.backup.restore;

import static dev.cairn.backup.restore.BackupFixture.entry;
import static dev.cairn.backup.restore.BackupFixture.range;
import static dev.cairn.backup.restore.BackupFixture.raw;
import static dev.cairn.backup.restore.BackupFixture.readAll;
import static dev.cairn.backup.restore.BackupFixture.scratch;
import static dev.cairn.backup.restore.BackupFixture.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.bytes.RegionBounds;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.RawFormat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RestoreSourceTest {
  private final BackupFixture backup = new BackupFixture();

  @Test
  void aFullBackupHasOnePartForEachSegment() {
    backup.finishFull(
        100,
        110,
        List.of(
            backup.segment(range("", "m"), version("a", 50, "1")),
            backup.segment(range("m", ""), raw("z", "2"))));

    var source = RestoreSource.full(backup.full);

    assertThat(source.timestamp()).isEqualTo(100);
    assertThat(source.parts())
        .containsExactly(
            new BackupSource.Part(range("", "m"), 10), new BackupSource.Part(range("m", ""), 10));
    assertThat(readAll(source)).containsExactly("a@50=1", "z/default=2");
    assertThatThrownBy(() -> source.read(new BackupSource.Part(KeyRange.ALL, 0), _ -> {}))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void chunksAreBoundedInRecordsAndBytes() {
    var small = IntStream.range(0, 5000).mapToObj(i -> raw("a" + i, ""));
    var large = IntStream.range(0, 3).mapToObj(i -> raw("b" + i, "x".repeat(Chunker.BYTES_MAX)));
    backup.fullBackup(Stream.concat(small, large).toArray(BackupRecord[]::new));
    var source = RestoreSource.full(backup.full);
    var sizes = new ArrayList<Integer>();

    source.read(source.parts().getFirst(), chunk -> sizes.add(chunk.size()));

    assertThat(sizes).containsExactly(4096, 905, 1, 1);
  }

  @Test
  void aSegmentThatTheLogGrowsIsSplitAtDecodableKeysAndEachFileIsReadOnce() {
    var early = backup.flush(1, 90, entry(50, 80, version("old", 70, "1")));
    backup.fullBackup(version("old", 70, "1"));
    var added =
        IntStream.range(100, 200)
            .mapToObj(
                i -> new BackupRecord.Raw(ColumnFamily.DEFAULT, Key.of("k" + i), new byte[96]));
    backup.flush(1, 200, entry(101, 150, added.toArray(BackupRecord[]::new)));

    try (var scratch = scratch()) {
      var source = RestoreSource.point(backup.full, backup.log, 200, scratch, 1000);

      assertThat(readAll(source)).hasSize(101).doesNotHaveDuplicates();
      assertThat(source.parts())
          .hasSizeBetween(8, 11)
          .allMatch(part -> RegionBounds.isDecodable(part.range()) && part.dataBytes() <= 1300);
    }
    assertThat(backup.full.reads).doesNotHaveDuplicates();
    assertThat(backup.log.reads)
        .filteredOn(name -> name.startsWith("log/data/"))
        .hasSize(1)
        .doesNotContain(early.files().getFirst().name());
  }

  @Test
  void rawKeysWithALongCommonPrefixAreSplitBetweenGuards() {
    backup.fullBackup();
    var added =
        IntStream.range(100, 200)
            .mapToObj(i ->
                new BackupRecord.Raw(
                    ColumnFamily.DEFAULT, Key.of("a-long-common-prefix-" + i), new byte[76]));
    backup.flush(1, 200, entry(101, 150, added.toArray(BackupRecord[]::new)));

    try (var scratch = scratch()) {
      var source = RestoreSource.point(backup.full, backup.log, 200, scratch, 1000);

      assertThat(readAll(source)).hasSize(100);
      assertThat(source.parts()).allMatch(part -> part.dataBytes() <= 1300);
      assertThat(RegionBounds.isDecodable(source.parts().getFirst().range())).isTrue();
      assertThat(RegionBounds.isDecodable(source.parts().getLast().range())).isTrue();
    }
  }

  @Test
  void segmentsMustCoverTheKeySpaceExactlyOnce() {
    for (var ranges :
        List.of(
            List.<KeyRange>of(),
            List.of(range("a", "")),
            List.of(range("", "m")),
            List.of(range("", "m"), range("n", "")),
            List.of(range("", "m"), range("l", "")),
            List.of(range("", "m"), range("m", "m"), range("m", "")),
            List.of(KeyRange.ALL, KeyRange.ALL))) {
      backup.finishFull(100, 110, ranges.stream().map(range -> backup.segment(range)).toList());

      assertThatThrownBy(() -> RestoreSource.full(backup.full), "%s", ranges)
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("do not cover");
    }
  }

  @Test
  void aRecordThatCannotBeInItsSegmentIsRejected() {
    for (var record :
        List.of(
            raw("z", "1"),
            raw("a", null),
            version("a", 101, "1"),
            new BackupRecord.VersionsDeleted(range("a", "b")))) {
      backup.finishFull(
          100,
          110,
          List.of(backup.segment(range("", "m"), record), backup.segment(range("m", ""))));

      assertThatThrownBy(() -> readAll(RestoreSource.full(backup.full)))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining("is invalid: data/");
    }
  }

  @Test
  void anUnfinishedFullBackupIsRejected() {
    assertThatThrownBy(() -> RestoreSource.full(backup.full))
        .hasMessageContaining("backup.meta is missing");
  }

  @Test
  void aTimeOutsideTheWindowNamesTheWindow() {
    long base = Timestamps.ofMillis(Instant.parse("2026-01-02T03:04:05Z").toEpochMilli());
    long finished = base + Timestamps.ofMillis(1000);
    long checkpoint = base + Timestamps.ofMillis(60_500);
    backup.finishFull(base, finished, List.of(backup.segment(KeyRange.ALL, raw("a", "1"))));
    assertThatThrownBy(() -> backup.restore(finished)).hasMessageContaining("window is empty");
    backup.flush(1, checkpoint);

    for (long ts : List.of(finished - 1, checkpoint + 1, Timestamps.MAX)) {
      assertThatThrownBy(() -> backup.restore(ts))
          .isInstanceOf(StorageException.class)
          .hasMessageEndingWith(
              "from 2026-01-02T03:04:06Z (TSO %d) to 2026-01-02T03:05:05.500Z (TSO %d)",
              finished, checkpoint);
    }
    assertThat(backup.restore(finished)).isEqualTo(backup.restore(checkpoint)).hasSize(1);
  }

  @Test
  void theLogMustContinueTheFullBackup() {
    backup.fullBackup();
    Map.of(
            "is of cluster 8", new LogHeader(8, RawFormat.V1, "task", 10, 0),
            "has V2", new LogHeader(7, RawFormat.V2, "task", 10, 0),
            "starts at", new LogHeader(7, RawFormat.V1, "task", 101, 0),
            "is truncated up to", new LogHeader(7, RawFormat.V1, "task", 10, 101))
        .forEach((message, header) -> {
          JsonFile.write(backup.log, LogHeader.NAME, header);

          assertThatThrownBy(() -> backup.restore(101))
              .isInstanceOf(StorageException.class)
              .hasMessageContaining(message);
        });
  }

  @Test
  void aLostManifestEndsTheWindowBeforeIt() {
    backup.fullBackup();
    backup.flush(1, 120, entry(101, 115, version("a", 112, "1")));
    var lost = backup.flush(1, 140, entry(102, 135, version("a", 132, "2")));
    backup.flush(2, 150);
    backup.flush(1, 160);
    backup.log.delete(lost.objectName());

    assertThatThrownBy(() -> backup.restore(145))
        .hasMessageContainingAll("(TSO 120);", lost.objectName() + " is missing");
    assertThat(backup.restore(120)).containsExactly("a@112=1");
  }

  @Test
  void theLostLastManifestOfAStoreShowsInTheScanOfTheNextLeader() {
    backup.fullBackup();
    backup.flush(1, 120, entry(101, 115, version("a", 112, "1")));
    var lost = backup.flush(1, 140, entry(102, 135, version("a", 132, "2")));
    backup.scanFrom(140);
    var image = new FlushManifest.Image(KeyRange.ALL, Position.ofSnapshot(1, 103), 150);
    var checkpoint = new FlushManifest.Checkpoint(KeyRange.ALL, 160);
    var next = backup.publish(2, 160, List.of(), List.of(image), List.of(checkpoint));
    assertThat(backup.restore(160)).containsExactly("a@132=2");

    backup.log.delete(lost.objectName());

    assertThatThrownBy(() -> backup.restore(160))
        .hasMessageContainingAll("(TSO 120);", "precedes " + next.objectName());
    assertThat(backup.restore(120)).containsExactly("a@112=1");
  }

  @Test
  void aTimeAtWhichRawWritesWereNotRecordedGetsAWarning() {
    backup.fullBackup(BackupFixture.raw("a", "1"));
    backup.inventory(20, backup.flush(1, 120));
    var image = new FlushManifest.Image(KeyRange.ALL, Position.ofSnapshot(1, 103), 150);
    var checkpoint = new FlushManifest.Checkpoint(KeyRange.ALL, 160);
    backup.inventory(20, backup.publish(2, 160, List.of(), List.of(image), List.of(checkpoint)));

    assertThat(backup.warnings(140))
        .singleElement()
        .asString()
        .contains("as early as", "(TSO 120)");
    assertThat(backup.warnings(120)).isEmpty();
    assertThat(backup.warnings(150)).isEmpty();
  }

  @Test
  void aManifestThatWasLostWellBeforeTheFullBackupDoesNotMatter() {
    var lost = backup.flush(1, 50);
    backup.flush(1, 90);
    backup.fullBackup(version("a", 40, "1"));
    backup.flush(1, 200);
    backup.log.delete(lost.objectName());

    assertThat(backup.restore(200)).containsExactly("a@40=1");
  }

  @Test
  void aMissingDataFileFailsTheRestoreAndAnUnlistedOneIsIgnored() {
    backup.fullBackup();
    var file = backup.flush(1, 200, entry(102, 160, raw("b", null))).files().getFirst().name();
    backup.dataFile(1, 150, List.of(entry(101, 150, raw("a", "1"))));
    assertThat(backup.restore(200)).isEmpty();

    backup.log.delete(file);

    assertThatThrownBy(() -> backup.restore(200)).hasMessageContainingAll(file, "is missing");
  }
}

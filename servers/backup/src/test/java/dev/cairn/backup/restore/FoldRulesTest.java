package dev.cairn.backup.restore;

import static dev.cairn.backup.restore.BackupFixture.entry;
import static dev.cairn.backup.restore.BackupFixture.imported;
import static dev.cairn.backup.restore.BackupFixture.range;
import static dev.cairn.backup.restore.BackupFixture.raw;
import static dev.cairn.backup.restore.BackupFixture.scan;
import static dev.cairn.backup.restore.BackupFixture.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FoldRulesTest {
  private final BackupFixture backup = new BackupFixture();

  @Test
  void versionsAreDatedByCommitTsAndRawPairsByStamp() {
    backup.fullBackup(version("a", 50, "old"), version("b", 50, "old"), raw("a", "old"));
    backup.flush(
        1,
        200,
        entry(101, 150, version("a", 120, "new"), version("b", 130, null), raw("a", "new")));

    assertThat(backup.restore(119)).containsExactly("a/default=old", "a@50=old", "b@50=old");
    assertThat(backup.restore(149)).containsExactly("a/default=old", "a@120=new");
    assertThat(backup.restore(150)).containsExactly("a/default=new", "a@120=new");
  }

  @Test
  void anImageRemovesRawPairsWhoseDeletionWasNeverFlushed() {
    backup.fullBackup(raw("a", "1"), raw("b", "1"), version("b", 50, "1"), raw("z", "1"));
    var scanned = scan(110, 150, raw("a", "2"));
    var image = new FlushManifest.Image(range("", "m"), scanned.position(), 150);
    backup.publish(
        2, 160, List.of(backup.dataFile(2, 150, List.of(scanned))), List.of(image), List.of());
    backup.flush(1, 200, entry(105, 120, raw("c", "1")));

    assertThat(backup.restore(149)).contains("b/default=1", "c/default=1");
    assertThat(backup.restore(150)).containsExactly("a/default=2", "b@50=1", "z/default=1");
  }

  @Test
  void anImportThatWasDeletedBeforeTheBackupStaysDeletedThoughALaggingStoreStampsItLater() {
    backup.flush(1, 90, entry(60, 80, version("a", 70, null)));
    backup.fullBackup();
    backup.flush(2, 200, scan(50, 120, imported("a", 40, "gone")));

    assertThat(backup.restore(200)).isEmpty();
  }

  @Test
  void aLateImportReplacesOnlyVersionsThatAreNotNewer() {
    backup.fullBackup(version("a", 30, "old"), imported("b", 40, "old"), version("c", 50, "old"));
    backup.flush(
        1,
        200,
        entry(
            101,
            150,
            imported("a", 40, "new"),
            imported("b", 40, "new"),
            imported("c", 40, "new")));

    assertThat(backup.restore(200)).containsExactly("a@40=new", "b@40=new", "c@50=old");
  }

  @Test
  void aDeletedVersionDoesNotHideAnOlderImportThatFollowsTheDeletion() {
    backup.fullBackup(version("a", 90, "old"), version("b", 90, "old"));
    backup.flush(1, 130, entry(101, 125, version("a", 120, "new")));
    backup.flush(
        1,
        200,
        entry(102, 140, new BackupRecord.VersionsDeleted(KeyRange.ALL), imported("a", 40, "late")));

    assertThat(backup.restore(200)).containsExactly("a@40=late");
  }

  @Test
  void aRangeDeletionThatTheFullBackupReflectsCountsBeforeItsStamp() {
    backup.fullBackup();
    backup.flush(
        1,
        200,
        entry(98, 105, version("a", 102, "1")),
        entry(99, 150, new BackupRecord.VersionsDeleted(KeyRange.ALL)));

    assertThat(backup.restore(120)).isEmpty();
  }

  @Test
  void aTimeDuringTheFullBackupIsRefusedIfTheBackupMayLackDataOfThatTime() {
    backup.fullBackup();
    backup.flush(1, 200, entry(99, 105, raw("a", null)));

    assertThatThrownBy(() -> backup.restore(104))
        .isInstanceOf(StorageException.class)
        .hasMessageContainingAll("recoverable window", "(TSO 110) to");
    assertThat(backup.restore(105)).isEmpty();
  }

  @Test
  void aDestroyedRangeRemovesWhatWasWrittenBeforeIt() {
    backup.fullBackup(version("a", 50, "1"), raw("b", "1"), version("z", 50, "1"));
    backup.flush(
        1,
        200,
        entry(101, 130, version("c", 120, "1")),
        entry(102, 170, version("d", 160, "1"), imported("e", 40, "1")));
    LogEvents.DESTROYED.write(backup.log, 60, new DestroyedRange(KeyRange.ALL, 60));
    LogEvents.DESTROYED.write(backup.log, 150, new DestroyedRange(range("a", "m"), 150));

    assertThat(backup.restore(149)).contains("a@50=1", "b/default=1", "c@120=1");
    assertThat(backup.restore(200)).containsExactly("d@160=1", "e@40=1", "z@50=1");
  }

  @Test
  void aScanThatCameAfterADestructionIsReported() {
    backup.fullBackup(version("a", 50, "1"));
    backup.flush(1, 120);
    backup.scanFrom(120);
    var image = new FlushManifest.Image(range("a", "m"), Position.ofSnapshot(1, 200), 160);
    backup.publish(
        2,
        170,
        List.of(),
        List.of(image),
        List.of(new FlushManifest.Checkpoint(KeyRange.ALL, 170)));
    LogEvents.DESTROYED.write(backup.log, 150, new DestroyedRange(range("x", "y"), 150));
    assertThat(backup.warnings(140)).noneMatch(text -> text.contains("UnsafeDestroyRange"));

    LogEvents.DESTROYED.write(backup.log, 151, new DestroyedRange(range("a", "b"), 151));

    assertThat(backup.warnings(140))
        .anyMatch(text -> text.matches(".*UnsafeDestroyRange.*TSO 120.*"));
    for (long complete : List.of(120L, 155L)) {
      assertThat(backup.warnings(complete)).noneMatch(text -> text.contains("UnsafeDestroyRange"));
    }
  }

  @Test
  void aWriteBetweenADestructionAndTheSnapshotOfTheFullBackupSurvives() {
    backup.fullBackup(raw("a", "1"), imported("b", 40, "1"));
    LogEvents.DESTROYED.write(backup.log, 103, new DestroyedRange(KeyRange.ALL, 103));
    backup.flush(
        1,
        200,
        entry(98, 102, raw("c", "gone")),
        entry(99, 105, raw("a", "1"), imported("b", 40, "1")));

    assertThat(backup.restore(200)).containsExactly("a/default=1", "b@40=1");
  }
}

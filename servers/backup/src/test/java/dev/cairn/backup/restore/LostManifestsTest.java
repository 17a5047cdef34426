package dev.cairn.backup.restore;

import static dev.cairn.backup.restore.BackupFixture.entry;
import static dev.cairn.backup.restore.BackupFixture.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.LogInventory;
import dev.cairn.base.bytes.KeyRange;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which losses a log's manifests and inventories show, and what a restore says about the others.
final class LostManifestsTest {
  private final BackupFixture backup = new BackupFixture();

  @BeforeEach
  void backUp() {
    backup.fullBackup(version("a", 40, "1"));
  }

  private FlushManifest flushDeletion(long store, long ts) {
    return backup.flush(
        store, ts, entry(101, ts - 1, new BackupRecord.VersionsDeleted(KeyRange.ALL)));
  }

  @Test
  void theLastManifestOfASessionIsMissedAlthoughAnotherStoreHasPassedIt() {
    backup.flush(1, 120);
    var lost = flushDeletion(1, 140);
    backup.inventory(20, lost);
    backup.inventory(20, backup.flush(2, 160));
    assertThat(backup.restore(160)).isEmpty();
    backup.log.delete(lost.objectName());

    assertThatThrownBy(() -> backup.restore(160))
        .hasMessageContainingAll("(TSO 120);", lost.objectName());
    assertThat(backup.restore(120)).containsExactly("a@40=1");
  }

  @Test
  void theWindowEndsBeforeTheFirstOfSeveralLostManifests() {
    backup.flush(1, 120);
    var first = flushDeletion(1, 140);
    backup.flush(2, 150);
    var second = backup.flush(1, 160);
    backup.flush(1, 180);
    backup.log.delete(first.objectName());
    backup.log.delete(second.objectName());

    assertThatThrownBy(() -> backup.restore(150)).hasMessageContaining("(TSO 120);");
  }

  @Test
  void aLostFirstManifestEndsTheWindowWhereItsSessionBegan() {
    backup.flush(1, 120);
    backup.inventory(20, backup.flush(1, 150));
    var lost = backup.flush(2, 160);
    backup.inventory(130, lost);
    backup.log.delete(lost.objectName());

    assertThatThrownBy(() -> backup.restore(150)).hasMessageContaining("(TSO 120);");
  }

  @Test
  void aSessionThatEndedBeforeTheFullBackupIsNotNeeded() {
    var lost = backup.flush(1, 90);
    backup.inventory(20, lost);
    backup.log.delete(lost.objectName());
    backup.inventory(20, backup.flush(2, 160));

    assertThat(backup.warnings(160)).isEmpty();
  }

  @Test
  void aLogWithoutInventoriesIsRestoredWithAWarning() {
    backup.flush(1, 120);

    assertThat(backup.restore(120)).containsExactly("a@40=1");
    assertThat(backup.warnings(120))
        .singleElement()
        .asString()
        .contains("cannot tell", "last manifest");
  }

  @Test
  void aSessionWithoutAnInventoryMattersUntilItsStoreHasBegunAnotherBeforeTheFullBackup() {
    var old = backup.flush(1, 50);
    backup.restart(1);
    var last = backup.flush(1, 200);
    var late = backup.inventory(130, last);
    assertThat(backup.warnings(200)).singleElement().asString().contains(old.objectName());

    backup.log.delete(late.objectName());
    backup.inventory(90, last);
    assertThat(backup.warnings(200)).isEmpty();
  }

  @Test
  void aFlushWhoseInventoryWasNotWrittenMattersOnlyWhileTheTimeDependsOnIt() {
    backup.inventory(20, backup.flush(1, 120));
    var unlisted = backup.flush(1, 140);
    assertThat(backup.warnings(120)).isEmpty();
    assertThat(backup.warnings(140)).singleElement().asString().contains(unlisted.objectName());

    backup.inventory(20, backup.flush(2, 160));
    assertThat(backup.warnings(160)).isEmpty();
  }

  @Test
  void lostDefinitionsMatterFromTheTimeAtWhichTheyMayHaveChanged() {
    backup.inventory(20, backup.flush(1, 200), new LogInventory.Definitions(140, 150));

    assertThat(backup.warnings(140)).isEmpty();
    assertThat(backup.warnings(145))
        .singleElement()
        .asString()
        .contains("(TSO 140)", "log/definitions/");
  }

  @Test
  void aTruncationDeletesOnlyTheInventoriesOfWhatItDeletes() {
    backup.inventory(20, backup.flush(1, 50));
    backup.restart(1);
    var current = backup.inventory(60, backup.flush(1, 200));

    TestTruncation.truncate(backup.log, 100, false);

    assertThat(backup.log.list(LogInventory.DIRECTORY)).containsExactly(current.objectName());
    assertThat(LogInspection.of(backup.log, LogBackupIndex.read(backup.log)).isIntact()).isTrue();
    assertThat(backup.warnings(200)).isEmpty();
  }
}

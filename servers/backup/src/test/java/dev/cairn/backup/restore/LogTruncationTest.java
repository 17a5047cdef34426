package dev.cairn.backup.restore;

import static dev.cairn.backup.restore.BackupFixture.entry;
import static dev.cairn.backup.restore.BackupFixture.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.LogHeader;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.schedule.KnownFormat;
import dev.cairn.backup.storage.NewerFormatException;
import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogTruncationTest {
  private final BackupFixture backup = new BackupFixture();

  @Test
  void aDryRunReportsWhatATruncationThenDeletes() {
    var old = backup.flush(1, 100, entry(1, 90, raw("a", "1")));
    var kept = backup.flush(1, 101);
    var before = backup.log.list("");
    var expected = new LogTruncation.Result(100, 1, 1, old.files().getFirst().size(), 0);

    assertThat(TestTruncation.truncate(backup.log, 100, true)).isEqualTo(expected);
    assertThat(backup.log.list("")).isEqualTo(before);
    assertThat(LogBackupIndex.read(backup.log).header().truncatedTs()).isZero();

    assertThat(TestTruncation.truncate(backup.log, 100, false)).isEqualTo(expected);
    assertThat(backup.log.list(""))
        .containsExactly(kept.files().getFirst().name(), kept.objectName(), LogHeader.NAME);
    assertThat(LogBackupIndex.read(backup.log).gaps()).isEmpty();
  }

  @Test
  void aSummaryOfTheIndexTruncatesTheSameAndShowsTheLastLoss() {
    backup.flush(1, 100, entry(1, 90, raw("a", "1")));
    var incomplete = backup.flush(2, 110, entry(2, 105, raw("a", "2")));
    backup.flush(1, 120);
    var summary = LogBackupIndex.readSummary(backup.log, List::forEach);

    assertThat(summary.checkpoint()).isEqualTo(120);
    assertThat(LogTruncation.truncate(backup.log, summary, 110, true, List::forEach))
        .isEqualTo(TestTruncation.truncate(backup.log, 110, true));
    assertThat(LogInspection.lastLoss(backup.log, summary)).isZero();
    backup.log.delete(incomplete.files().getFirst().name());
    assertThat(LogInspection.lastLoss(backup.log, summary)).isEqualTo(110);
  }

  @Test
  void aSummaryShowsALossThatOnlyALaterScanReveals() {
    var images = List.of(new FlushManifest.Image(KeyRange.ALL, Position.ZERO, 40));
    backup.flush(1, 100);
    backup.scanFrom(100);
    backup.publish(2, 105, List.of(), images, List.of());
    var last = backup.flush(1, 110);
    backup.restart(1);
    backup.scanFrom(110);
    backup.publish(1, 120, List.of(), images, List.of());
    backup.flush(1, 130);
    assertThat(lastLoss()).isZero();

    backup.log.delete(last.objectName());

    assertThat(lastLoss()).isEqualTo(110);
  }

  private long lastLoss() {
    return LogInspection.lastLoss(
        backup.log, LogBackupIndex.readSummary(backup.log, List::forEach));
  }

  @Test
  void aTimeAfterTheCheckpointIsRefused() {
    backup.flush(1, 100);
    backup.log.failAfter(0);

    assertThatThrownBy(() -> TestTruncation.truncate(backup.log, 101, false))
        .hasMessageContainingAll("after its checkpoint", "TSO 100");
  }

  @Test
  void neitherTheCheckpointNorTheTruncationPointGoesBack() {
    backup.flush(1, 100);

    TestTruncation.truncate(backup.log, 100, false);
    TestTruncation.truncate(backup.log, 50, false);

    var index = LogBackupIndex.read(backup.log);
    assertThat(index.flushes()).isEmpty();
    assertThat(index.checkpoint()).isEqualTo(100);
    assertThat(index.header().truncatedTs()).isEqualTo(100);
  }

  @Test
  void afterAFailureAtAnyStepTheLogIsUsableAndARepeatLeavesNothingBehind() {
    for (int step = 0; step < 7; step++) {
      var crashed = new BackupFixture();
      crashed.flush(1, 50);
      crashed.flush(1, 60);
      crashed.fullBackup();
      var kept = crashed.flush(1, 200, entry(101, 150, raw("a", "1")));
      crashed.log.failAfter(step);
      assertThatThrownBy(() -> TestTruncation.truncate(crashed.log, 100, false))
          .hasMessage("injected failure");
      crashed.log.failAfter(Integer.MAX_VALUE);

      assertThat(crashed.restore(200)).containsExactly("a/default=1");
      var index = LogBackupIndex.read(crashed.log);
      assertThat(index.gaps()).isEmpty();
      index
          .flushes()
          .forEach(
              flush -> assertThat(crashed.log.list("")).contains(flush.files().getFirst().name()));
      TestTruncation.truncate(crashed.log, 100, false);
      assertThat(crashed.log.list(""))
          .containsExactly(kept.files().getFirst().name(), kept.objectName(), LogHeader.NAME);
    }
  }

  @Test
  void aFullStorageIsTruncatedAndStaysUsableIfOthersTakeTheRoom() {
    backup.flush(1, 50);
    backup.flush(1, 60);
    backup.fullBackup();
    var kept = backup.flush(1, 200, entry(101, 150, raw("a", "1")));
    int capacity = backup.log.list("").size();

    backup.log.objectsMax = 0;
    assertThatThrownBy(() -> TestTruncation.truncate(backup.log, 100, false))
        .hasMessage("no space left");
    assertThat(backup.restore(200)).containsExactly("a/default=1");

    backup.log.objectsMax = capacity;
    TestTruncation.truncate(backup.log, 100, false);
    assertThat(backup.log.list(""))
        .containsExactly(kept.files().getFirst().name(), kept.objectName(), LogHeader.NAME);
  }

  @Test
  void theFilesOfAScanSurviveWhileARetriedFlushMayListThem() {
    var files = List.of(backup.dataFile(1, 40, List.of()));
    var images = List.of(new FlushManifest.Image(KeyRange.ALL, Position.ZERO, 40));
    backup.publish(1, 50, files, images, List.of());
    backup.flush(2, 200);
    assertThat(TestTruncation.truncate(backup.log, 100, false).flushes()).isZero();

    backup.publish(1, 210, files, images, List.of());

    assertThat(TestTruncation.truncate(backup.log, 100, false).flushes()).isOne();
    assertThat(backup.log.list("")).contains(files.getFirst().name());
  }

  @Test
  void anUnlistedFileIsDeletedOnlyIfItIsOldAndItsSessionHasEnded() {
    var abandoned = unlisted(1, 25);
    var recent = unlisted(1, 110);
    backup.flush(1, 20);
    backup.flush(1, 120);
    backup.restart(1);
    backup.flush(1, 200);
    var ofRunningSession = unlisted(2, 25);
    backup.flush(2, 30);
    backup.flush(2, 40);
    var beforeRetriedFirstFlush = unlisted(3, 25);
    backup.flush(3, 30);
    backup.restart(3);
    backup.flush(3, 40);
    backup.flush(4, 20);
    backup.flush(4, 30);
    backup.restart(4);
    var ofNewSession = unlisted(4, 35);
    backup.flush(4, 40);
    backup.log.write("log/data/1/notes", new byte[1]);

    assertThat(TestTruncation.truncate(backup.log, 100, false).leftovers()).isOne();

    assertThat(backup.log.list(""))
        .doesNotContain(abandoned)
        .contains(
            recent, ofRunningSession, beforeRetriedFirstFlush, ofNewSession, "log/data/1/notes");
  }

  private String unlisted(long store, long ts) {
    return backup.dataFile(store, ts, List.of()).name();
  }

  record Newer(int version) {}

  @Test
  void aLogWithAManifestOfANewerVersionIsNotTruncated() {
    var first = backup.flush(1, 100, entry(1, 90, raw("a", "1")));
    backup.flush(1, 120);
    JsonFile.write(backup.log, first.objectName(), new Newer(2));
    var before = backup.log.list("");

    assertThatThrownBy(() -> TestTruncation.truncate(backup.log, 110, false))
        .isInstanceOf(NewerFormatException.class);
    assertThatThrownBy(() -> KnownFormat.requireOfLog(backup.log, List::forEach))
        .isInstanceOf(NewerFormatException.class);
    assertThat(backup.log.list("")).isEqualTo(before);
  }
}

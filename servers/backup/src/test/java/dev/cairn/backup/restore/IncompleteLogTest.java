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
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Restores from logs with damaged files and with gaps of raw data.
final class IncompleteLogTest {
  private final BackupFixture backup = new BackupFixture();

  private String possibleLoss(long ts) {
    try (var scratch = BackupFixture.scratch()) {
      return RestoreSource.point(backup.full, backup.log, ts, scratch).possibleLoss();
    }
  }

  private String damage(FlushManifest flush) {
    var name = flush.files().getFirst().name();
    backup.log.write(name, new byte[40]);
    return name;
  }

  /// A gap in `range` from ts 120 to 150.
  private void rescan(KeyRange range, long index, BackupRecord... pairs) {
    backup.inventory(100, backup.flush(1, 120));
    var scanned =
        backup.publish(
            2,
            160,
            List.of(backup.dataFile(2, 150, List.of(scan(index, 150, pairs)))),
            List.of(new FlushManifest.Image(range, Position.ofSnapshot(1, index), 150)),
            List.of(new FlushManifest.Checkpoint(KeyRange.ALL, 160)));
    backup.inventory(130, scanned);
  }

  @Test
  void aDamagedFileCostsOnlyTheTimesFromItsFirstChange() {
    backup.fullBackup();
    backup.flush(1, 120, entry(101, 115, version("a", 112, "1")));
    var name = damage(backup.flush(1, 140, entry(102, 135, version("a", 132, "2"))));

    assertThat(backup.restore(131)).containsExactly("a@112=1");
    assertThat(possibleLoss(131)).isNull();
    assertThat(possibleLoss(100)).isNull();
    assertThatThrownBy(() -> backup.restore(132)).hasMessageContainingAll(name, "(TSO 120)");
  }

  @Test
  void aLaterFileWithAnEarlierImportIsAPossibleLoss() {
    backup.fullBackup();
    backup.flush(1, 120);
    var name = damage(backup.flush(1, 140, entry(102, 135, imported("a", 115, "1"))));

    assertThat(possibleLoss(115)).contains(name);
    assertThat(possibleLoss(114)).isNull();
  }

  @Test
  void aLaterFileOfAnEarlierReleaseIsAPossibleLoss() {
    backup.fullBackup();
    backup.flush(1, 120, entry(101, 115, version("a", 112, "1")));
    var undated = RecordFile.write(backup.log, "log/data/1/0", List.of());
    var name = damage(backup.publish(1, 140, List.of(undated), List.of(), List.of()));

    assertThat(backup.restore(120)).containsExactly("a@112=1");
    assertThat(possibleLoss(120)).contains(name);
  }

  @Test
  void aTimeInsideAGapOfRawDataIsAPossibleLoss() {
    backup.fullBackup();
    rescan(KeyRange.ALL, 103, raw("a", "1"));

    assertThat(possibleLoss(140)).contains("(TSO 120)", "(TSO 150)");
    assertThat(possibleLoss(120)).isNull();
    assertThat(possibleLoss(150)).isNull();
  }

  @Test
  void aGapInARangeWithoutRawDataIsNone() {
    backup.finishFull(
        100,
        110,
        List.of(backup.segment(range("", "m"), raw("a", "1")), backup.segment(range("m", ""))));
    rescan(range("m", ""), 103);

    assertThat(possibleLoss(140)).isNull();
  }

  @Test
  void aGapWithoutAWriteSinceTheFullBackupIsNone() {
    backup.fullBackup(raw("a", "1"));
    rescan(KeyRange.ALL, 100, raw("a", "1"));

    assertThat(possibleLoss(140)).isNull();
  }

  @Test
  void theLatestStateHasTheRawDataFromTheEndOfAGap() {
    backup.fullBackup(raw("a", "1"), raw("deleted", "1"));
    rescan(KeyRange.ALL, 103, raw("a", "2"), version("t", 145, "later"));

    try (var scratch = BackupFixture.scratch()) {
      var source =
          RestoreSource.point(
              backup.full,
              backup.log,
              LogBackupIndex.read(backup.log),
              new RestoreSource.Point(140, true, KeyFilter.ALL),
              scratch,
              List::forEach);
      assertThat(BackupFixture.readAll(source)).containsExactly("a/default=2");
      assertThat(source.possibleLoss()).isNull();
    }
  }

  @Test
  void theLatestStateHasTheTransactionsOfALogThatEndsDuringTheFullBackup() {
    backup.fullBackup(raw("a", "1"));
    backup.flush(1, 105, entry(99, 104, version("t", 103, "1")));

    try (var scratch = BackupFixture.scratch()) {
      var source =
          RestoreSource.point(
              backup.full,
              backup.log,
              LogBackupIndex.read(backup.log),
              new RestoreSource.Point(105, true, KeyFilter.ALL),
              scratch,
              List::forEach);
      assertThat(BackupFixture.readAll(source)).containsExactly("a/default=1", "t@103=1");
    }
  }
}

package dev.cairn.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.base.bytes.KeyRange;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RestoredDefinitionsTest {
  private final BackupFixture backup = new BackupFixture();

  private void logGroups(long sinceTs, long ts, String... names) {
    var items = Stream.of(names).map(name -> new DefinitionsFile.Item("group", name, "")).toList();
    LogEvents.DEFINITIONS.write(backup.log, ts, new DefinitionsFile(sinceTs, ts, List.of(), items));
  }

  private String at(long ts) {
    var found =
        RestoredDefinitions.at(
            ts,
            backup.full,
            RestoreSource.full(backup.full).manifest(),
            backup.log,
            LogBackupIndex.read(backup.log));
    return found.items().stream().map(DefinitionsFile.Item::id).toList() + " " + found.uncertain();
  }

  @Test
  void aTimeWithinAChangeGetsBothSidesAndNamesTheDifference() {
    backup.fullBackup();
    logGroups(10, 20, "kept", "old");
    logGroups(140, 150, "kept", "new");

    assertThat(at(140)).isEqualTo("[kept, old] []");
    assertThat(at(145)).isEqualTo("[kept, old, new] [group new, group old]");
    assertThat(at(150)).isEqualTo("[kept, new] []");
  }

  @Test
  void aTruncationKeepsTheCurrentDefinitions() {
    backup.fullBackup();
    backup.flush(1, 200);
    logGroups(10, 20, "first");
    logGroups(30, 40, "second");
    LogEvents.DESTROYED.write(backup.log, 50, new DestroyedRange(KeyRange.ALL, 50));
    var _ = LogTruncation.truncate(backup.log, 90, false);

    assertThat(LogEvents.DEFINITIONS.list(backup.log)).containsExactly(40L);
    assertThat(LogEvents.DESTROYED.list(backup.log)).isEmpty();
  }

  @Test
  void aDamagedFileIsNamed() {
    backup.fullBackup();
    backup.full.write(DefinitionsFile.NAME, new byte[3]);

    assertThatThrownBy(() -> RestoreSource.full(backup.full))
        .hasMessageContaining(DefinitionsFile.NAME);
  }
}

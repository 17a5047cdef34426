package dev.cairn.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.format.DefinitionsFile;
import dev.cairn.backup.format.DestroyedRange;
import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.FullManifest.Keyspace;
import dev.cairn.backup.format.LogEvents;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.replicated.RawFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RestoredDefinitionsTest {
  private final BackupFixture backup = new BackupFixture();

  private void logGroups(long sinceTs, long ts, String... names) {
    var items = Stream.of(names).map(name -> new DefinitionsFile.Item("group", name, "")).toList();
    LogEvents.DEFINITIONS.write(backup.log, ts, new DefinitionsFile(sinceTs, ts, List.of(), items));
  }

  private RestoredDefinitions read(long ts) {
    return RestoredDefinitions.at(
        ts,
        backup.full,
        RestoreSource.full(backup.full).manifest(),
        backup.log,
        LogBackupIndex.read(backup.log));
  }

  private String at(long ts) {
    var found = read(ts);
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
    var _ = TestTruncation.truncate(backup.log, 90, false);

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

  private static DefinitionsFile shop(int id, long ts, DefinitionsFile.Item... items) {
    return new DefinitionsFile(
        ts - 1, ts, List.of(new Keyspace(id, "shop", "ENABLED", Map.of())), List.of(items));
  }

  @Test
  void idsThatTheSourceSkippedOrUsedLaterAreReserved() {
    backup.fullBackup();
    var skipped = new DefinitionsFile.Item("keyspace id floor", "cluster", "10001");
    LogEvents.DEFINITIONS.write(backup.log, 20, shop(1, 20, skipped));
    assertThat(read(140).keyspaceIdFloor()).isEqualTo(10_001);
    assertThat(read(140).items()).isEmpty();

    LogEvents.DEFINITIONS.write(backup.log, 150, shop(10_001, 150));
    LogEvents.DEFINITIONS.write(backup.log, 160, shop(10_002, 160));
    backup.log.write(LogEvents.DEFINITIONS.name(170), new byte[3]);
    assertThat(read(140).keyspaceIdFloor()).isEqualTo(10_003);
  }

  @Test
  void aKeyspaceThatWasLostAndCreatedAgainKeepsBothIds() {
    var manifest =
        new FullManifest(7, RawFormat.V2, 10, 11, shop(1, 10).keyspaces(), List.of(), List.of());

    assertThat(KeyspaceHistory.merge(shop(10_000, 20), manifest, null))
        .map(one -> one.id() + " " + one.name())
        .containsExactly("1 recovered-1", "10000 shop");
  }
}

package dev.cairn.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.full.BackupCatalog;
import dev.cairn.backup.storage.ExternalStorage;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageConfig;
import dev.cairn.backup.storage.Storages;
import dev.cairn.backup.storage.StrictStorage;
import dev.cairn.base.env.Env;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.error.CairnException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScheduleCatalogTest {
  private static final String DATA = "/data/1/2-0123456789abcdef-0";

  private final Env env = SystemEnv.create();
  @TempDir private Path directory;

  private ExternalStorage open(String keyFile) {
    return Storages.open(new StorageConfig(directory.resolve("root").toString(), keyFile), env);
  }

  @Test
  void aDeletionLeavesNoDirectoryAndSparesWhatTheScheduleHasNotWritten() throws IOException {
    try (var root = open("")) {
      var catalog = new ScheduleCatalog(root, 7);
      var alone = catalog.addBackup(1, env.random()).with(Retention.State.GOOD);
      var shared = catalog.addBackup(2, env.random()).with(Retention.State.GOOD);
      var log = catalog.addLog(3, "", env.random());
      var foreign = List.of(shared.name() + "/notes", log.name() + "/backup.meta");
      var own =
          List.of(
              alone.name() + "/manifest/1-0",
              alone.name() + DATA,
              shared.name() + DATA,
              log.name() + "/log/meta/1");
      Stream.concat(own.stream(), foreign.stream()).forEach(name -> root.write(name, new byte[1]));
      Files.createFile(directory.resolve("root/" + alone.name() + "/data/1/~0123456789abcdef.tmp"));

      catalog.delete(alone);
      catalog.delete(shared);
      catalog.delete(log);

      assertThat(root.list("")).containsExactlyInAnyOrderElementsOf(foreign);
      assertThat(directory.resolve("root").resolve(alone.name())).doesNotExist();
    }
  }

  record ReleasedEntry(
      String name, String state, long backupTs, long earliestPoint, long storedBytes) {}

  @Test
  void anEarlierReleaseRefusesOnlyTheEntryOfABackupWithManifestParts() {
    var root = new MemoryStorage();
    var catalog = new ScheduleCatalog(root, 7);
    var name = catalog.addBackup(1, env.random()).name();
    assertThat(JsonFile.read(root, "schedule/7/" + name, ReleasedEntry.class)).isNotNull();

    var large = new ScheduleCatalog.FullEntry(name, Retention.State.GOOD, 1, 1, 1, true);
    catalog.put(large.with(Retention.State.GOOD));
    assertThat(catalog.read().backups()).containsExactly(large);
    assertThatThrownBy(() -> JsonFile.read(root, "schedule/7/" + name, ReleasedEntry.class))
        .hasMessageContaining("not a valid");
  }

  @Test
  void aLargeBackupIsDeletedInBatches() {
    var root = new MemoryStorage();
    var catalog =
        new ScheduleCatalog(
            root,
            7,
            (names, delete) -> {
              assertThat(names.size()).isLessThan(5000);
              names.forEach(delete);
            });
    var entry = catalog.addBackup(1, env.random()).with(Retention.State.GOOD);
    for (int i = 0; i < 5000; i++) {
      root.write(entry.name() + DATA + i, new byte[0]);
    }
    catalog.delete(entry);
    assertThat(root.list("")).isEmpty();
  }

  @Test
  void theEntryOfAnUnfinishedBackupOutlastsFilesThatArriveLate() {
    try (var root = open("")) {
      var catalog = new ScheduleCatalog(root, 7);
      var entry = catalog.addBackup(1, env.random());
      for (int late = 0; late < 2; late++) {
        root.write(entry.name() + DATA, new byte[1]);
        catalog.delete(entry);
        assertThat(catalog.read().backups()).containsExactly(entry);
      }

      catalog.delete(entry);

      assertThat(root.list("")).isEmpty();
    }
  }

  @Test
  void aClusterSeesOnlyItsOwnEntriesAndNoneThatNamesAnotherDirectory() {
    try (var root = open("")) {
      var other = new ScheduleCatalog(root, 8).addBackup(1, env.random());
      JsonFile.write(root, "schedule/7/full-20260101T000000Z-00000000", other);

      var contents = new ScheduleCatalog(root, 7).read();

      assertThat(contents.backups()).isEmpty();
      assertThat(contents.problems()).singleElement().asString().contains("has been renamed");
      assertThat(ScheduleCatalog.clusters(root)).containsExactly(7L, 8L);
    }
  }

  @Test
  void aProbeRefusesAKeyThatCannotReadTheEarlierBackups() throws IOException {
    var key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
    try (var plain = open("");
        var encrypted = open(key.toString())) {
      var _ = new ScheduleCatalog(plain, 7).addBackup(1, env.random());

      assertThatThrownBy(() -> new StorageProbe(encrypted, 1).write(7, 1))
          .hasMessageContaining("use their key or another location");
      new StorageProbe(encrypted, 1).write(8, 1);
    }
  }

  @Test
  void storesDeleteTheirProbesAtTheSameTime() {
    try (var root = open("")) {
      for (long id = 0; id < 20; id++) {
        var probe = new StorageProbe(root, id);
        LongStream.range(0, 4).forEach(store -> probe.write(7, store));

        LongStream.range(0, 4).parallel().forEach(probe::delete);
      }
      assertThat(root.list("")).isEmpty();
    }
  }

  @Test
  void aStorageThatFailsIsNotTakenForDamage() throws IOException {
    try (var root = open("")) {
      var catalog = new ScheduleCatalog(root, 7);
      var entry = catalog.addBackup(1, env.random());
      Files.createDirectories(directory.resolve("root/" + entry.name() + "/backup.meta"));
      var backup = new StorageConfig(root.location(), "").resolve(entry.name());

      assertThatThrownBy(
              () -> BackupCatalog.describe("", _ -> new StrictStorage(Storages.open(backup, env))))
          .isExactlyInstanceOf(CairnException.class);
    }
  }
}

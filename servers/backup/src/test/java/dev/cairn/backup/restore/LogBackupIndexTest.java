package dev.cairn.backup.restore;

import static dev.cairn.backup.restore.BackupFixture.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.backup.cluster.LogIndexReader;
import dev.cairn.backup.format.BackupRecord;
import dev.cairn.backup.format.FileRef;
import dev.cairn.backup.format.FlushManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.Position;
import dev.cairn.backup.format.RecordBatch;
import dev.cairn.backup.format.RecordFile;
import dev.cairn.backup.storage.MemoryStorage;
import dev.cairn.backup.storage.StorageException;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LogBackupIndexTest {
  private final BackupFixture backup = new BackupFixture();

  @Test
  void theCheckpointIsTheLowestOfTheHighestForEachKey() {
    reach(1, 100, range("", "m"), 90);
    assertThat(LogBackupIndex.read(backup.log).checkpoint()).isEqualTo(BackupFixture.START_TS);

    reach(2, 110, range("k", ""), 70);
    reach(1, 120, range("k", ""), 60);

    assertThat(LogBackupIndex.read(backup.log).checkpoint()).isEqualTo(70);
  }

  @Test
  void aRangeThatManyFlushesRepeatIsHeldOnce() {
    reach(1, 100, range("a", "m"), 90);
    reach(1, 120, range("a", "m"), 110);

    var flushes = LogBackupIndex.read(backup.log).flushes();

    assertThat(flushes.get(0).checkpoints().getFirst().range())
        .isSameAs(flushes.get(1).checkpoints().getFirst().range());
  }

  @Test
  void aFlushThatTheListingMissedIsFoundThroughItsSuccessor() {
    var first = backup.flush(1, 100);
    var second = backup.flush(1, 200);
    backup.log.hiddenFromListings.add(first.objectName());

    var index = LogBackupIndex.read(backup.log);

    assertThat(index.flushes()).containsExactly(first, second);
    assertThat(index.gaps()).isEmpty();
  }

  @Test
  void aRestoreFetchesManifestsAtTheSameTimeAndEachOnce() {
    backup.fullBackup();
    var flushes = LongStream.range(200, 208).mapToObj(ts -> backup.flush(1, ts)).toList();
    var names = flushes.stream().map(FlushManifest::objectName).toList();
    var requested = new CountDownLatch(names.size());
    backup.log.onRead =
        name -> {
          if (names.contains(name)) {
            requested.countDown();
            assertThatCode(() -> assertThat(requested.await(1, TimeUnit.MINUTES)).isTrue())
                .doesNotThrowAnyException();
          }
        };

    var index = LogIndexReader.read(backup.log);
    try (var scratch = BackupFixture.scratch()) {
      var source =
          RestoreSource.point(
              backup.full,
              backup.log,
              index,
              new RestoreSource.Point(index.checkpoint(), false, KeyFilter.ALL),
              scratch,
              LogIndexReader::fetchAll);
      assertThat(source.timestamp()).isEqualTo(207);
    }

    assertThat(index.flushes()).isEqualTo(flushes);
    assertThat(backup.log.reads).containsOnlyOnceElementsOf(names);
  }

  @Test
  void dataFilesAreFetchedAtTheSameTimeAndVisitedInOrder() {
    List<BackupRecord> records =
        List.of(new BackupRecord.Raw(ColumnFamily.DEFAULT, Key.of("k"), null));
    var stamps = LongStream.range(0, 1500).boxed().toList();
    var files =
        stamps.stream()
            .map(stamp ->
                RecordFile.write(
                    backup.log,
                    "log/data/1/" + stamp,
                    List.of(new RecordBatch(Position.ZERO, stamp, records))))
            .toList();
    var requested = new CountDownLatch(8);
    backup.log.onRead =
        _ -> {
          requested.countDown();
          assertThatCode(() -> assertThat(requested.await(1, TimeUnit.MINUTES)).isTrue())
              .doesNotThrowAnyException();
        };

    var visited = new ArrayList<Long>();
    new LogFileReader(backup.log, LogIndexReader::fetchAll)
        .read(
            files,
            (_, _, stamp) -> visited.add(stamp),
            (_, problem) -> {
              throw problem;
            });

    assertThat(visited).isEqualTo(stamps);
  }

  @Test
  void aLocationWithoutAHeaderHasNoLog() {
    assertThatThrownBy(() -> LogBackupIndex.read(new MemoryStorage()))
        .hasMessageContaining("there is no log backup");
  }

  @Test
  void invalidManifestsAreRejected() {
    var name = manifest(10, "log/data/1/a", "").objectName();
    var moved = new FlushManifest(10, 2, 100, 100, List.of(), List.of(), List.of(), "", 0);
    Map.of(
            "another log backup task", manifest(11, "log/data/1/a", ""),
            "outside log/data/: backup.meta", manifest(10, "backup.meta", ""),
            "outside log/data/: log/data/../task.meta", manifest(10, "log/data/../task.meta", ""),
            "does not name an earlier flush", manifest(10, "log/data/1/a", name),
            "as its previous one", manifest(10, "log/data/1/a", "backup.meta"),
            "was written as", moved)
        .forEach((message, manifest) -> {
          JsonFile.write(backup.log, name, manifest);

          assertThatThrownBy(() -> LogBackupIndex.read(backup.log))
              .isInstanceOf(StorageException.class)
              .hasMessageContainingAll(name, message);
          assertThatThrownBy(() -> LogIndexReader.read(backup.log))
              .isInstanceOf(StorageException.class)
              .hasMessageContainingAll(name, message);
        });
  }

  private static FlushManifest manifest(long task, String file, String previous) {
    var files = List.of(new FileRef(file, 0, 0, 0, 0, false));
    return new FlushManifest(task, 1, 100, 100, files, List.of(), List.of(), previous, 0);
  }

  private void reach(long store, long flushTs, KeyRange range, long ts) {
    backup.publish(
        store, flushTs, List.of(), List.of(), List.of(new FlushManifest.Checkpoint(range, ts)));
  }
}

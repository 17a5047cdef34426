package dev.cairn.backup.restore;

import static dev.cairn.backup.restore.BackupFixture.readAll;
import static dev.cairn.backup.restore.BackupFixture.scratch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.backup.format.FullManifest;
import dev.cairn.backup.format.JsonFile;
import dev.cairn.backup.format.ManifestPart;
import dev.cairn.backup.storage.ExternalStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class RestoreModelTest {
  private static final int SEEDS = Integer.getInteger("cairn.restore.seeds", 100);

  @Test
  void theRestoredStateEqualsTheHistoryBeforeAndAfterTruncation() {
    for (long seed = 0; seed < SEEDS; seed++) {
      var cluster = new ModelCluster(seed);
      var random = new Random(seed);
      check(cluster, seed, cluster.finishedTs(), 1 << 20);
      check(cluster, seed, random.nextLong(cluster.finishedTs(), cluster.checkpoint() + 1), 30);
      if (seed % 4 == 0) {
        moveSegmentsToParts(cluster.backup.full);
        check(cluster, seed, cluster.finishedTs(), 1 << 20);
      }
      cluster.truncate();
      check(
          cluster, seed, random.nextLong(cluster.finishedTs(), cluster.checkpoint() + 1), 1 << 20);
      check(cluster, seed, cluster.checkpoint(), 30);
      assertThat(LogBackupIndex.read(cluster.backup.log).checkpoint())
          .isEqualTo(cluster.checkpoint());
    }
  }

  private static void moveSegmentsToParts(ExternalStorage storage) {
    var full = RestoreSource.full(storage).manifest();
    var parts = new ArrayList<ManifestPart.Ref>();
    for (var segment : full.segments().reversed()) {
      var part =
          new ManifestPart(full.clusterId(), full.backupTs(), full.rawFormat(), List.of(segment));
      parts.add(part.write(storage, 1, parts.size()));
    }
    JsonFile.write(
        storage,
        FullManifest.NAME,
        new FullManifest(
            full.clusterId(),
            full.rawFormat(),
            full.backupTs(),
            full.finishedTs(),
            full.keyspaces(),
            List.of(),
            parts));
  }

  private static void check(ModelCluster cluster, long seed, long ts, long partBytes) {
    var expected =
        cluster.keys.stream()
            .flatMap(history -> history.expected(ts).stream())
            .map(BackupFixture::describe)
            .sorted()
            .toList();
    try (var scratch = scratch()) {
      var source =
          RestoreSource.point(cluster.backup.full, cluster.backup.log, ts, scratch, partBytes);
      assertThat(readAll(source)).as("seed %d at ts %d", seed, ts).isEqualTo(expected);
    }
  }
}

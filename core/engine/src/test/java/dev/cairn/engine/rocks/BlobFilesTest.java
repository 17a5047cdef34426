package dev.cairn.engine.rocks;

import static dev.cairn.engine.ColumnFamily.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.engine.CacheMissException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Reads, size estimates and disk space with large values in blob files.
@Timeout(300)
final class BlobFilesTest extends BlobFixture {
  private void assertSize(char group, long bytes) {
    assertThat(engine.approximateSize(DEFAULT, range(group)))
        .isCloseTo(bytes, withinPercentage(15));
  }

  private void awaitGroupsOnDisk(int groups) {
    while (engine.statistics().get("blob_bytes") / GROUP_BYTES != groups) {
      assertThat(Thread.interrupted()).as("timed out with %s", engine.statistics()).isFalse();
      update();
      LockSupport.parkNanos(10_000_000);
    }
  }

  @Test
  void largeValuesCountForTheirRangeBesideSmallOnes() {
    try (var batch = engine.batch()) {
      for (int i = 0; i < 4096; i++) {
        batch.put(DEFAULT, key('b', i), Arrays.copyOf(value(i), 1024));
      }
      engine.write(batch);
    }
    write('a', 'c');

    assertSize('a', GROUP_BYTES);
    assertSize('b', 4 << 20);
    assertThat(Key.of(engine.splitKeys(DEFAULT, range('c'), 2).getFirst()))
        .isBetween(Key.of(key('c', 96)), Key.of(key('c', 160)));
  }

  @Test
  void aDamagedKeyCacheIsRebuilt() throws IOException {
    var cached = directory.resolve("blob-keys").resolve(write('a').name() + ".keys");
    byte[] intact = Files.readAllBytes(cached);
    for (int length : new int[] {0, 4, intact.length - 1, intact.length + 1}) {
      Files.write(cached, Arrays.copyOf(intact, length));
      reopen(true);
      assertSize('a', GROUP_BYTES);
      assertThat(cached).hasBinaryContent(intact);
    }
  }

  @Test
  void aCachedReadMissesInsteadOfReportingNoValue() {
    write('a');
    assertThat(failedReads('a')).isZero();

    assertThatThrownBy(() -> engine.cached().get(DEFAULT, key('a', 1)))
        .isInstanceOf(CacheMissException.class);
    try (var cursor = engine.cached().cursor(DEFAULT, range('a'))) {
      assertThatThrownBy(cursor::seekToFirst).isInstanceOf(CacheMissException.class);
    }
  }

  @Test
  void aSnapshotKeepsItsValuesThroughDeletionAndCompaction() {
    write('a');
    try (var snapshot = engine.snapshot()) {
      delete('a');
      compact();
      try (var cursor = snapshot.cursor(DEFAULT, range('a'))) {
        assertThat(cursor.seekToLast()).isTrue();
        assertThat(cursor.value()).isEqualTo(value(KEYS - 1));
      }
    }
  }

  @Test
  void aDeletedRangeFreesItsSpaceWithoutFurtherWrites() {
    write('a');
    compact();
    var file = write('b', 'c');
    var env = SystemEnv.create();
    try (var _ =
        SlowScanCompactor.start(
            engine, env.clock(), env.loops().open("compactor", Assertions::fail))) {
      delete('a');
      awaitGroupsOnDisk(2);
      delete('b');
      awaitGroupsOnDisk(1);
    }

    assertThat(failedReads('c')).isZero();
    assertSize('c', GROUP_BYTES);
    assertThat(directory.resolve("blob-keys").resolve(file.name() + ".keys")).doesNotExist();
  }

  @Test
  void littleGarbageIsCollectedOnlyToReclaimSpace() {
    var file = write('a', 'b');
    write('c', 'd');
    delete('a');
    compact();
    update();
    compact();
    assertThat(opened.files().all()).contains(file);
    assertThat(engine.approximateSize(DEFAULT, range('a'))).isZero();

    engine.reclaim();

    awaitGroupsOnDisk(3);
    assertThat(failedReads('b')).isZero();
  }

  @Test
  void garbageBehindOlderFilesWithoutAnyIsCollected() {
    write('a');
    write('b', 'c', 'd');
    delete('b');
    delete('c');
    compact();

    awaitGroupsOnDisk(2);

    assertThat(failedReads('a') + failedReads('d')).isZero();
  }

  @Test
  void valuesStayReadableWhenBlobFilesAreTurnedOff() {
    var file = write('a');
    engine.updateBlobFiles(0);

    assertThat(write('b')).isEqualTo(file);
    compact();

    assertThat(failedReads('a') + failedReads('b')).isZero();
  }
}

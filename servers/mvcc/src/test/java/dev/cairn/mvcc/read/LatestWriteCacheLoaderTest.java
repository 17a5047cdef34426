package dev.cairn.mvcc.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.Engine;
import dev.cairn.engine.memory.MemoryEngine;
import dev.cairn.engine.memory.MemoryOptions;
import dev.cairn.mvcc.record.StoredKeys;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Loading the cache when a store starts with existing data.
final class LatestWriteCacheLoaderTest {
  private static final long STARTED = Timestamps.ofMillis(1_800_000_000_000L);
  private static final int KEYS = 5_000;

  @AutoClose
  private final Engine engine =
      new MemoryEngine(SystemEnv.create().disk(), MemoryOptions.WITHOUT_WAL);

  private final ManualLoop loop = new ManualLoop();

  private static Key key(int number) {
    return StoredKeys.of(Key.of("k%05d".formatted(number)).bytes());
  }

  private void put(int number, long timestamp) {
    try (var batch = engine.batch()) {
      batch.put(ColumnFamily.WRITE, StoredKeys.version(key(number), timestamp), new byte[0]);
      engine.write(batch);
    }
  }

  private LatestWriteCache started(long bytes) {
    var newest = new LatestWriteCache(STARTED, bytes);
    engine.onPut(ColumnFamily.WRITE, () -> newest::onWrite);
    new LatestWriteCacheLoader(engine, newest::onWrite, newest, loop).start();
    return newest;
  }

  private void fill(int versions) {
    for (int number = 0; number < KEYS; number++) {
      for (int version = 1; version <= versions; version++) {
        put(number, STARTED - 10L * version);
      }
    }
  }

  private static long exact(LatestWriteCache newest) {
    long exact = 0;
    for (int number = 0; number < KEYS; number++) {
      exact += newest.latestWriteTs(key(number)) == STARTED - 10 ? 1 : 0;
    }
    return exact;
  }

  @Test
  void existingRecordsAreCachedOnceLoaded() {
    fill(2);
    var newest = started(1 << 18);
    loop.runReady();
    assertThat(exact(newest)).isZero();
    assertThat(newest.hasNoWriteSince(key(7), STARTED)).isFalse();
    put(8, STARTED + 5);
    while (loop.hasTimer()) {
      loop.runTimer();
    }
    assertThat(exact(newest)).isGreaterThan(KEYS * 9 / 10);
    assertThat(newest.hasNoWriteSince(key(7), STARTED)).isTrue();
    assertThat(newest.hasNoWriteSince(key(7), STARTED - 10)).isFalse();
    assertThat(newest.latestWriteTs(key(8))).isEqualTo(STARTED + 5);
  }

  /// For example from a client that invents small timestamps.
  @Test
  void veryOldRecordDoesNotAffectCurrentOnes() {
    put(0, 5);
    put(1, STARTED - 10);
    var newest = started(1 << 18);
    loop.runReady();
    assertThat(newest.latestWriteTs(key(1))).isEqualTo(STARTED - 10);
  }

  @Test
  void moreKeysThanFitStillGetAnUpperBound() {
    fill(1);
    long future = STARTED + Timestamps.ofMillis(30_000);
    put(KEYS - 1, future);
    var newest = started(1 << 10);
    loop.runReady();
    put(KEYS - 1, STARTED + Timestamps.ofMillis(5));
    assertThat(newest.latestWriteTs(key(KEYS - 1))).isZero();
    while (loop.hasTimer()) {
      loop.runTimer();
    }
    assertThat(newest.latestWriteTs(key(KEYS - 1))).isEqualTo(future);
    for (int number = 0; number < KEYS; number++) {
      assertThat(newest.hasNoWriteSince(key(number), STARTED - 10)).isFalse();
    }
  }
}

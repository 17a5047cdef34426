package dev.cairn.mvcc.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.mvcc.record.StoredKeys;
import org.junit.jupiter.api.Test;

final class LatestWriteCacheTest {
  private static final Key KEY = Key.of("a");

  private final LatestWriteCache newest = new LatestWriteCache(0, 0);

  private static long at(long millis) {
    return Timestamps.ofMillis(millis);
  }

  private void writeAt(long millis) {
    newest.onWrite(StoredKeys.version(KEY, at(millis)));
  }

  @Test
  void writesAppliedAsFollowerAreCached() {
    writeAt(10);
    writeAt(20);
    assertThat(newest.latestWriteTs(KEY)).isZero();
    newest.markLoaded();
    assertThat(newest.latestWriteTs(KEY)).isEqualTo(at(20));
  }
}

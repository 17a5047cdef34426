package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Reads through the latest write cache return the same results as a full version scan.
final class CachedReadTest {
  private final SingleRegionStore region = new SingleRegionStore();

  /// PD's timestamp at store startup.
  CachedReadTest() {
    region.pdTimestamp = at(10);
    assertThat(cachedTs()).isZero();
  }

  private static long at(long millis) {
    return Timestamps.ofMillis(millis);
  }

  private long cachedTs() {
    return region.newest.latestWriteTs(SingleRegionStore.stored("a"));
  }

  private void commits(String value, long startMillis, long commitMillis) {
    region.txn(at(startMillis)).prewrites("a", value).commitsAt(at(commitMillis));
    assertThat(cachedTs()).isEqualTo(at(commitMillis));
  }

  @Test
  void readSeesTheLatestVersionAtItsTs() {
    commits("1", 20, 30);
    commits("2", 40, 50);
    region.readAt(at(50)).finds("a", "2");
    region.readAt(at(49)).finds("a", "1");
    region.readAt(at(29)).findsNothing("a");
  }

  @Test
  void readFallsBackWhenTheCachedRecordIsMissing() {
    commits("1", 20, 30);
    commits("2", 40, 50);
    byte[] newest = StoredKeys.version(SingleRegionStore.stored("a"), at(50));
    region.kv.put(List.of(new Mutation.Delete(ColumnFamily.WRITE, newest)));
    region.readAt(at(60)).finds("a", "1");
  }

  private String valueForUpdate(long startMillis) {
    var response =
        region
            .txn(at(startMillis))
            .lockForUpdate(lock -> lock.setReturnValues(true).setWaitTimeout(-1), "a")
            .get();
    assertThat(response.getErrorsList()).isEmpty();
    return response.getValues(0).toStringUtf8();
  }

  @Test
  void aPessimisticLockSeesTheLatestCommit() {
    commits("1", 20, 30);
    commits("2", 40, 50);
    assertThat(region.txn(at(45)).lockError("a")).contains("conflict");
    assertThat(valueForUpdate(60)).isEqualTo("2");
  }

  @Test
  void aPessimisticLockFallsBackWhenTheCachedRecordIsMissing() {
    commits("1", 20, 30);
    commits("2", 40, 50);
    byte[] newest = StoredKeys.version(SingleRegionStore.stored("a"), at(50));
    region.kv.put(List.of(new Mutation.Delete(ColumnFamily.WRITE, newest)));
    assertThat(valueForUpdate(60)).isEqualTo("1");
  }

  @Test
  void aRollbackHidesNothingFromAPessimisticLock() {
    commits("1", 20, 30);
    region.txn(at(40)).rollsBack("a");
    assertThat(valueForUpdate(60)).isEqualTo("1");
  }

  @Test
  void aRollbackHidesNothing() {
    commits("1", 20, 30);
    region.txn(at(40)).rollsBack("a");
    assertThat(cachedTs()).isEqualTo(at(40));
    region.readAt(at(60)).finds("a", "1");
  }

  @Test
  void recordsFromBeforeStartupAreFound() {
    commits("1", 20, 30);
    region.pdTimestamp = at(40);
    region.failOver();
    region.readAt(at(60)).finds("a", "1").finds("a", "1");
    assertThat(cachedTs()).isZero();
    commits("2", 50, 55);
    region.readAt(at(60)).finds("a", "2");
  }
}

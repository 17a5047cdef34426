package dev.cairn.mvcc;

import static dev.cairn.mvcc.read.MvccReadOptions.Isolation.READ_COMMITTED;
import static dev.cairn.mvcc.read.MvccReadOptions.Isolation.READ_COMMITTED_CHECKED;
import static dev.cairn.mvcc.read.MvccReadOptions.Isolation.SNAPSHOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.mvcc.read.GetResult;
import dev.cairn.mvcc.read.MvccReadOptions;
import dev.cairn.mvcc.read.PointGetter;
import dev.cairn.mvcc.record.LastChange;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Visibility of versions and locks at a read ts.
final class ReadTest {
  private final SingleRegionStore region = new SingleRegionStore();

  @Test
  void theNewestCommitUntilTheTimestampIsSeen() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(30).prewrites("a", "2").commitsAt(40);
    region.txn(50).delete("a").prewrites().commitsAt(60);
    region.readAt(19).findsNothing("a");
    region.readAt(20).finds("a", "1");
    region.readAt(39).finds("a", "1");
    region.readAt(40).finds("a", "2");
    region.readAt(60).findsNothing("a");
    region.readAt(Timestamps.MAX).findsNothing("a");
  }

  @Test
  void lockOnlyAndRollbackRecordsAreSkipped() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(30).lock("a").prewrites().commitsAt(40);
    region.txn(50).prewrites("a", "2").rollsBack();
    region.readAt(60).finds("a", "1");
    assertThat(region.readAt(60).scan()).isEqualTo("a=1");
  }

  @Test
  void anEarlierTransactionsLockBlocksAndALaterOnesDoesNot() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(30).prewrites("a", "2");
    region.readAt(30).isBlocked("a", 30);
    region.readAt(29).finds("a", "1");
    assertThat(region.readAt(35).scan()).isEqualTo("a=locked by 30");
    assertThat(region.readAt(29).scan()).isEqualTo("a=1");
  }

  @Test
  void locksThatChangeNothingDoNotBlock() {
    region.txn(10).prewrites("a", "1", "b", "2").commitsAt(20);
    region.txn(30).lock("a").prewrites();
    region.txn(31).locks("b");
    region.readAt(40).finds("a", "1").finds("b", "2");
    assertThat(region.readAt(40).scan()).isEqualTo("a=1 b=2");
  }

  @Test
  void aLockThatWillBeCommittedLaterDoesNotBlock() {
    region.txn(10).with(one -> one.setMinCommitTs(31)).prewrites("a", "1");
    region.readAt(30).findsNothing("a");
    region.readAt(31).isBlocked("a", 10);
  }

  @Test
  void locksThatTheClientHasResolvedDoNotBlock() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(30).prewrites("a", "2", "b", "3");
    region
        .read(new MvccReadOptions(40, SNAPSHOT, Set.of(30L), Set.of()))
        .finds("a", "1")
        .findsNothing("b");
    var committed = region.read(new MvccReadOptions(40, SNAPSHOT, Set.of(), Set.of(30L)));
    committed.finds("a", "2").finds("b", "3");
    assertThat(committed.scan()).isEqualTo("a=2 b=3");
    assertThat(committed.scanBackward()).isEqualTo("b=3 a=2");
  }

  @Test
  void readOfTheLatestVersionIgnoresAPrimaryLock() {
    region.txn(10).prewrites("a", "1", "b", "1").commitsAt(20);
    region.txn(30).prewrites("a", "2", "b", "2");
    region.readAt(Timestamps.MAX).finds("a", "1").isBlocked("b", 30);
    region.txn(30).rollsBack("a", "b");
    // An async commit may already be committed.
    region.txn(40).async().prewrites("a", "3");
    region.readAt(Timestamps.MAX).isBlocked("a", 40);
  }

  @Test
  void readCommittedIgnoresLocks() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(30).prewrites("a", "2");
    region.readAt(40, READ_COMMITTED).finds("a", "1");
    assertThat(region.readAt(40, READ_COMMITTED).scan()).isEqualTo("a=1");
    assertThat(region.readAt(40, READ_COMMITTED).scanBackward()).isEqualTo("a=1");
  }

  @Test
  void rcCheckTsRejectsNewerVersionsAndLocks() {
    region.txn(10).prewrites("a", "1", "b", "1").commitsAt(20);
    region.readAt(20, READ_COMMITTED_CHECKED).finds("a", "1");
    region.readAt(19, READ_COMMITTED_CHECKED).finds("a", "newer 20");
    assertThat(region.readAt(19, READ_COMMITTED_CHECKED).scan()).isEqualTo("a=newer 20 b=newer 20");
    region.txn(50).prewrites("b", "2");
    region.readAt(40, READ_COMMITTED_CHECKED).finds("a", "1").finds("b", "to come from 50");
    assertThat(region.readAt(40, READ_COMMITTED_CHECKED).scanBackward())
        .isEqualTo("b=to come from 50 a=1");
  }

  @Test
  void forwardAndBackwardScansHandleLocksAndLongValues() {
    var big = "x".repeat(300);
    region.txn(10).prewrites("a", "1", "b", big, "c", "3", "d", "4").commitsAt(20);
    region.txn(30).delete("c").prewrites().commitsAt(40);
    region.txn(50).prewrites("aa", "5", "d", "6");
    var at = region.readAt(45);
    assertThat(at.scan()).isEqualTo("a=1 b=" + big + " d=4");
    assertThat(at.scanBackward()).isEqualTo("d=4 b=" + big + " a=1");
    var later = region.readAt(60);
    assertThat(later.scan()).isEqualTo("a=1 aa=locked by 50 b=" + big + " d=locked by 50");
    assertThat(later.scanBackward()).isEqualTo("d=locked by 50 b=" + big + " aa=locked by 50 a=1");
    var middle = new KeyRange(SingleRegionStore.stored("aa"), SingleRegionStore.stored("d"));
    assertThat(at.scan(middle, true)).isEqualTo("b=" + big);
    assertThat(at.scan(middle, false)).isEqualTo("b=" + big);
  }

  @Test
  void manyVersionsAreReadAtEveryTimestamp() {
    for (long i = 1; i <= 40; i++) {
      region.txn(10 * i).prewrites("a", "a" + i, "b", "b" + i).commitsAt(10 * i + 5);
    }
    for (long i = 1; i <= 40; i++) {
      var at = region.readAt(10 * i + 7);
      at.finds("a", "a" + i).finds("b", "b" + i);
      assertThat(at.scan()).isEqualTo("a=a%d b=b%d".formatted(i, i));
      assertThat(at.scanBackward()).isEqualTo("b=b%d a=a%d".formatted(i, i));
    }
  }

  @Test
  void lastChangeSkipsManyLockOnlyRecords() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    for (long i = 3; i <= 30; i++) {
      region.txn(10 * i).lock("a").prewrites().commitsAt(10 * i + 5);
    }
    byte[] last =
        region.kv.engine.get(
            ColumnFamily.WRITE, StoredKeys.version(SingleRegionStore.stored("a"), 305));
    assertThat(last).isNotNull();
    assertThat(WriteRecord.decode(new byte[8], Objects.requireNonNull(last)).lastChange())
        .isEqualTo(new LastChange(20, 28));
    region.readAt(400).finds("a", "1");
    region.readAt(100).finds("a", "1");
    assertThat(region.readAt(400).scan()).isEqualTo("a=1");
  }

  @Test
  void missingLastChangeDoesNotExposeOlderVersions() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    var address =
        WriteRecord.of(WriteRecord.Kind.LOCK, 50, null).withLastChange(new LastChange(30, 20));
    region.putRaw(
        ColumnFamily.WRITE,
        StoredKeys.version(SingleRegionStore.stored("a"), 60),
        address.encode());
    region.readAt(70).findsNothing("a");
    assertThat(region.readAt(70).scan()).isEmpty();
  }

  @Test
  void recordIsInvisibleFromItsGcFence() {
    var put =
        WriteRecord.of(WriteRecord.Kind.PUT, 10, new byte[] {'1'}).withOverlappedRollback(30L);
    region.putRaw(
        ColumnFamily.WRITE, StoredKeys.version(SingleRegionStore.stored("a"), 20), put.encode());
    region.readAt(29).finds("a", "1");
    region.readAt(30).findsNothing("a");
    assertThat(region.readAt(29).scan()).isEqualTo("a=1");
    assertThat(region.readAt(30).scan()).isEmpty();
    region.txn(40).insert("a", "2").prewrites().commitsAt(50);
  }

  @Test
  void aReaderOfSeveralKeysMissesNothingThatWasCommittedBeforeItBegan() {
    region.txn(10).prewrites("a", "1").commitsAt(20);
    region.txn(30).prewrites("b", "2");
    try (var read =
        new PointGetter(
            region.kv.engine, region.memory, region.newest, MvccReadOptions.snapshot(50))) {
      read.get(SingleRegionStore.stored("a"));
      // A commit can get its ts before the reader's and write its records afterwards.
      region.txn(30).commitsAt(40, "b");
      assertThat(read.get(SingleRegionStore.stored("b"))).isInstanceOf(GetResult.Value.class);
    }
  }
}

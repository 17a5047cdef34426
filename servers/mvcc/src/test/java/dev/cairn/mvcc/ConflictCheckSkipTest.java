package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.WriteCommand;
import dev.cairn.mvcc.record.StoredKeys;
import dev.cairn.mvcc.record.WriteRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The latest write cache skips conflict checks only for keys not written since the start ts.
final class ConflictCheckSkipTest {
  private static final byte[] UNREADABLE = {'?'};

  private final SingleRegionStore region = new SingleRegionStore();

  /// PD's timestamp at the first write record.
  ConflictCheckSkipTest() {
    region.pdTimestamp = at(10);
  }

  private static long at(long millis) {
    return Timestamps.ofMillis(millis);
  }

  /// Commits another key in one phase, which also syncs max_ts with PD.
  private void begins() {
    region.txn(at(11)).inOnePhase().prewrites("other", "1");
  }

  private static byte[] version(String key, long timestamp) {
    return StoredKeys.version(SingleRegionStore.stored(key), timestamp);
  }

  @Test
  void oldRecordsAreNotRead() {
    region.pdTimestamp = null;
    region.putRaw(ColumnFamily.WRITE, version("a", at(5)), UNREADABLE);
    region.putRaw(ColumnFamily.WRITE, version("b", at(5)), UNREADABLE);
    assertThat(region.txn(at(20)).put("a", "1").prewriteError()).contains("has an unknown tag");
    region.pdTimestamp = at(10);
    begins();
    region.txn(at(20)).prewrites("a", "1");
    assertThat(region.txn(at(20)).insert("b", "1").prewriteError()).contains("has an unknown tag");
  }

  @Test
  void transactionFromBeforeTheLeaderChangeIsChecked() {
    region.txn(at(8)).prewrites("a", "theirs").commitsAt(at(9));
    region.failOver();
    begins();
    assertThat(region.txn(at(7)).put("a", "1").prewriteError()).contains("conflict");
  }

  @Test
  void laterCommitsAndRollbacksAreFound() {
    begins();
    region.txn(at(20)).prewrites("a", "theirs").commitsAt(at(40));
    assertThat(region.txn(at(30)).put("a", "1").prewriteError()).contains("conflict");
    region.txn(at(50)).rollsBack("b");
    assertThat(region.txn(at(50)).put("b", "1").prewriteError()).contains("conflict");
  }

  @Test
  void importedVersionsAreFound() {
    begins();
    var record = WriteRecord.of(WriteRecord.Kind.PUT, at(40), new byte[] {'1'});
    var load = new Mutation.Put(ColumnFamily.WRITE, version("a", at(40)), record.encode());
    region.kv.write(SingleRegionStore.CONTEXT, new WriteCommand.Mutate(List.of(load)), _ -> {});
    assertThat(region.txn(at(30)).put("a", "1").prewriteError()).contains("conflict");
  }

  @Test
  void aCommitAheadOfPdIsStillAConflictAfterARestart() {
    region.txn(at(8)).prewrites("a", "theirs").commitsAt(at(30_000));
    region.failOver();
    begins();
    assertThat(region.txn(at(20)).put("a", "1").prewriteError()).contains("conflict");
  }
}

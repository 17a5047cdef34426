package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.tso.Timestamps;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.mvcc.record.StoredKeys;
import kvproto.kvrpcpb.Action;
import kvproto.kvrpcpb.Assertion;
import kvproto.kvrpcpb.AssertionLevel;
import org.junit.jupiter.api.Test;

/// Pipelined transactions, which flush writes while they run.
final class FlushTest {
  private static final long START = Timestamps.ofMillis(1_000);
  private static final String LONG = "v".repeat(300);

  private final SingleRegionStore region = new SingleRegionStore();
  private final TestTxn txn = region.txn(START).with(one -> one.setLockTtl(100));

  @Test
  void flushedWritesAreReadableByTheTransactionAndVisibleAfterCommit() {
    txn.put("a", "1").put("b", LONG).flushes(1);
    txn.delete("c").flushes(2);
    assertThat(txn.written("a")).isEqualTo("1");
    assertThat(txn.written("b")).isEqualTo(LONG);
    assertThat(txn.written("c")).isEqualTo("gone");
    assertThat(txn.written("d")).isEqualTo("nothing");
    assertThat(region.txn(START + 1).written("a")).isEqualTo("nothing");
    region.readAt(START + 5).isBlocked("b", START);
    txn.commitsAt(START + 9, "a");
    assertThat(txn.resolve(START + 9, "b", "c")).isEmpty();
    region.readAt(START + 9).finds("a", "1").finds("b", LONG).findsNothing("c");
  }

  @Test
  void highestGenerationWinsInAnyOrder() {
    txn.put("a", LONG).flushes(1);
    txn.put("a", "third").flushes(3);
    txn.put("a", LONG + LONG).flushes(2);
    txn.put("a", "again").flushes(3);
    assertThat(txn.written("a")).isEqualTo("third");
    byte[] version = StoredKeys.version(SingleRegionStore.stored("a"), START);
    assertThat(region.kv.engine.get(ColumnFamily.DEFAULT, version)).isNull();
    txn.commitsAt(START + 9, "a");
    region.readAt(START + 9).finds("a", "third");
  }

  @Test
  void generationZeroIsRejected() {
    assertThat(txn.put("a", "1").flush(0)).contains("must be at least 1");
    assertThat(region.lockOn("a")).isNull();
  }

  @Test
  void constraintsSeeEarlierFlushes() {
    region.txn(5).prewrites("a", "old", "b", "old").commitsAt(6);
    txn.delete("a").put("c", "1").flushes(1);
    assertThat(txn.insert("c", "2").flush(2)).isEqualTo("c exists");
    assertThat(txn.insert("b", "2").flush(2)).isEqualTo("b exists");
    txn.insert("a", "2").flushes(2);
    assertThat(txn.written("a")).isEqualTo("2");
  }

  @Test
  void assertionIsCheckedOnlyInTheFirstFlush() {
    txn.with(one -> one.setAssertionLevel(AssertionLevel.Strict));
    assertThat(txn.put("a", "1").withAssertion(Assertion.Exist).flush(1)).startsWith("not Exist");
    txn.put("a", "1").withAssertion(Assertion.NotExist).flushes(1);
    txn.put("a", "2").withAssertion(Assertion.Exist).flushes(2);
  }

  @Test
  void flushConflictsLikeAnyPrewrite() {
    region.txn(START + 2).prewrites("a", "other");
    assertThat(txn.put("a", "1").put("b", "1").flush(1)).isEqualTo("locked by " + (START + 2));
    assertThat(region.lockOn("b")).isNull();
    region.txn(START + 3).prewrites("c", "other").commitsAt(START + 4);
    assertThat(txn.put("c", "1").flush(1)).startsWith("Optimistic conflict");
  }

  @Test
  void laterFlushKeepsAPushedMinCommitTs() {
    txn.put("a", "1").flushes(1);
    long reader = START + 50;
    var status = txn.status("a", ask -> ask.setCallerStartTs(reader).setCurrentTs(reader));
    assertThat(status.getAction()).isEqualTo(Action.MinCommitTSPushed);
    txn.put("a", "2").flushes(2);
    assertThat(txn.commit(reader, "a")).isEqualTo("not before " + (reader + 1));
    txn.commitsAt(reader + 1, "a");
  }

  @Test
  void flushOfARolledBackKeyIsRejected() {
    txn.put("a", "1").put("b", "1").flushes(1);
    var late = Timestamps.ofMillis(2_000);
    var status = txn.status("a", ask -> ask.setCurrentTs(late));
    assertThat(status.getAction()).isEqualTo(Action.TTLExpireRollback);
    assertThat(txn.resolve(0, "b")).isEmpty();
    assertThat(txn.put("b", "2").flush(2)).startsWith("SelfRolledBack");
    assertThat(txn.put("a", "2").flush(2)).startsWith("SelfRolledBack");
  }
}

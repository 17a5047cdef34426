package dev.cairn.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cairn.base.bytes.KeyRange;
import dev.cairn.engine.ColumnFamily;
import dev.cairn.engine.replicated.Mutation;
import dev.cairn.engine.replicated.RegionError;
import dev.cairn.mvcc.command.TxnDecisions;
import dev.cairn.mvcc.record.RecordException;
import dev.cairn.mvcc.record.StoredKeys;
import java.util.List;
import java.util.Map;
import kvproto.kvrpcpb.ResolveLockResponse;
import org.junit.jupiter.api.Test;

/// Invalid requests and corrupt records.
final class BadInputTest {
  private static final byte[] NONSENSE = {'?', 1, 2};

  private final SingleRegionStore region = new SingleRegionStore();

  @Test
  void corruptLockIsReportedAndLeftUnchanged() {
    byte[] place = SingleRegionStore.stored("a").bytes();
    region.putRaw(ColumnFamily.LOCK, place, NONSENSE);
    var txn = region.txn(10).put("a", "1");
    assertThat(txn.prewriteError()).contains("lock at ‹a").contains("has an unknown tag");
    assertThat(txn.commit(20)).contains("lock at ‹a");
    assertThat(txn.rollBack()).contains("lock at ‹a");
    assertThat(txn.resolve(0, "a")).contains("lock at ‹a");
    assertThat(txn.cleanUp("a", 0)).contains("lock at ‹a");
    assertThat(txn.heartbeat("a", 9)).contains("lock at ‹a");
    assertThat(txn.lockError("a")).contains("lock at ‹a");
    assertThat(KeyErrorText.of(txn.status("a", ask -> ask.setRollbackIfNotExist(true)).getError()))
        .contains("lock at ‹a");
    assertThatThrownBy(() -> region.readAt(10).get("a")).isInstanceOf(RecordException.class);
    assertThatThrownBy(() -> region.readAt(10).scan()).isInstanceOf(RecordException.class);
    assertThat(region.kv.engine.get(ColumnFamily.LOCK, place)).isEqualTo(NONSENSE);
    region.txn(10).prewrites("b", "1");
  }

  @Test
  void corruptLockDoesNotBlockResolvingOthers() {
    region.putRaw(ColumnFamily.LOCK, SingleRegionStore.stored("a").bytes(), NONSENSE);
    region.txn(10).prewrites("b", "1");
    assertThat(resolveAll().get().hasError()).isFalse();
    region.readAt(30).finds("b", "1");
    assertThat(region.txn(10).resolve(20, "a")).contains("lock at ‹a");
  }

  @Test
  void emptyLockScanOfARegionBeingDeletedIsRejected() {
    region.kv.change = new RegionError.RegionNotFound(1);
    assertThat(resolveAll().regionError()).isEqualTo(region.kv.change);
  }

  private PendingResponse<ResolveLockResponse> resolveAll() {
    var response = new PendingResponse<ResolveLockResponse>();
    new RegionLockResolver(region.kv, region.transactions)
        .resolve(
            SingleRegionStore.CONTEXT,
            Map.of(10L, 20L),
            new TxnDecisions(TxnDecisions.Trust.VERIFIED),
            response::complete);
    region.thread.runReady();
    return response;
  }

  @Test
  void corruptWriteRecordIsReportedAndLeftUnchanged() {
    byte[] place = StoredKeys.version(SingleRegionStore.stored("a"), 7);
    region.putRaw(ColumnFamily.WRITE, place, NONSENSE);
    assertThat(region.txn(10).put("a", "1").prewriteError()).contains("write record at ‹a");
    assertThat(region.txn(5).cleanUp("a", 0)).contains("write record at ‹a");
    assertThatThrownBy(() -> region.readAt(10).get("a")).isInstanceOf(RecordException.class);
    assertThat(region.kv.engine.get(ColumnFamily.WRITE, place)).isEqualTo(NONSENSE);
  }

  @Test
  void missingValueIsAnErrorAndNotEmpty() {
    region.txn(10).prewrites("a", "x".repeat(300)).commitsAt(20);
    region.kv.put(
        List.of(
            new Mutation.Delete(
                ColumnFamily.DEFAULT, StoredKeys.version(SingleRegionStore.stored("a"), 10))));
    assertThatThrownBy(() -> region.readAt(30).get("a"))
        .isInstanceOf(RecordException.class)
        .hasMessageContaining("with start_ts 10 is missing");
  }

  @Test
  void aKeyOutsideOfTheRegionIsRefused() {
    region.kv.range = new KeyRange(SingleRegionStore.stored("b"), SingleRegionStore.stored("c"));
    var response = region.txn(10).put("b", "1").put("c", "1").sendPrewrite();
    assertThat(response.regionError()).isInstanceOf(RegionError.KeyNotInRegion.class);
    assertThat(region.lockOn("b")).isNull();
    region.txn(10).prewrites("b", "1");
  }

  @Test
  void writeBasedOnAnEarlierTermIsRejected() {
    region.kv.holdWrites();
    var prewrite = region.txn(10).put("a", "1").sendPrewrite();
    region.kv.regainLeadership();
    region.applyWrites();
    assertThat(prewrite.regionError()).isInstanceOf(RegionError.StaleCommand.class);
    assertThat(region.lockOn("a")).isNull();
    region.txn(10).prewrites("a", "1");
  }

  @Test
  void latchesSerializeCommandsOnTheSameKey() {
    region.kv.holdWrites();
    var first = region.txn(10).put("a", "1").sendPrewrite();
    var second = region.txn(20).put("a", "2").sendPrewrite();
    var other = region.txn(20).put("b", "2").sendPrewrite();
    assertThat(second.isPending()).isTrue();
    region.applyWrites();
    assertThat(first.get().getErrorsList()).isEmpty();
    assertThat(TestTxn.describe(second.get().getErrorsList())).isEqualTo("locked by 10");
    assertThat(other.get().getErrorsList()).isEmpty();
  }
}

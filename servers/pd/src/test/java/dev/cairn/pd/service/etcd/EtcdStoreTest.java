package dev.cairn.pd.service.etcd;

import static dev.cairn.pd.service.etcd.EtcdFixture.bytes;
import static dev.cairn.pd.service.etcd.EtcdFixture.deleteAllRequest;
import static dev.cairn.pd.service.etcd.EtcdFixture.deleteRequest;
import static dev.cairn.pd.service.etcd.EtcdFixture.isMissing;
import static dev.cairn.pd.service.etcd.EtcdFixture.op;
import static dev.cairn.pd.service.etcd.EtcdFixture.putRequest;
import static dev.cairn.pd.service.etcd.EtcdFixture.rangeAll;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.UnaryOperator;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.Compare.CompareResult;
import kvproto.etcdserverpb.Compare.CompareTarget;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeRequest.SortOrder;
import kvproto.etcdserverpb.RangeRequest.SortTarget;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The semantics of etcd's KV API.
final class EtcdStoreTest {
  private final EtcdFixture etcd = new EtcdFixture();

  @Test
  void everyChangeIsTheNextRevisionAndTheFirstIsTwo() {
    assertThat(etcd.put("a", "1")).isEqualTo(2);
    assertThat(etcd.put("a", "1")).isEqualTo(3);
    assertThat(etcd.delete(deleteRequest("a")).message().getHeader().getRevision()).isEqualTo(4);
    assertThat(etcd.delete(deleteRequest("a")).message().getHeader().getRevision()).isEqualTo(4);
  }

  @Test
  void keyTracksCreateRevisionModRevisionAndVersion() {
    etcd.put("a", "1");
    etcd.put("b", "1");
    etcd.put("a", "2");
    assertThat(etcd.get("a")).isEqualTo(pair("a", "2", 2, 4, 2));
    etcd.delete(deleteRequest("a"));
    assertThat(etcd.get("a")).isNull();
    etcd.put("a", "3");
    assertThat(etcd.get("a")).isEqualTo(pair("a", "3", 6, 6, 1));
  }

  @Test
  void aLogBackupTaskOfBrIsRefusedWhileOtherToolsFindNone() {
    var list =
        RangeRequest.newBuilder()
            .setKey(bytes("/tidb/br-stream/info/"))
            .setRangeEnd(bytes("/tidb/br-stream/info0"));
    assertThat(EtcdRequestValidator.validate(list.build())).isNull();
    assertThat(EtcdRequestValidator.validate(list.setLimit(1).build()))
        .isEqualTo(EtcdError.BR_LOG_TASK);
    var put = PutRequest.newBuilder().setKey(bytes("/tidb/br-stream/info/task"));
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put));
    assertThat(EtcdRequestValidator.validate(txn.build())).isEqualTo(EtcdError.BR_LOG_TASK);
    assertThat(EtcdError.BR_LOG_TASK.text()).contains("cairn log");
  }

  @Test
  void olderRevisionsCanBeRead() {
    etcd.put("a", "1");
    etcd.put("b", "1");
    etcd.delete(deleteAllRequest());
    etcd.put("a", "2");
    assertThat(etcd.allAt(1)).isEmpty();
    assertThat(etcd.allAt(2)).containsExactly("a=1");
    assertThat(etcd.allAt(3)).containsExactly("a=1", "b=1");
    assertThat(etcd.allAt(4)).isEmpty();
    assertThat(etcd.allAt(5)).containsExactly("a=2");
    assertThat(etcd.range(rangeAll().setRevision(6)).refusal())
        .isEqualTo(EtcdError.FUTURE_REVISION);
  }

  @Test
  void rangeIsFilteredSortedAndLimitedButCountsAllKeys() {
    etcd.put("a", "3");
    etcd.put("b", "2");
    etcd.put("c", "1");
    etcd.put("d", "0");
    var request =
        rangeAll()
            .setMinModRevision(3)
            .setSortTarget(SortTarget.VALUE)
            .setSortOrder(SortOrder.DESCEND)
            .setLimit(2);
    var response = etcd.range(request).message();
    assertThat(response.getKvsList()).extracting(EtcdFixture::text).containsExactly("b=2", "c=1");
    assertThat(response.getMore()).isTrue();
    assertThat(response.getCount()).isEqualTo(4);
  }

  @Test
  void rangeIsHalfOpenUnboundedOrASingleKey() {
    List.of("a", "a1", "b", "c").forEach(key -> etcd.put(key, ""));
    assertThat(keys(request -> request.setRangeEnd(bytes("b")))).containsExactly("a", "a1");
    assertThat(keys(request -> request.setRangeEnd(EtcdFixture.ALL)))
        .containsExactly("a", "a1", "b", "c");
    assertThat(keys(request -> request)).containsExactly("a");
    assertThat(keys(request -> request.setKey(bytes("c")).setRangeEnd(bytes("b")))).isEmpty();
  }

  @Test
  void txnTakesOneBranchInOneRevision() {
    var once =
        TxnRequest.newBuilder()
            .addCompare(isMissing("a"))
            .addSuccess(op(putRequest("a", "mine")))
            .addSuccess(op(putRequest("b", "mine")))
            .addFailure(op(RangeRequest.newBuilder().setKey(bytes("a"))));
    var first = etcd.txn(once).message();
    assertThat(first.getSucceeded()).isTrue();
    assertThat(first.getHeader().getRevision()).isEqualTo(2);
    assertThat(etcd.get("b")).isEqualTo(pair("b", "mine", 2, 2, 1));

    var second = etcd.txn(once).message();
    assertThat(second.getSucceeded()).isFalse();
    assertThat(second.getHeader().getRevision()).isEqualTo(2);
    assertThat(second.getResponses(0).getResponseRange().getKvs(0).getValue())
        .isEqualTo(bytes("mine"));
  }

  @Test
  void operationsSeeEarlierOnesButComparisonsDoNot() {
    var inner =
        TxnRequest.newBuilder().addCompare(isMissing("a")).addSuccess(op(putRequest("b", "2")));
    var response =
        etcd.txn(
                TxnRequest.newBuilder()
                    .addSuccess(op(putRequest("a", "1")))
                    .addSuccess(op(inner))
                    .addSuccess(op(rangeAll())))
            .message();
    assertThat(response.getResponses(1).getResponseTxn().getSucceeded()).isTrue();
    assertThat(response.getResponses(2).getResponseRange().getKvsList())
        .extracting(EtcdFixture::text)
        .containsExactly("a=1", "b=2");
  }

  @Test
  void aComparisonHoldsForEveryPairOfItsRangeAndNoValueEqualsAMissingOne() {
    etcd.put("a", "1");
    etcd.put("b", "2");
    var value = Compare.newBuilder().setKey(bytes("a")).setTarget(CompareTarget.VALUE);
    assertThat(holds(value.setValue(bytes("1")))).isTrue();
    assertThat(holds(value.setRangeEnd(EtcdFixture.ALL))).isFalse();
    assertThat(holds(value.setValue(bytes("3")).setResult(CompareResult.LESS))).isTrue();
    assertThat(holds(value.setKey(bytes("x")).setResult(CompareResult.NOT_EQUAL))).isFalse();
    assertThat(holds(isMissing("x"))).isTrue();
  }

  @Test
  void duplicateKeysAreRejectedOnAnyBranch() {
    var put = op(putRequest("b", ""));
    var either = op(TxnRequest.newBuilder().addSuccess(put).addFailure(put));
    var deletion = op(deleteRequest("a").setRangeEnd(bytes("c")));
    assertThat(refusal(put, put)).isEqualTo(EtcdError.DUPLICATE_KEY);
    assertThat(refusal(put, deletion)).isEqualTo(EtcdError.DUPLICATE_KEY);
    assertThat(refusal(either, put)).isEqualTo(EtcdError.DUPLICATE_KEY);
    assertThat(refusal(either, either)).isEqualTo(EtcdError.DUPLICATE_KEY);
    assertThat(refusal(deletion, either)).isEqualTo(EtcdError.DUPLICATE_KEY);
    assertThat(refusal(deletion, deletion, op(deleteRequest("b")))).isNull();
    assertThat(refusal(either, op(putRequest("c", "")), deletionOf("a", "b"))).isNull();
    assertThat(refusal(deletionOf("a", "b"), deletionOf("c", "d"), deletionOf("b", "c"), put))
        .isEqualTo(EtcdError.DUPLICATE_KEY);
  }

  @Test
  void errorsAreCheckedInOrderAndChangeNothing() {
    assertThat(etcd.put(putRequest("", "1")).refusal()).isEqualTo(EtcdError.NO_KEY);
    assertThat(etcd.put(putRequest("a", "1").setIgnoreValue(true)).refusal())
        .isEqualTo(EtcdError.VALUE_GIVEN);
    assertThat(etcd.put(putRequest("a", "").setIgnoreValue(true)).refusal())
        .isEqualTo(EtcdError.KEY_NOT_FOUND);
    assertThat(etcd.put(putRequest("a", "1").setLease(9)).refusal())
        .isEqualTo(EtcdError.LEASE_NOT_FOUND);
    assertThat(refusal(op(putRequest("a", "1")), op(rangeAll().setRevision(5))))
        .isEqualTo(EtcdError.FUTURE_REVISION);
    var many = TxnRequest.newBuilder();
    for (int i = 0; i <= EtcdRequestValidator.OPERATIONS_MAX; i++) {
      many.addSuccess(op(putRequest("" + i, "")));
    }
    assertThat(etcd.txn(many).refusal()).isEqualTo(EtcdError.TOO_MANY_OPERATIONS);
    assertThat(
            etcd.put(putRequest("a", "x".repeat(EtcdRequestValidator.REQUEST_BYTES_MAX))).refusal())
        .isEqualTo(EtcdError.REQUEST_TOO_LARGE);
    assertThat(etcd.put("a", "1")).isEqualTo(2);
  }

  @Test
  void aPutCanKeepTheValue() {
    etcd.put("a", "1");
    etcd.put(putRequest("a", "").setIgnoreValue(true));
    assertThat(etcd.get("a")).isEqualTo(pair("a", "1", 2, 3, 2));
  }

  @Test
  void compactionDropsHistoryButKeepsCurrentValues() {
    etcd.put("a", "1");
    etcd.put("b", "1");
    etcd.put("a", "2");
    etcd.delete(deleteRequest("b"));
    etcd.put("c", "1");
    assertThat(etcd.compact(7)).isEqualTo(EtcdError.FUTURE_REVISION);
    assertThat(etcd.compact(4)).isNull();
    assertThat(etcd.compact(4)).isEqualTo(EtcdError.COMPACTED);
    assertThat(etcd.range(rangeAll().setRevision(3)).refusal()).isEqualTo(EtcdError.COMPACTED);
    assertThat(etcd.allAt(4)).containsExactly("a=2", "b=1");
    assertThat(etcd.allAt(6)).containsExactly("a=2", "c=1");
  }

  private boolean holds(Compare.Builder compare) {
    return etcd.txn(TxnRequest.newBuilder().addCompare(compare)).message().getSucceeded();
  }

  private @Nullable EtcdError refusal(RequestOp.Builder... steps) {
    var txn = TxnRequest.newBuilder();
    for (var each : steps) {
      txn.addSuccess(each);
    }
    return etcd.txn(txn).refusal();
  }

  private static RequestOp.Builder deletionOf(String from, String to) {
    return op(deleteRequest(from).setRangeEnd(bytes(to)));
  }

  private List<String> keys(UnaryOperator<RangeRequest.Builder> range) {
    var request = range.apply(RangeRequest.newBuilder().setKey(bytes("a")).setKeysOnly(true));
    return etcd.range(request).message().getKvsList().stream()
        .map(pair -> pair.getKey().toStringUtf8())
        .toList();
  }

  private static KeyValue pair(
      String key, String value, long createRevision, long modRevision, long version) {
    return KeyValue.newBuilder()
        .setKey(bytes(key))
        .setValue(bytes(value))
        .setCreateRevision(createRevision)
        .setModRevision(modRevision)
        .setVersion(version)
        .build();
  }
}

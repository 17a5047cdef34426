package dev.cairn.pd.revisions;

import static dev.cairn.pd.revisions.Story.bytes;
import static dev.cairn.pd.revisions.Story.deleting;
import static dev.cairn.pd.revisions.Story.deletingAll;
import static dev.cairn.pd.revisions.Story.everything;
import static dev.cairn.pd.revisions.Story.isMissing;
import static dev.cairn.pd.revisions.Story.putting;
import static dev.cairn.pd.revisions.Story.step;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.UnaryOperator;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.Compare.CompareResult;
import kvproto.etcdserverpb.Compare.CompareTarget;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeRequest.SortOrder;
import kvproto.etcdserverpb.RangeRequest.SortTarget;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The semantics of etcd's KV API.
final class RevisionsTest {
  private final Story story = new Story();

  @Test
  void everyChangeIsTheNextRevisionAndTheFirstIsTwo() {
    assertThat(story.put("a", "1")).isEqualTo(2);
    assertThat(story.put("a", "1")).isEqualTo(3);
    assertThat(story.delete(deleting("a")).message().getHeader().getRevision()).isEqualTo(4);
    assertThat(story.delete(deleting("a")).message().getHeader().getRevision()).isEqualTo(4);
  }

  @Test
  void aPairKnowsWhenItWasMadeWhenItWasChangedAndHowOften() {
    story.put("a", "1");
    story.put("b", "1");
    story.put("a", "2");
    assertThat(story.get("a")).isEqualTo(pair("a", "2", 2, 4, 2));
    story.delete(deleting("a"));
    assertThat(story.get("a")).isNull();
    story.put("a", "3");
    assertThat(story.get("a")).isEqualTo(pair("a", "3", 6, 6, 1));
  }

  @Test
  void thePastCanBeReadAsItWas() {
    story.put("a", "1");
    story.put("b", "1");
    story.delete(deletingAll());
    story.put("a", "2");
    assertThat(story.allAt(1)).isEmpty();
    assertThat(story.allAt(2)).containsExactly("a=1");
    assertThat(story.allAt(3)).containsExactly("a=1", "b=1");
    assertThat(story.allAt(4)).isEmpty();
    assertThat(story.allAt(5)).containsExactly("a=2");
    assertThat(story.range(everything().setRevision(6)).refusal())
        .isEqualTo(Refusal.FUTURE_REVISION);
  }

  @Test
  void aRangeIsFilteredThenSortedThenCutAndItsCountIsThatOfAll() {
    story.put("a", "3");
    story.put("b", "2");
    story.put("c", "1");
    story.put("d", "0");
    var request =
        everything()
            .setMinModRevision(3)
            .setSortTarget(SortTarget.VALUE)
            .setSortOrder(SortOrder.DESCEND)
            .setLimit(2);
    var answer = story.range(request).message();
    assertThat(answer.getKvsList()).extracting(Story::text).containsExactly("b=2", "c=1");
    assertThat(answer.getMore()).isTrue();
    assertThat(answer.getCount()).isEqualTo(4);
  }

  @Test
  void aRangeEndsBeforeItsEndOrNeverOrIsOneKey() {
    List.of("a", "a1", "b", "c").forEach(key -> story.put(key, ""));
    assertThat(keys(request -> request.setRangeEnd(bytes("b")))).containsExactly("a", "a1");
    assertThat(keys(request -> request.setRangeEnd(Story.ALL)))
        .containsExactly("a", "a1", "b", "c");
    assertThat(keys(request -> request)).containsExactly("a");
    assertThat(keys(request -> request.setKey(bytes("c")).setRangeEnd(bytes("b")))).isEmpty();
  }

  @Test
  void aTransactionGoesOneWayOrTheOtherAndIsOneRevision() {
    var once =
        TxnRequest.newBuilder()
            .addCompare(isMissing("a"))
            .addSuccess(step(putting("a", "mine")))
            .addSuccess(step(putting("b", "mine")))
            .addFailure(step(RangeRequest.newBuilder().setKey(bytes("a"))));
    var first = story.txn(once).message();
    assertThat(first.getSucceeded()).isTrue();
    assertThat(first.getHeader().getRevision()).isEqualTo(2);
    assertThat(story.get("b")).isEqualTo(pair("b", "mine", 2, 2, 1));

    var second = story.txn(once).message();
    assertThat(second.getSucceeded()).isFalse();
    assertThat(second.getHeader().getRevision()).isEqualTo(2);
    assertThat(second.getResponses(0).getResponseRange().getKvs(0).getValue())
        .isEqualTo(bytes("mine"));
  }

  @Test
  void aStepSeesThoseBeforeItButNoComparisonDoes() {
    var inner =
        TxnRequest.newBuilder().addCompare(isMissing("a")).addSuccess(step(putting("b", "2")));
    var answer =
        story
            .txn(
                TxnRequest.newBuilder()
                    .addSuccess(step(putting("a", "1")))
                    .addSuccess(step(inner))
                    .addSuccess(step(everything())))
            .message();
    assertThat(answer.getResponses(1).getResponseTxn().getSucceeded()).isTrue();
    assertThat(answer.getResponses(2).getResponseRange().getKvsList())
        .extracting(Story::text)
        .containsExactly("a=1", "b=2");
  }

  @Test
  void aComparisonHoldsForEveryPairOfItsRangeAndNoValueEqualsAMissingOne() {
    story.put("a", "1");
    story.put("b", "2");
    var value = Compare.newBuilder().setKey(bytes("a")).setTarget(CompareTarget.VALUE);
    assertThat(holds(value.setValue(bytes("1")))).isTrue();
    assertThat(holds(value.setRangeEnd(Story.ALL))).isFalse();
    assertThat(holds(value.setValue(bytes("3")).setResult(CompareResult.LESS))).isTrue();
    assertThat(holds(value.setKey(bytes("x")).setResult(CompareResult.NOT_EQUAL))).isFalse();
    assertThat(holds(isMissing("x"))).isTrue();
  }

  @Test
  void noKeyIsTouchedTwiceWhicheverWayItGoes() {
    var put = step(putting("b", ""));
    var either = step(TxnRequest.newBuilder().addSuccess(put).addFailure(put));
    var deletion = step(deleting("a").setRangeEnd(bytes("c")));
    assertThat(refusal(put, put)).isEqualTo(Refusal.DUPLICATE_KEY);
    assertThat(refusal(put, deletion)).isEqualTo(Refusal.DUPLICATE_KEY);
    assertThat(refusal(either, put)).isEqualTo(Refusal.DUPLICATE_KEY);
    assertThat(refusal(either, either)).isEqualTo(Refusal.DUPLICATE_KEY);
    assertThat(refusal(deletion, either)).isEqualTo(Refusal.DUPLICATE_KEY);
    assertThat(refusal(deletion, deletion, step(deleting("b")))).isNull();
    assertThat(refusal(either, step(putting("c", "")), deletionOf("a", "b"))).isNull();
    assertThat(refusal(deletionOf("a", "b"), deletionOf("c", "d"), deletionOf("b", "c"), put))
        .isEqualTo(Refusal.DUPLICATE_KEY);
  }

  @Test
  void whatIsWrongIsRefusedInTheRightOrderAndChangesNothing() {
    assertThat(story.put(putting("", "1")).refusal()).isEqualTo(Refusal.NO_KEY);
    assertThat(story.put(putting("a", "1").setIgnoreValue(true)).refusal())
        .isEqualTo(Refusal.VALUE_GIVEN);
    assertThat(story.put(putting("a", "").setIgnoreValue(true)).refusal())
        .isEqualTo(Refusal.KEY_NOT_FOUND);
    assertThat(story.put(putting("a", "1").setLease(9)).refusal())
        .isEqualTo(Refusal.LEASE_NOT_FOUND);
    assertThat(refusal(step(putting("a", "1")), step(everything().setRevision(5))))
        .isEqualTo(Refusal.FUTURE_REVISION);
    var many = TxnRequest.newBuilder();
    for (int i = 0; i <= Shapes.OPERATIONS_MAX; i++) {
      many.addSuccess(step(putting("" + i, "")));
    }
    assertThat(story.txn(many).refusal()).isEqualTo(Refusal.TOO_MANY_OPERATIONS);
    assertThat(story.put(putting("a", "x".repeat(Shapes.REQUEST_BYTES_MAX))).refusal())
        .isEqualTo(Refusal.REQUEST_TOO_LARGE);
    assertThat(story.put("a", "1")).isEqualTo(2);
  }

  @Test
  void aPutCanKeepTheValue() {
    story.put("a", "1");
    story.put(putting("a", "").setIgnoreValue(true));
    assertThat(story.get("a")).isEqualTo(pair("a", "1", 2, 3, 2));
  }

  @Test
  void compactionForgetsThePastButNotThePresent() {
    story.put("a", "1");
    story.put("b", "1");
    story.put("a", "2");
    story.delete(deleting("b"));
    story.put("c", "1");
    assertThat(story.compact(7)).isEqualTo(Refusal.FUTURE_REVISION);
    assertThat(story.compact(4)).isNull();
    assertThat(story.compact(4)).isEqualTo(Refusal.COMPACTED);
    assertThat(story.range(everything().setRevision(3)).refusal()).isEqualTo(Refusal.COMPACTED);
    assertThat(story.allAt(4)).containsExactly("a=2", "b=1");
    assertThat(story.allAt(6)).containsExactly("a=2", "c=1");
  }

  private boolean holds(Compare.Builder compare) {
    return story.txn(TxnRequest.newBuilder().addCompare(compare)).message().getSucceeded();
  }

  private @Nullable Refusal refusal(RequestOp.Builder... steps) {
    var txn = TxnRequest.newBuilder();
    for (var each : steps) {
      txn.addSuccess(each);
    }
    return story.txn(txn).refusal();
  }

  private static RequestOp.Builder deletionOf(String from, String to) {
    return step(deleting(from).setRangeEnd(bytes(to)));
  }

  private List<String> keys(UnaryOperator<RangeRequest.Builder> range) {
    var request = range.apply(RangeRequest.newBuilder().setKey(bytes("a")).setKeysOnly(true));
    return story.range(request).message().getKvsList().stream()
        .map(pair -> pair.getKey().toStringUtf8())
        .toList();
  }

  private static KeyValue pair(String key, String value, long made, long changed, long version) {
    return KeyValue.newBuilder()
        .setKey(bytes(key))
        .setValue(bytes(value))
        .setCreateRevision(made)
        .setModRevision(changed)
        .setVersion(version)
        .build();
  }
}

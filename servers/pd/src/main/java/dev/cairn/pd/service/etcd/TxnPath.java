package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.mvccpb.KeyValue;

/// The branches that a transaction takes. All comparisons, including nested ones, are evaluated
/// against the state before the transaction.
///
/// @param succeeded whether all comparisons are true
/// @param ops the operations of the chosen branch
/// @param nested the paths of the nested transactions among them, in order
record TxnPath(boolean succeeded, List<RequestOp> ops, List<TxnPath> nested) {

  static TxnPath of(TxnRequest txn, RevisionedMap map) {
    boolean succeeded = txn.getCompareList().stream().allMatch(compare -> evaluate(compare, map));
    var ops = succeeded ? txn.getSuccessList() : txn.getFailureList();
    var nested = new ArrayList<TxnPath>();
    for (RequestOp op : ops) {
      if (op.hasRequestTxn()) {
        nested.add(of(op.getRequestTxn(), map));
      }
    }
    return new TxnPath(succeeded, ops, nested);
  }

  /// A range comparison must be true for every key. A missing key has zero for all numeric targets
  /// and fails every value comparison.
  private static boolean evaluate(Compare compare, RevisionedMap map) {
    var range = RevisionedMap.rangeOf(compare.getKey(), compare.getRangeEnd());
    var pairs = map.range(range, map.revision());
    if (pairs.isEmpty()) {
      return compare.getTarget() != Compare.CompareTarget.VALUE
          && evaluate(compare, KeyValue.getDefaultInstance());
    }
    return pairs.stream().allMatch(pair -> evaluate(compare, pair));
  }

  private static boolean evaluate(Compare compare, KeyValue pair) {
    int order =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(pair.getVersion(), compare.getVersion());
          case CREATE -> Long.compare(pair.getCreateRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(pair.getModRevision(), compare.getModRevision());
          case VALUE ->
              ByteString.unsignedLexicographicalComparator()
                  .compare(pair.getValue(), compare.getValue());
          case LEASE -> Long.compare(pair.getLease(), compare.getLease());
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case NOT_EQUAL -> order != 0;
      case UNRECOGNIZED -> true;
    };
  }
}

package dev.cairn.pd.revisions;

import com.google.protobuf.MessageLite;
import java.util.List;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import org.jspecify.annotations.Nullable;

/// Validates requests without reading the store. Each check returns the error, or null.
/// Thread-safe.
final class Shapes {
  /// The maximum length of a transaction's compare, success and failure lists. A nested transaction
  /// gets what its parent's longest list leaves.
  static final int OPERATIONS_MAX = 128;

  /// The maximum size of a write request.
  static final int REQUEST_BYTES_MAX = 3 << 19;

  private Shapes() {}

  static @Nullable Refusal of(RangeRequest request) {
    return request.getKey().isEmpty() ? Refusal.NO_KEY : null;
  }

  static @Nullable Refusal of(PutRequest request) {
    if (request.getKey().isEmpty()) {
      return Refusal.NO_KEY;
    }
    if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
      return Refusal.VALUE_GIVEN;
    }
    if (request.getIgnoreLease() && request.getLease() != 0) {
      return Refusal.LEASE_GIVEN;
    }
    return size(request);
  }

  static @Nullable Refusal of(DeleteRangeRequest request) {
    return request.getKey().isEmpty() ? Refusal.NO_KEY : size(request);
  }

  static @Nullable Refusal of(TxnRequest request) {
    var refusal = of(request, OPERATIONS_MAX);
    if (refusal == null
        && (Touched.by(request.getSuccessList()) == null
            || Touched.by(request.getFailureList()) == null)) {
      refusal = Refusal.DUPLICATE_KEY;
    }
    return refusal == null ? size(request) : refusal;
  }

  private static @Nullable Refusal of(TxnRequest request, int operationsMax) {
    int longest =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (longest > operationsMax) {
      return Refusal.TOO_MANY_OPERATIONS;
    }
    for (Compare compare : request.getCompareList()) {
      if (compare.getKey().isEmpty()) {
        return Refusal.NO_KEY;
      }
    }
    for (List<RequestOp> steps : List.of(request.getSuccessList(), request.getFailureList())) {
      for (RequestOp step : steps) {
        var refusal = of(step, operationsMax - longest);
        if (refusal != null) {
          return refusal;
        }
      }
    }
    return null;
  }

  private static @Nullable Refusal of(RequestOp step, int operationsLeft) {
    return switch (step.getRequestCase()) {
      case REQUEST_RANGE -> of(step.getRequestRange());
      case REQUEST_PUT -> of(step.getRequestPut());
      case REQUEST_DELETE_RANGE -> of(step.getRequestDeleteRange());
      case REQUEST_TXN -> of(step.getRequestTxn(), operationsLeft);
      case REQUEST_NOT_SET -> Refusal.KEY_NOT_FOUND;
    };
  }

  private static @Nullable Refusal size(MessageLite request) {
    return request.getSerializedSize() > REQUEST_BYTES_MAX ? Refusal.REQUEST_TOO_LARGE : null;
  }
}

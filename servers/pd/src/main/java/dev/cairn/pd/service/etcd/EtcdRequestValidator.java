package dev.cairn.pd.service.etcd;

import com.google.protobuf.ByteString;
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
final class EtcdRequestValidator {
  /// The maximum length of a transaction's compare, success and failure lists. A nested transaction
  /// gets what its parent's longest list leaves.
  static final int OPERATIONS_MAX = 128;

  /// The maximum size of a write request.
  static final int REQUEST_BYTES_MAX = 3 << 19;

  private static final ByteString BR_LOG_TASKS = ByteString.copyFromUtf8("/tidb/br-stream/info/");

  private EtcdRequestValidator() {}

  static @Nullable EtcdError validate(RangeRequest request) {
    if (request.getKey().isEmpty()) {
      return EtcdError.NO_KEY;
    }
    return startsBrLogTask(request) ? EtcdError.BR_LOG_TASK : null;
  }

  /// `br log start` counts the tasks in pages of one, before it holds GC or writes to its storage.
  /// TiDB, Lightning and BR's other commands list them without a limit, and must succeed.
  private static boolean startsBrLogTask(RangeRequest request) {
    return request.getLimit() == 1 && request.getKey().equals(BR_LOG_TASKS);
  }

  static @Nullable EtcdError validate(PutRequest request) {
    if (request.getKey().isEmpty()) {
      return EtcdError.NO_KEY;
    }
    if (request.getKey().startsWith(BR_LOG_TASKS)) {
      return EtcdError.BR_LOG_TASK;
    }
    if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
      return EtcdError.VALUE_GIVEN;
    }
    if (request.getIgnoreLease() && request.getLease() != 0) {
      return EtcdError.LEASE_GIVEN;
    }
    return checkSize(request);
  }

  static @Nullable EtcdError validate(DeleteRangeRequest request) {
    return request.getKey().isEmpty() ? EtcdError.NO_KEY : checkSize(request);
  }

  static @Nullable EtcdError validate(TxnRequest request) {
    var error = validate(request, OPERATIONS_MAX);
    if (error == null
        && (TxnWriteSet.collect(request.getSuccessList()) == null
            || TxnWriteSet.collect(request.getFailureList()) == null)) {
      error = EtcdError.DUPLICATE_KEY;
    }
    return error == null ? checkSize(request) : error;
  }

  private static @Nullable EtcdError validate(TxnRequest request, int operationsMax) {
    int longest =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (longest > operationsMax) {
      return EtcdError.TOO_MANY_OPERATIONS;
    }
    for (Compare compare : request.getCompareList()) {
      if (compare.getKey().isEmpty()) {
        return EtcdError.NO_KEY;
      }
    }
    for (List<RequestOp> ops : List.of(request.getSuccessList(), request.getFailureList())) {
      for (RequestOp op : ops) {
        var error = validate(op, operationsMax - longest);
        if (error != null) {
          return error;
        }
      }
    }
    return null;
  }

  private static @Nullable EtcdError validate(RequestOp op, int operationsLeft) {
    return switch (op.getRequestCase()) {
      case REQUEST_RANGE -> validate(op.getRequestRange());
      case REQUEST_PUT -> validate(op.getRequestPut());
      case REQUEST_DELETE_RANGE -> validate(op.getRequestDeleteRange());
      case REQUEST_TXN -> validate(op.getRequestTxn(), operationsLeft);
      case REQUEST_NOT_SET -> EtcdError.KEY_NOT_FOUND;
    };
  }

  private static @Nullable EtcdError checkSize(MessageLite request) {
    return request.getSerializedSize() > REQUEST_BYTES_MAX ? EtcdError.REQUEST_TOO_LARGE : null;
  }
}

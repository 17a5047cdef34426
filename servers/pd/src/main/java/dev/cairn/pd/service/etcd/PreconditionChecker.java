package dev.cairn.pd.service.etcd;

import java.util.Iterator;
import java.util.function.Function;
import kvproto.etcdserverpb.CompactionRequest;
import kvproto.etcdserverpb.LeaseGrantRequest;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RequestOp;
import org.jspecify.annotations.Nullable;

/// Checks a well-formed request against the current keys, leases and space quota. Each check
/// returns the error, or null.
///
/// Not thread-safe.
record PreconditionChecker(RevisionedMap map, Lessor leases, EtcdQuota quota) {
  @Nullable EtcdError check(RangeRequest request) {
    return request.getRevision() > 0 ? checkRevision(request.getRevision()) : null;
  }

  @Nullable EtcdError check(PutRequest request) {
    if (quota.isFull()) {
      return EtcdError.NO_SPACE;
    }
    if (request.getLease() != 0 && !leases.has(request.getLease())) {
      return EtcdError.LEASE_NOT_FOUND;
    }
    return checkKeyExists(request);
  }

  /// Checks all puts, then all ranges, in the same order as etcd.
  @Nullable EtcdError check(TxnPath path) {
    var error = firstError(path, this::checkPutOp);
    return error == null ? firstError(path, this::checkRangeOp) : error;
  }

  @Nullable EtcdError check(CompactionRequest request) {
    if (request.getRevision() <= map.compactRevision()) {
      return EtcdError.COMPACTED;
    }
    return request.getRevision() > map.revision() ? EtcdError.FUTURE_REVISION : null;
  }

  @Nullable EtcdError check(LeaseGrantRequest request) {
    if (quota.isFull()) {
      return EtcdError.NO_SPACE;
    }
    if (request.getTTL() > Lessor.TTL_MAX) {
      return EtcdError.TTL_TOO_LARGE;
    }
    return request.getID() != 0 && leases.has(request.getID()) ? EtcdError.LEASE_EXISTS : null;
  }

  @Nullable EtcdError checkLeaseExists(long id) {
    return leases.has(id) ? null : EtcdError.LEASE_NOT_FOUND;
  }

  private @Nullable EtcdError checkPutOp(RequestOp op) {
    if (!op.hasRequestPut()) {
      return null;
    }
    var error = checkKeyExists(op.getRequestPut());
    return error == null ? check(op.getRequestPut()) : error;
  }

  private @Nullable EtcdError checkRangeOp(RequestOp op) {
    long revision = op.getRequestRange().getRevision();
    return revision == 0 ? null : checkRevision(revision);
  }

  /// `ignore_value` and `ignore_lease` require an existing key.
  private @Nullable EtcdError checkKeyExists(PutRequest request) {
    boolean needsKey = request.getIgnoreValue() || request.getIgnoreLease();
    return needsKey && map.get(request.getKey(), map.revision()) == null
        ? EtcdError.KEY_NOT_FOUND
        : null;
  }

  private @Nullable EtcdError checkRevision(long requested) {
    if (requested > map.revision()) {
      return EtcdError.FUTURE_REVISION;
    }
    return requested < map.compactRevision() ? EtcdError.COMPACTED : null;
  }

  private static @Nullable EtcdError firstError(
      TxnPath path, Function<RequestOp, @Nullable EtcdError> rule) {
    Iterator<TxnPath> nested = path.nested().iterator();
    for (RequestOp op : path.ops()) {
      var error = op.hasRequestTxn() ? firstError(nested.next(), rule) : rule.apply(op);
      if (error != null) {
        return error;
      }
    }
    return null;
  }
}

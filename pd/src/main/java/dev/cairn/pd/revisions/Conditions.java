package dev.cairn.pd.revisions;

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
final class Conditions {
  private final RevisionedMap map;
  private final Leases leases;

  Conditions(RevisionedMap map, Leases leases) {
    this.map = map;
    this.leases = leases;
  }

  @Nullable Refusal of(RangeRequest request) {
    return request.getRevision() > 0 ? revision(request.getRevision()) : null;
  }

  @Nullable Refusal of(PutRequest request) {
    if (map.bytes() > Retention.BYTES_MAX) {
      return Refusal.NO_SPACE;
    }
    if (request.getLease() != 0 && !leases.has(request.getLease())) {
      return Refusal.LEASE_NOT_FOUND;
    }
    return keeps(request);
  }

  /// Checks all puts, then all ranges, in the same order as etcd.
  @Nullable Refusal of(Way way) {
    var refusal = first(way, this::putWithin);
    return refusal == null ? first(way, this::rangeWithin) : refusal;
  }

  @Nullable Refusal of(CompactionRequest request) {
    if (request.getRevision() <= map.compacted()) {
      return Refusal.COMPACTED;
    }
    return request.getRevision() > map.revision() ? Refusal.FUTURE_REVISION : null;
  }

  @Nullable Refusal of(LeaseGrantRequest request) {
    if (map.bytes() > Retention.BYTES_MAX) {
      return Refusal.NO_SPACE;
    }
    if (request.getTTL() > Leases.TTL_MAX) {
      return Refusal.TTL_TOO_LARGE;
    }
    return request.getID() != 0 && leases.has(request.getID()) ? Refusal.LEASE_EXISTS : null;
  }

  @Nullable Refusal lease(long id) {
    return leases.has(id) ? null : Refusal.LEASE_NOT_FOUND;
  }

  private @Nullable Refusal putWithin(RequestOp step) {
    if (!step.hasRequestPut()) {
      return null;
    }
    var refusal = keeps(step.getRequestPut());
    return refusal == null ? of(step.getRequestPut()) : refusal;
  }

  private @Nullable Refusal rangeWithin(RequestOp step) {
    long revision = step.getRequestRange().getRevision();
    return revision == 0 ? null : revision(revision);
  }

  /// `ignore_value` and `ignore_lease` require an existing key.
  private @Nullable Refusal keeps(PutRequest request) {
    boolean keeps = request.getIgnoreValue() || request.getIgnoreLease();
    return keeps && map.get(request.getKey(), map.revision()) == null
        ? Refusal.KEY_NOT_FOUND
        : null;
  }

  private @Nullable Refusal revision(long asked) {
    if (asked > map.revision()) {
      return Refusal.FUTURE_REVISION;
    }
    return asked < map.compacted() ? Refusal.COMPACTED : null;
  }

  private static @Nullable Refusal first(Way way, Function<RequestOp, @Nullable Refusal> rule) {
    Iterator<Way> inner = way.inner().iterator();
    for (RequestOp step : way.steps()) {
      var refusal = step.hasRequestTxn() ? first(inner.next(), rule) : rule.apply(step);
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }
}

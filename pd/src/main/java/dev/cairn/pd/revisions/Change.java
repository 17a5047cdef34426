package dev.cairn.pd.revisions;

import com.google.protobuf.ByteString;
import dev.cairn.base.bytes.Key;
import dev.cairn.base.error.Invariant;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import java.util.Iterator;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.DeleteRangeResponse;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.PutResponse;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.ResponseHeader;
import kvproto.etcdserverpb.ResponseOp;
import kvproto.etcdserverpb.TxnResponse;
import kvproto.mvccpb.Event;
import kvproto.mvccpb.Event.EventType;
import kvproto.mvccpb.KeyValue;

/// Executes one request as one revision: updates the map at once and collects the same changes in a
/// metadata batch. Each operation sees the earlier ones. The request has passed [Shapes] and
/// [Conditions], so it cannot fail partway.
///
/// Not thread-safe.
final class Change {
  private final RevisionedMap map;
  private final Leases leases;
  private final MetaBatch batch = new MetaBatch();
  private final long revision;
  private int changes;

  Change(RevisionedMap map, Leases leases) {
    this.map = map;
    this.leases = leases;
    this.revision = map.revision() + 1;
  }

  /// The changes to persist.
  MetaBatch batch() {
    return batch;
  }

  RangeResponse range(RangeRequest request) {
    return Reading.of(request, map).setHeader(header()).build();
  }

  /// `ignore_value` and `ignore_lease` have no effect if an earlier operation deleted the key.
  PutResponse put(PutRequest request) {
    var old = map.get(request.getKey(), map.revision());
    var answer = PutResponse.newBuilder();
    if (request.getPrevKv() && old != null) {
      answer.setPrevKv(old);
    }
    var pair =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setValue(request.getValue())
            .setLease(request.getLease())
            .setCreateRevision(revision)
            .setModRevision(revision)
            .setVersion(1);
    if (old != null) {
      pair.setCreateRevision(old.getCreateRevision()).setVersion(old.getVersion() + 1);
      if (request.getIgnoreValue()) {
        pair.setValue(old.getValue());
      }
      if (request.getIgnoreLease()) {
        pair.setLease(old.getLease());
      }
      leases.detach(old.getLease(), old.getKey());
    }
    leases.attach(pair.getLease(), pair.getKey());
    add(EventType.PUT, pair);
    return answer.setHeader(header()).build();
  }

  DeleteRangeResponse delete(DeleteRangeRequest request) {
    var range = RevisionedMap.rangeOf(request.getKey(), request.getRangeEnd());
    var old = map.range(range, map.revision());
    old.forEach(this::delete);
    var answer = DeleteRangeResponse.newBuilder().setDeleted(old.size());
    if (request.getPrevKv()) {
      answer.addAllPrevKvs(old);
    }
    return answer.setHeader(header()).build();
  }

  TxnResponse txn(Way way) {
    return steps(way).setHeader(header()).build();
  }

  /// Creates a lease; the id must be unused.
  Leases.Lease grant(long id, long ttl) {
    var lease = leases.add(id, ttl);
    batch.put(MetaKeys.etcdLease(id), lease.ttl());
    return lease;
  }

  /// Revokes an existing lease and deletes its keys.
  void revoke(long id) {
    var lease = Invariant.present(leases.get(id), "the lease to revoke");
    for (Key key : lease.keys()) {
      var pair = map.get(ByteString.copyFrom(key.bytes()), map.revision());
      if (pair != null) {
        delete(pair);
      }
    }
    leases.remove(id);
    batch.delete(MetaKeys.etcdLease(id));
  }

  /// An operation's response header holds only the revision; a nested transaction's header is
  /// empty.
  private TxnResponse.Builder steps(Way way) {
    var answer = TxnResponse.newBuilder().setSucceeded(way.succeeded());
    Iterator<Way> inner = way.inner().iterator();
    for (RequestOp step : way.steps()) {
      var done = ResponseOp.newBuilder();
      switch (step.getRequestCase()) {
        case REQUEST_RANGE -> done.setResponseRange(range(step.getRequestRange()));
        case REQUEST_PUT -> done.setResponsePut(put(step.getRequestPut()));
        case REQUEST_DELETE_RANGE ->
            done.setResponseDeleteRange(delete(step.getRequestDeleteRange()));
        case REQUEST_TXN ->
            done.setResponseTxn(steps(inner.next()).setHeader(ResponseHeader.getDefaultInstance()));
        case REQUEST_NOT_SET -> {}
      }
      answer.addResponses(done);
    }
    return answer;
  }

  private void delete(KeyValue pair) {
    leases.detach(pair.getLease(), pair.getKey());
    add(EventType.DELETE, KeyValue.newBuilder().setKey(pair.getKey()).setModRevision(revision));
  }

  private void add(EventType type, KeyValue.Builder pair) {
    var event = Event.newBuilder().setType(type).setKv(pair).build();
    map.add(new Version(new Spot(revision, changes), event));
    batch.put(MetaKeys.etcdEvent(revision, changes), event.toByteArray());
    changes++;
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(map.revision()).build();
  }
}
